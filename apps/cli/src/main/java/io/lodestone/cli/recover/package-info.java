/** The command {@code recover}: its options, its plan, and its questions. */
@NullMarked
package io.lodestone.cli.recover;

import org.jspecify.annotations.NullMarked;
