package io.lodestone.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DefaultMigrationFileTest {
  @TempDir Path folder;

  @Test
  void usesTheFileOnlyIfItExists() throws IOException {
    assertThat(DefaultMigrationFile.addTo(folder, "migrate", "finish")).hasSize(2);
    Path file = Files.createFile(folder.resolve("migration.yaml"));
    assertThat(DefaultMigrationFile.addTo(folder, "migrate", "finish", "--force"))
        .containsExactly("migrate", "finish", "--config", file.toString(), "--force");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "run --to-endpoints=a",
        "run --config b",
        "abort --dir c",
        "status",
        "init",
        "plan -h"
      })
  void keepsLinesThatWorkWithoutIt(String line) throws IOException {
    Files.createFile(folder.resolve("migration.yaml"));
    Files.createDirectory(folder.resolve("default.migration"));
    String[] arguments = ("migrate " + line).split(" ", -1);
    assertThat(DefaultMigrationFile.addTo(folder, arguments)).isEqualTo(arguments);
  }
}
