/**
 * Reads keys, their histories and differences from a backup without restoring it. Start with {@link
 * KeyLookup} for one key, and {@link LiveRows} for a whole state.
 */
package io.lodestone.repository.lookup;
