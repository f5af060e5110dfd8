package io.lodestone.repository.format;

/**
 * The header field of an object with encrypted content. It names the key. Immutable.
 *
 * @param keyId number of the key in its keyset, unsigned 32 bits
 */
public record Encryption(long keyId) {}
