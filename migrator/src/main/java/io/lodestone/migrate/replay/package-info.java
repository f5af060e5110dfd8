/** The method that replays each revision through the destination's API. */
@NullMarked
package io.lodestone.migrate.replay;

import org.jspecify.annotations.NullMarked;
