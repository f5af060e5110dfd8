package io.lodestone.tls;

import io.lodestone.settings.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A password, key or token. If it comes from a file, it follows that file, so that it can be
 * rotated without a restart. Callers ask for the {@link #value} at each use and do not keep it.
 *
 * <p>Two secrets are equal if they come from the same file, or from none, and began with the same
 * value. The string form hides the value. Thread-safe.
 */
public final class ReloadingSecret {
  private final Optional<Path> file;
  private final Supplier<String> current;
  private final String first;

  private ReloadingSecret(Optional<Path> file, Supplier<String> current) {
    this.file = file;
    this.current = current;
    this.first = current.get();
  }

  /** A secret that never changes. */
  public static ReloadingSecret fixed(String value) {
    return new ReloadingSecret(Optional.empty(), () -> value);
  }

  /** The first line of {@code file}. Reads it at once, and fails if it is missing or empty. */
  public static ReloadingSecret inFile(Path file) {
    return inFile(file, file.toString());
  }

  /**
   * Like {@link #inFile(Path)}. A pipe, such as {@code /dev/stdin}, is read only once.
   *
   * @param shown how messages name the file
   */
  public static ReloadingSecret inFile(Path file, String shown) {
    Supplier<String> reader = () -> TextFile.secret(file, shown);
    return Files.isRegularFile(file)
        ? new ReloadingSecret(
            Optional.of(file), new ReloadedFiles<>(List.of(file), reader)::lastUsable)
        : fixed(reader.get());
  }

  /** The current value. While the file is missing or empty, the last value that it had. */
  public String value() {
    return current.get();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ReloadingSecret that
        && file.equals(that.file)
        && first.equals(that.first);
  }

  @Override
  public int hashCode() {
    return file.hashCode();
  }

  @Override
  public String toString() {
    return "***";
  }
}
