package io.lodestone.repository.keys;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.InvalidConfigException;
import java.util.function.UnaryOperator;

/**
 * A key that never leaves its key management service, and encrypts a keyset. Failures are {@link
 * LodestoneException}s with a hint, and show no secret. Thread-safe.
 */
interface WrappingKey {
  byte[] wrap(byte[] secret);

  byte[] unwrap(byte[] wrapped);

  /**
   * Returns the key at an address in the form that Tink uses. Asks no service yet.
   *
   * @param environment gives a variable's value, null if it is not set
   */
  static WrappingKey at(String address, UnaryOperator<String> environment) {
    if (address.startsWith("aws-kms://")) {
      return AwsKmsKey.parse(address);
    }
    if (address.startsWith("hcvault://")) {
      return VaultTransitKey.parse(address, environment);
    }
    throw new InvalidConfigException(
        "the address of the wrapping key does not refer to a supported key service",
        "write aws-kms://arn:aws:kms:REGION:ACCOUNT:key/ID, or hcvault://HOST:8200/transit/keys/NAME for Vault and OpenBao");
  }
}
