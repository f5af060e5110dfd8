/** What the build runs to assemble the program. */
@NullMarked
package io.lodestone.cli.packaging;

import org.jspecify.annotations.NullMarked;
