/** The method that completes the destination's data files behind the fence. */
@NullMarked
package io.lodestone.migrate.lateseed;

import org.jspecify.annotations.NullMarked;
