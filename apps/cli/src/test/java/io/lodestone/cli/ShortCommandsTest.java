package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mapper of Jackson's takes a short command a quarter of its time, and no result would tell. */
@Tag("jdk")
final class ShortCommandsTest {
  @TempDir private Path folder;

  @Test
  void aRestoreAndALookupStartNoJsonMapper() throws Exception {
    Path snapshot = folder.resolve("snapshot.db");
    try (InputStream resource = Lodestone.class.getResourceAsStream("small-snapshot-3.5.30.db")) {
      Files.copy(resource, snapshot);
    }
    String repository = "--repository=file:" + folder.resolve("backups");
    Cli.report("backup", "import", snapshot.toString(), repository);

    assertStartsNoMapper("restore", repository, "--data-dir=" + folder.resolve("restored"));
    assertStartsNoMapper("backup", "get", "--prefix=", "--output=json", repository);
  }

  private void assertStartsNoMapper(String... arguments) throws IOException, InterruptedException {
    Path log = folder.resolve(arguments[0] + ".log");
    List<String> options = List.of("-Xlog:class+init:file=" + log);
    assertThat(ProgramRunner.run(JavaProgram.command(Lodestone.class, options, arguments)))
        .isNotBlank();

    assertThat(Files.readAllLines(log))
        .filteredOn(line -> line.contains("Initializing 'com/fasterxml/jackson/"))
        .anyMatch(line -> line.contains("/JsonFactory'"))
        .noneMatch(line -> line.contains("/ObjectMapper'"));
  }
}
