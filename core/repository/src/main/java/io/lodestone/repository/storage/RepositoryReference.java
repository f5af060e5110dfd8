package io.lodestone.repository.storage;

import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.tls.SecretSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a settings file says about a repository: its address, and where its keyset and the bucket's
 * keys are. Only {@link #credentials} reads a secret. Immutable; prints without secrets.
 *
 * @param keyset the keyset's address; empty if the contents are not encrypted
 * @param keys empty if they are left to the environment
 */
@NullMarked
public record RepositoryReference(
    String address, Optional<String> keyset, Optional<BucketKeys> keys) {
  /** Where the keys of a bucket are. */
  public record BucketKeys(
      SecretSource accessKey, SecretSource secretKey, Optional<SecretSource> sessionToken) {}

  /**
   * Reads a setting that is an address, or a group with an address and its secrets. Empty if there
   * is no usable address, which is then among the mistakes.
   */
  public static Optional<RepositoryReference> read(SettingsGroup parent, String setting) {
    if (parent.isText(setting)) {
      return parent
          .value(setting, RepositoryReference::checked)
          .map(address -> new RepositoryReference(address, Optional.empty(), Optional.empty()));
    }
    if (!parent.has(setting)) {
      parent.mistake(
          setting, "no repository is given", "write " + setting + ": s3://bucket/prefix");
      return Optional.empty();
    }
    return read(parent.group(setting), /* hasKeyset= */ true);
  }

  /** Reads the group. One for copies has no keyset, since contents are copied as they are. */
  public static Optional<RepositoryReference> read(SettingsGroup group, boolean hasKeyset) {
    Optional<String> address =
        group.required(
            "address", "write address: s3://bucket/prefix", RepositoryReference::checked);
    Optional<String> keyset = hasKeyset ? group.text("keyset") : Optional.empty();
    Optional<BucketKeys> keys = readKeys(group);
    return address.map(at -> new RepositoryReference(at, keyset, keys));
  }

  private static String checked(String address) {
    ObjectStores.check(address);
    return address;
  }

  private static Optional<BucketKeys> readKeys(SettingsGroup group) {
    Optional<SecretSource> access = SecretSource.read(group, "access-key");
    Optional<SecretSource> secret = SecretSource.read(group, "secret-key");
    Optional<SecretSource> token = SecretSource.read(group, "session-token");
    if (access.isPresent() != secret.isPresent()) {
      group.mistake(
          "address",
          "an access key and a secret key must be set together",
          "set both, or neither to use those in the environment");
    } else if (token.isPresent() && access.isEmpty()) {
      group.mistake(
          "address",
          "a session token needs its access key and secret key",
          "add access-key-file and secret-key-file next to it");
    }
    return access.flatMap(id -> secret.map(key -> new BucketKeys(id, key, token)));
  }

  /** Returns the settings of the group that {@link #read} reads. */
  public Map<String, Object> toSettings() {
    Map<String, Object> settings = new LinkedHashMap<>();
    settings.put("address", address);
    keys.ifPresent(
        bucket -> {
          settings.putAll(bucket.accessKey().toSettings("access-key"));
          settings.putAll(bucket.secretKey().toSettings("secret-key"));
          bucket
              .sessionToken()
              .ifPresent(token -> settings.putAll(token.toSettings("session-token")));
        });
    keyset.ifPresent(at -> settings.put("keyset", at));
    return settings;
  }

  /** Reads the bucket's keys. Fails with a hint if one is missing. */
  public Optional<ObjectStoreCredentials> credentials(Map<String, String> environment) {
    return keys.map(
        bucket ->
            new ObjectStoreCredentials(
                bucket.accessKey().open(environment),
                bucket.secretKey().open(environment),
                bucket.sessionToken().map(token -> token.open(environment))));
  }
}
