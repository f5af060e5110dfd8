package io.lodestone.cli.migrate;

import io.lodestone.migrate.MigrationBuilder;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option {@code --dir}: the directory in which a migration keeps its journal. */
final class MigrationDirOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "directory for the migration's journal and spool; default: default.migration")
  private Path path = MigrationBuilder.DEFAULT_DIRECTORY;

  Path path() {
    return path;
  }
}
