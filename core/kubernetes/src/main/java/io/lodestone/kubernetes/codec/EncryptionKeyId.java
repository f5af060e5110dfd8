package io.lodestone.kubernetes.codec;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the key of a value that is encrypted at rest. Such a value begins with {@code
 * k8s:enc:PROVIDER:VERSION:NAME:}. Immutable.
 *
 * @param provider {@code aescbc}, {@code aesgcm}, {@code secretbox} or {@code kms}
 * @param name the name of the key, or of the KMS plugin
 */
public record EncryptionKeyId(String provider, String version, String name) {
  static final ByteString MAGIC = ByteString.copyFromUtf8("k8s:enc:");
  private static final int LONGEST_PREFIX = 512;
  private static final Pattern PREFIX = Pattern.compile("k8s:enc:(\\w+):(v\\d+):([^:]*):");

  /** Empty if the value has no complete prefix. */
  public static Optional<EncryptionKeyId> of(ByteString value) {
    if (!value.startsWith(MAGIC)) {
      return Optional.empty();
    }
    Matcher prefix =
        PREFIX.matcher(value.substring(0, Math.min(value.size(), LONGEST_PREFIX)).toStringUtf8());
    return prefix.lookingAt()
        ? Optional.of(new EncryptionKeyId(prefix.group(1), prefix.group(2), prefix.group(3)))
        : Optional.empty();
  }

  public String describe() {
    return "encrypted at rest by " + provider + " with the key " + name;
  }

  ByteString prefix() {
    return MAGIC.concat(ByteString.copyFromUtf8(provider + ":" + version + ":" + name + ":"));
  }
}
