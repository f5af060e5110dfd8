package io.lodestone.repository.keys;

import java.io.IOException;

/**
 * Reads keysets from one kind of source: files, the environment, or a key management service.
 * {@link java.util.ServiceLoader} finds the implementations for other services. Thread-safe.
 */
public interface KeysetProvider {

  /**
   * The beginning of this provider's addresses, before the colon; letters, digits and {@code -}.
   */
  String scheme();

  /**
   * The keyset in Tink's JSON, decrypted. Throws a {@link io.lodestone.api.LodestoneException} with
   * a hint if there is none, or if access is refused.
   *
   * @param reference what follows the scheme and the colon
   */
  String read(String reference) throws IOException;
}
