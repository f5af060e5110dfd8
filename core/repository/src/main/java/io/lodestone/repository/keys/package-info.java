/**
 * The keys that contents are encrypted with on the client's side: Tink's keysets, and where they
 * come from. Start at {@link Keysets}. Everything here is immutable or thread-safe.
 *
 * <p>Each wrapped keyset is unwrapped and compared before it is written. If the file changes while
 * the key service is away, a running program waits 3 s once and goes on with the old key. {@code
 * BackgroundUnwrapping} asks again, with pauses of up to a minute.
 */
package io.lodestone.repository.keys;
