/** Makes a snapshot file of what is left in damaged files. */
@NullMarked
package io.lodestone.restore.salvage;

import org.jspecify.annotations.NullMarked;
