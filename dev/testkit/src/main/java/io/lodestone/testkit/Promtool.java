package io.lodestone.testkit;

import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs Prometheus' own checker of alert rules, from Debian's package {@code prometheus}. */
public final class Promtool {
  private Promtool() {}

  /** Whether {@code ./check} found or fetched promtool. */
  public static boolean isInstalled() {
    return program().isPresent();
  }

  private static Optional<Path> program() {
    return ProgramFolders.of("prometheus", "usr/bin").stream()
        .map(bin -> bin.resolve("promtool"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Runs promtool, and returns what it printed. Fails if promtool finds a mistake. */
  public static String run(String... arguments) throws IOException, InterruptedException {
    Path promtool = program().orElseThrow(() -> new IOException("promtool is not installed"));
    List<String> command = new ArrayList<>(List.of(promtool.toString()));
    command.addAll(List.of(arguments));
    return ProgramRunner.run(command);
  }
}
