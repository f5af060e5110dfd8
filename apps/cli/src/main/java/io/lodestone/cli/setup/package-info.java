/** The commands {@code init} and {@code status}, and the defaults that come from the settings. */
@NullMarked
package io.lodestone.cli.setup;

import org.jspecify.annotations.NullMarked;
