/** Exchanges the data of a stopped member by renames, and keeps the old data. */
@NullMarked
package io.lodestone.restore.swap;

import org.jspecify.annotations.NullMarked;
