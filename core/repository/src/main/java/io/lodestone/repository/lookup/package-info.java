/**
 * Reads keys, their histories and differences from a backup without restoring it. Start with {@link
 * KeyLookup} for one key, and {@link LiveRows} for a whole state.
 *
 * <p>Named keys are looked up from the point backwards. {@link SelectedRows} reads ranges forwards.
 * Both skip the entries that {@code LogIndexes} rule out, and the frames that {@code KeyIndexes}
 * do. {@link StateDiff} reads the log between two points, and looks up the keys that it names.
 *
 * <p>A large state in order of revision takes two passes over base and log: {@code
 * LastRowOfEachKey} marks the last row of each key, and the second pass hands them out. Memory
 * grows by one bit a row; 24 bytes a row wait on disk, as does what is sorted beyond 8 MiB. Bases
 * with more than 2^31 rows up to their compact revision are refused.
 */
package io.lodestone.repository.lookup;
