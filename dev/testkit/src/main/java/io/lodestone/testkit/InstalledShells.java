package io.lodestone.testkit;

import io.lodestone.sandbox.ProgramFolders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds the interactive shells that are installed, for tests. {@code ./check} unpacks those that
 * are missing.
 */
public final class InstalledShells {
  private InstalledShells() {}

  /** The shell called {@code name}, if it is installed. */
  public static Optional<Path> find(String name) {
    return ProgramFolders.of("shells", "bin").stream()
        .map(bin -> bin.resolve(name))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
