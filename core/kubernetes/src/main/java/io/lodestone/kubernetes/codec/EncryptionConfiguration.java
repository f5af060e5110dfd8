package io.lodestone.kubernetes.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys in kube-apiserver's {@code --encryption-provider-config}. Keys of different resources
 * may share a name, so all that fit a value's prefix are tried. Immutable.
 */
public final class EncryptionConfiguration {
  public static final EncryptionConfiguration NONE = new EncryptionConfiguration(List.of());

  private static final Logger LOG = LoggerFactory.getLogger(EncryptionConfiguration.class);
  private static final String HINT =
      "provide the file that kube-apiserver uses as its --encryption-provider-config";

  private final List<ProviderKey> keys;

  private record ProviderKey(EncryptionKeyId id, EncryptionProvider provider, ByteString secret) {}

  private EncryptionConfiguration(List<ProviderKey> keys) {
    this.keys = List.copyOf(keys);
  }

  public static EncryptionConfiguration read(Path file) {
    return of(file, JsonTrees.read(file));
  }

  static EncryptionConfiguration of(Path file, JsonNode root) {
    if (!root.path("kind").asText().startsWith("EncryptionConfig")) {
      throw new InvalidConfigException(file + " is not an EncryptionConfiguration", HINT);
    }
    return keysIn(file, root);
  }

  /** The keys in any part of a configuration. */
  static EncryptionConfiguration keysIn(Path file, JsonNode root) {
    List<ProviderKey> keys = new ArrayList<>();
    for (EncryptionProvider provider : EncryptionProvider.values()) {
      String name = provider.name().toLowerCase(Locale.ROOT);
      for (JsonNode section : root.findValues(name)) {
        for (JsonNode key : section.path("keys")) {
          EncryptionKeyId id = new EncryptionKeyId(name, "v1", key.path("name").asText());
          keys.add(new ProviderKey(id, provider, secret(file, provider, key)));
        }
      }
    }
    return new EncryptionConfiguration(keys);
  }

  private static ByteString secret(Path file, EncryptionProvider provider, JsonNode key) {
    String subject = file + ": the secret of the key " + key.path("name").asText();
    byte[] secret;
    try {
      secret = Base64.getDecoder().decode(key.path("secret").asText().replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigException(subject + " is not Base64", HINT);
    }
    if (!provider.acceptsKeyOf(secret.length)) {
      throw new InvalidConfigException(
          subject + " has the wrong length, " + secret.length + " bytes", HINT);
    }
    return ByteString.copyFrom(secret);
  }

  boolean hasKeyFor(ByteString value) {
    return keys.stream().anyMatch(key -> value.startsWith(key.id.prefix()));
  }

  /** What the fitting keys make of a value. CBC has no checksum, so a wrong key may give noise. */
  List<ByteString> decrypt(ByteString etcdKey, ByteString value) {
    List<ByteString> candidates = new ArrayList<>();
    for (ProviderKey key : keys) {
      ByteString prefix = key.id.prefix();
      try {
        if (value.startsWith(prefix)) {
          candidates.add(key.provider.decrypt(key.secret, etcdKey, value.substring(prefix.size())));
        }
      } catch (GeneralSecurityException e) {
        LOG.atDebug().setCause(e).log("a key does not decrypt a value; trying the next");
      }
    }
    return candidates;
  }

  /** Encrypts a value as the API server would store it under {@code etcdKey}. */
  public ByteString encrypt(EncryptionKeyId id, ByteString etcdKey, ByteString plain)
      throws GeneralSecurityException {
    List<ProviderKey> named =
        keys.stream().filter(known -> known.id.equals(id)).distinct().toList();
    if (named.size() != 1) {
      throw new InvalidConfigException(
          "there are " + named.size() + " " + id.provider() + " keys called " + id.name(),
          "encrypting needs exactly one");
    }
    ProviderKey key = named.get(0);
    return id.prefix().concat(key.provider.encrypt(key.secret, etcdKey, plain));
  }
}
