package io.lodestone.migrate.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MigrationDirectoryTest {
  @TempDir Path folder;

  @Test
  void aDirectoryThatAnEarlierBuildLeftOpenIsClosed() throws Exception {
    Path directory = Files.createDirectory(folder.resolve("migration"));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    new MigrationDirectory(directory).lock().close();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .isEqualTo("rwx------");
  }
}
