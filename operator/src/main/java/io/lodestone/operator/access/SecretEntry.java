package io.lodestone.operator.access;

import io.lodestone.settings.TextFile;
import java.nio.file.Path;

/** Names one value of a Secret. Immutable. */
public record SecretEntry(String secret, String key) {
  /** The root of the Secrets that are mounted in a pod. */
  public static final Path MOUNTED = Path.of("/etc/lodestone/secrets");

  /** Reads a password from its file. */
  public String read(Path root) {
    return TextFile.secret(file(root), key + " of " + secret);
  }

  public Path file(Path root) {
    return root.resolve(secret).resolve(key);
  }
}
