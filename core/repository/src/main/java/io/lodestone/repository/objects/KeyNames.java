package io.lodestone.repository.objects;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The names under which a backend's keys are given. Immutable.
 *
 * @param access the name of the access key
 * @param secrets the names of the secret key, the usual one first; one of them is enough
 */
@NullMarked
public record KeyNames(String access, List<String> secrets) {
  public KeyNames {
    secrets = List.copyOf(secrets);
  }

  /** The keys in these variables; empty unless both are set. */
  public Optional<ObjectStoreCredentials> find(Map<String, String> variables) {
    String id = variables.getOrDefault(access, "").strip();
    return secrets.stream()
        .map(name -> variables.getOrDefault(name, "").strip())
        .filter(secret -> !id.isEmpty() && !secret.isEmpty())
        .findFirst()
        .map(secret -> new ObjectStoreCredentials(id, secret));
  }

  /** The usual pair, for messages. */
  @Override
  public String toString() {
    return access + " and " + secrets.get(0);
  }
}
