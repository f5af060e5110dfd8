package io.lodestone.cli.migrate;

import io.lodestone.migrate.MigrationBuilder;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --dir}: the directory in which a migration keeps its journal. */
final class MigrationDirOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "directory for the migration's journal and spool; default: default.migration")
  private Optional<Path> path = Optional.empty();

  Optional<Path> given() {
    return path;
  }

  Path path() {
    return path.orElse(MigrationBuilder.DEFAULT_DIRECTORY);
  }
}
