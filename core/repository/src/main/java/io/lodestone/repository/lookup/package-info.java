/**
 * Reads keys, their histories and differences from a backup without restoring it. Start with {@link
 * KeyLookup} for one key, and {@link LiveRows} for a whole state.
 *
 * <p>One key is looked up from the point backwards, through the parts whose {@code KeyIndexes} may
 * have it. In the base that takes two requests for each 4 MiB of filters (about two million keys),
 * and usually one part. A key's history reads all entries, and the parts that have the key.
 *
 * <p>A state takes two passes over base and log: {@code LastRowOfEachKey} marks the last row of
 * each key, and the second pass hands them out. Parts whose key range lies outside a prefix are
 * skipped. A diff reads both states three times, and once more for each 50,000 rows that differ.
 * Memory grows by one bit a row; 24 bytes a row wait on disk, as does what is sorted beyond 8 MiB.
 * Bases with more than 2^31 rows up to their compact revision are refused.
 */
package io.lodestone.repository.lookup;
