package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the launcher with a JVM that prints its flags and exits. */
@Tag("jdk")
final class LauncherTest {

  @TempDir Path folder;
  private Path launcher;

  @BeforeEach
  void install() throws IOException {
    launcher = InstalledLauncher.in(folder.resolve("with a space"));
  }

  static List<String> profiles() throws IOException {
    return InstalledLauncher.profiles().stream()
        .map(file -> file.getFileName().toString().replace(".options", ""))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("profiles")
  @Tag("slow")
  @Tag("ci")
  void theJvmAcceptsEachProfileWithoutAWarning(String profile) throws Exception {
    assertThat(flags("", profile)).contains("-XX:+UseSerialGC").doesNotContain("warning");
  }

  @Test
  void aSubcommandHasItsOwnProfileOrThatOfItsCommandOrTheDefault() throws Exception {
    assertThat(flags("", "replica", "--follow")).contains("MinHeapFreeRatio=10");
    assertThat(flags("", "replica")).doesNotContain("MinHeapFreeRatio");
    assertThat(flags("", "backup", "agent")).contains("-XX:MaxHeapFreeRatio=25");
    assertThat(flags("", "backup", "run")).doesNotContain("MaxInline");
    assertThat(flags("", "backup", "run", "--until-caught-up")).contains("MaxInlineLevel=6");
    assertThat(flags("", "restore", "keys")).contains("MinHeapFreeRatio=15", "MaxInlineLevel=6");
    assertThat(flags("", "reclaim", "--yes")).contains(maxHeap(112)).doesNotContain("MaxInline");
  }

  @Test
  void anArgumentIsNeverTakenForThePathOfAProfile() throws Exception {
    assertThat(flags("", "../jvm/backup-agent")).contains(maxHeap(112));
  }

  @Test
  void theOptionsOfTheUserWin() throws Exception {
    assertThat(flags("-Xmx200m", "store")).contains(maxHeap(200));
  }

  @Test
  void aRestoreAndHelpDoNotWaitForTheClassArchive() throws Exception {
    Path home = launcher.getParent();
    Files.createFile(home.resolve("lib").resolve("new.jar"));
    Files.writeString(home.resolve("classpath"), "-cp nothing"); // the training ends at once

    for (String command : List.of("restore", "restore keys", "recover", "backup --help")) {
      assertThat(flags("", command.split(" ", -1))).doesNotContain("SharedArchiveFile");
      assertThat(home).as(command).isDirectoryNotContaining("glob:**/classes-*");
    }
    assertThat(flags("", "--version")).contains("-XX:+UseSerialGC");
    assertThat(home).isDirectoryContaining("glob:**/classes-*.jsa");
  }

  @Test
  void prefersOwnRuntimeAndIgnoresClassArchiveOfAnotherPath() throws Exception {
    Path runtime = launcher.resolveSibling("runtime");
    Files.createSymbolicLink(runtime, Path.of(System.getProperty("java.home")));
    Files.writeString(
        launcher.resolveSibling("classes-" + Runtime.version() + ".jsa"), "made in /opt/lodestone");

    String flags =
        ProgramRunner.run(
            List.of(
                "env",
                "JAVA_HOME=" + folder,
                "LODESTONE_JAVA_OPTS=-XX:+PrintCommandLineFlags -version",
                launcher.toString(),
                "restore"));

    assertThat(flags).contains("-XX:+UseSerialGC").doesNotContain("SharedArchiveFile");
  }

  @Test
  void reportsAgentThatSighupEndsWhileJavaStarts() throws Exception {
    Path paused = folder.resolve("paused");
    String pause = "-XX:+UnlockDiagnosticVMOptions -XX:+PauseAtStartup -XX:PauseAtStartupFile=";
    List<String> command = Cli.acceptingSighup(List.of(launcher.toString(), "backup", "agent"));
    try (ChildProcess agent =
        ChildProcess.start(
            command, Map.of("LODESTONE_JAVA_OPTS", pause + paused), folder.resolve("log"))) {
      await().until(() -> Files.exists(paused));

      ProgramRunner.run(List.of("sh", "-c", "kill -HUP " + agent.pid()));

      await()
          .untilAsserted(
              () -> assertThat(agent.output()).contains("ended while Java was starting", "SIGHUP"));
    }
  }

  @Test
  void reportsNothingOnceAgentHandlesSighup() throws Exception {
    // cat waits for the watcher's output, too.
    assertThat(
            ProgramRunner.run(
                List.of("sh", "-c", "\"$0\" backup agent --help 2>&1 | cat", launcher.toString())))
        .contains("--config")
        .doesNotContain("error:", "warning:");
  }

  private static String maxHeap(long mebibytes) {
    return "-XX:MaxHeapSize=" + (mebibytes << 20) + " ";
  }

  private String flags(String ownOptions, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(launcher.toString()));
    command.addAll(List.of(arguments));
    Map<String, String> environment =
        Map.of("LODESTONE_JAVA_OPTS", ownOptions + " -XX:+PrintCommandLineFlags -version");
    Path log = Files.createTempFile(folder, "flags", ".log");
    try (ChildProcess java = ChildProcess.start(command, environment, log)) {
      assertThat(java.waitFor(60)).as(java.output()).isZero();
      return java.output();
    }
  }
}
