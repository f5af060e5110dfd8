package io.lodestone.operator.client;

import static io.lodestone.operator.access.References.KEYSET;

import io.fabric8.kubernetes.api.model.Secret;
import io.lodestone.operator.crd.RepositorySpec;
import io.lodestone.settings.InvalidConfigException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * Gives a namespace the Secrets that open a repository. Never changes one that exists.
 *
 * @param prefix begins the names of the Secrets
 */
record RepositorySecrets(StatefulSetClient client, String prefix, BucketAccess bucket) {

  private String credentialsName() {
    return prefix + "-bucket";
  }

  private String keysetName() {
    return prefix + "-keyset";
  }

  /** Returns the spec for a manifest whose Secrets the user creates, and says how to. */
  RepositorySpec describe(boolean encrypted) {
    client.say("create the Secret " + credentialsName() + " with " + bucket.keyNames());
    if (encrypted) {
      client.say(
          "create the Secret "
              + keysetName()
              + " with "
              + KEYSET
              + ", and keep a copy outside of Kubernetes; 'lodestone backup keygen' makes a new one");
    }
    return new RepositorySpec(
        bucket.address(),
        Optional.of(credentialsName()),
        Optional.of(keysetName()).filter(any -> encrypted));
  }

  /** Returns the content of the keyset that the namespace has already. */
  Optional<String> storedKeyset() {
    return client
        .find(Secret.class, keysetName())
        .map(secret -> secret.getData().get(KEYSET))
        .map(value -> new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8));
  }

  /**
   * Creates the missing Secrets. {@code keyset} is the content of one, or empty for no encryption.
   */
  RepositorySpec create(Optional<String> keyset) {
    keyset.ifPresent(this::createKeyset);
    return new RepositorySpec(
        bucket.address(), createCredentials(), keyset.map(any -> keysetName()));
  }

  private void createKeyset(String content) {
    Optional<String> stored = storedKeyset();
    if (stored.isEmpty()) {
      client.putSecret(keysetName(), Map.of(KEYSET, content));
    } else if (!stored.get().strip().equals(content.strip())) {
      throw new InvalidConfigException(
          "the Secret " + keysetName() + " already contains another keyset",
          "copy it to a safe place, delete the Secret, and run this again");
    }
  }

  private Optional<String> createCredentials() {
    if (client.find(Secret.class, credentialsName()).isPresent()) {
      client.say("using the credentials in the Secret " + credentialsName());
    } else if (bucket.credentials().isEmpty()) {
      client.say(
          "this shell has no long-lived keys, such as "
              + bucket.keyNames()
              + ", so the operator's own identity is used");
      return Optional.empty();
    } else {
      client.putSecret(credentialsName(), bucket.credentials());
    }
    return Optional.of(credentialsName());
  }
}
