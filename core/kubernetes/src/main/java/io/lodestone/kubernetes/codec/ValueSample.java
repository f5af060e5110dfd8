package io.lodestone.kubernetes.codec;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Stands for all live values of one resource that are stored in the same way. Immutable.
 *
 * @param resource the part of the key that names it, such as {@code secrets}
 * @param ciphertext the value of {@code key} in Base64; empty text if it is not encrypted
 */
@NullMarked
public record ValueSample(String resource, String key, String ciphertext) {
  ByteString value() {
    return ByteString.copyFrom(Base64.getDecoder().decode(ciphertext));
  }

  /** Returns the key that has encrypted the values; empty if they are plain. */
  public Optional<EncryptionKeyId> keyId() {
    return EncryptionKeyId.of(value());
  }

  /** Whether no API server becomes ready while it cannot read these values. */
  public boolean blocksReadiness() {
    return resource.equals("secrets") || resource.equals("configmaps");
  }
}
