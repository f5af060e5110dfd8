package io.lodestone.repository.objects;

import io.lodestone.tls.ReloadingSecret;
import java.util.Optional;

/**
 * The keys for an object store. Stores ask for their current values at each request. The string
 * form leaves out the secrets. Thread-safe.
 *
 * @param token the session token of temporary credentials; empty for permanent ones
 */
public record ObjectStoreCredentials(
    ReloadingSecret access, ReloadingSecret secret, Optional<ReloadingSecret> token) {
  /** Permanent keys that never change. */
  public ObjectStoreCredentials(String accessKey, String secretKey) {
    this(ReloadingSecret.fixed(accessKey), ReloadingSecret.fixed(secretKey), Optional.empty());
  }

  public String accessKey() {
    return access.value();
  }

  public String secretKey() {
    return secret.value();
  }

  public Optional<String> sessionToken() {
    return token.map(ReloadingSecret::value);
  }

  @Override
  public String toString() {
    return "Credentials[accessKey=" + accessKey() + ", secretKey=***]";
  }
}
