/** The one way in which a command changes something. Start at {@link Runner}. */
@NullMarked
package io.lodestone.cli.run;

import org.jspecify.annotations.NullMarked;
