package io.lodestone.operator.access;

import java.nio.file.Path;

/** Names one value of a Secret. Immutable. */
public record SecretEntry(String secret, String key) {
  /** The root of the Secrets that are mounted in a pod. */
  public static final Path MOUNTED = Path.of("/etc/lodestone/secrets");

  public Path file(Path root) {
    return root.resolve(secret).resolve(key);
  }
}
