package io.lodestone.operator.access;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.fabric8.kubernetes.api.model.Secret;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Keeps the values of one namespace's Secrets as files that only this user reads. The files outlast
 * their Secrets and the API server, so that a running backup goes on without either. Thread-safe.
 */
public final class SecretFiles {
  private final Path root;

  SecretFiles(Path root) {
    this.root = root;
  }

  public Path root() {
    return root;
  }

  /** Brings the file of a value up to date; empty if the Secret has no such value. */
  Optional<SecretEntry> find(Secret secret, String key) throws IOException {
    String encoded = secret.getData().getOrDefault(key, "");
    if (encoded.isEmpty()) {
      return Optional.empty();
    }
    SecretEntry entry = new SecretEntry(secret.getMetadata().getName(), key);
    Path file = entry.file(root);
    byte[] value = Base64.getDecoder().decode(encoded);
    if (Files.notExists(file) || !Arrays.equals(Files.readAllBytes(file), value)) {
      Path next = Files.createTempFile(PrivateFiles.createDirectories(file.getParent()), key, "");
      Files.move(Files.write(next, value), file, StandardCopyOption.ATOMIC_MOVE);
    }
    return Optional.of(entry);
  }

  /** Like {@link #find}, but fails if the value is missing. */
  public SecretEntry require(Secret secret, String key) throws IOException {
    return find(secret, key)
        .orElseThrow(
            () ->
                new ConditionException(
                    "SecretIncomplete",
                    "the Secret " + secret.getMetadata().getName() + " has no " + key,
                    "add it; its keys are " + new TreeSet<>(secret.getData().keySet())));
  }

  /** A hash that changes with the secrets of these settings. It must not be shown. */
  public String fingerprint(AccessSettings settings) throws IOException {
    Hasher hasher = Hashing.sha256().newHasher();
    for (SecretEntry entry : settings.files().values()) {
      hasher.putBytes(Files.readAllBytes(entry.file(root))).putByte((byte) 0);
    }
    return hasher.hash().toString();
  }
}
