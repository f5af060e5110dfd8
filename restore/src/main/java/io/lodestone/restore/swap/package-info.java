/**
 * Exchanges the data of a stopped member by renames, and keeps the old data. Start at {@code
 * DataReplacement}, which recovery, rejoin, repair and the operator all use.
 */
@NullMarked
package io.lodestone.restore.swap;

import org.jspecify.annotations.NullMarked;
