package io.lodestone.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code scripts/test-summary}, whose exit code decides whether a run counts as passed. */
final class TestSummaryTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "system-out, none, 0",
    "failure, none, 1",
    "error, none, 1",
    "flakyFailure, none, 3",
    "flakyError, none, 3",
    "skipped, none, 1",
    "skipped, LockTest#other, 1",
    "skipped, LockTest, 0",
    "skipped, LockTest#holds, 0"
  })
  void reportsOutcomeByExitCode(String outcome, String allowedSkip, int exitCode) throws Exception {
    Path reports = Files.createDirectories(folder.resolve("module/target/reports"));
    Files.writeString(
        reports.resolve("TEST.xml"),
        "<testcase name=\"holds(Path)\" classname=\"a.LockTest\">\n<"
            + outcome
            + " message=\"why\"/>\n</testcase>\n");
    Files.writeString(folder.resolve("allowed"), "# a comment\n" + allowedSkip + "  a reason\n");

    Process summary =
        new ProcessBuilder(
                Path.of("../../scripts/test-summary").toAbsolutePath().toString(),
                "reports",
                "allowed")
            .directory(folder.toFile())
            .start();

    assertThat(summary.inputReader().lines()).last().asString().startsWith("Tests run: 1,");
    assertThat(summary.waitFor()).isEqualTo(exitCode);
  }
}
