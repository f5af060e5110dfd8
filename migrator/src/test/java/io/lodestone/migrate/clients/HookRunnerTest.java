package io.lodestone.migrate.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.MoreCollectors;
import io.lodestone.api.LodestoneException;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HookRunnerTest {
  @TempDir Path folder;

  private HookRunner runner;
  private Path runs;
  private Optional<String> command;

  @BeforeEach
  void describeACommand() {
    runner = new HookRunner(folder.resolve("log"), Map.of(), Duration.ofSeconds(20));
    runs = folder.resolve("runs");
    command = Optional.of("echo $$ >> '" + runs + "'\ncat >> '" + runs + "'");
  }

  @Test
  void aPreparedCommandRunsOnceInTheWaitingShellAndReadsNoInput() throws Exception {
    runner.prepare(command);
    long shell = waitingShell(ProcessHandle.current()).pid();
    assertThat(runs).doesNotExist();

    runner.run("cutover", command);

    assertThat(Files.readString(runs)).isEqualTo(shell + "\n");
  }

  @Test
  void aPreparedCommandThatIsNotNeededNeverRuns() throws Exception {
    runner.prepare(command);
    ProcessHandle shell = waitingShell(ProcessHandle.current());

    runner.run("fence", Optional.of("true"));
    runner.endPrepared();

    await().until(() -> !shell.isAlive());
    assertThat(runs).doesNotExist();
  }

  @Test
  void aPreparedCommandNeverRunsIfItsProcessIsKilled() throws Exception {
    List<String> program =
        JavaProgram.command(Preparing.class, List.of(), folder.toString(), command.orElseThrow());
    try (ChildProcess preparing = ChildProcess.start(program, Map.of(), folder.resolve("out"))) {
      ProcessHandle parent = ProcessHandle.of(preparing.pid()).orElseThrow();
      await().until(() -> Files.exists(folder.resolve("prepared")));
      ProcessHandle shell = waitingShell(parent);

      parent.destroyForcibly();

      await().until(() -> shell.info().commandLine().isEmpty());
    }
    assertThat(runs).doesNotExist();
  }

  @Test
  void aCommandRunsEvenIfItsWaitingShellWasKilled() throws Exception {
    runner.prepare(command);
    ProcessHandle shell = waitingShell(ProcessHandle.current());
    shell.destroyForcibly();
    await().until(() -> !shell.isAlive());

    runner.run("cutover", command);

    assertThat(Files.readAllLines(runs)).hasSize(1);
  }

  @Test
  void aPreparedCommandWithASyntaxErrorFailsWhenItIsRun() throws Exception {
    Optional<String> broken = Optional.of("if then");
    runner.prepare(broken);

    assertThatThrownBy(() -> runner.run("cutover", broken))
        .hasMessage("the cutover command exited with code 2");
  }

  @Test
  void runsCommandThatPrintsWhenDiskIsFull() throws Exception {
    Files.createSymbolicLink(folder.resolve("log"), Path.of("/dev/full"));
    Optional<String> printing = Optional.of("set -e; echo a; seq 100000 >&2; touch '" + runs + "'");
    runner.prepare(printing);

    runner.run("cutover", printing);

    assertThat(runs).exists();
  }

  @Test
  void runsCommandWhenLogCannotBeOpened() throws Exception {
    Files.createDirectory(folder.resolve("log"));

    assertThatThrownBy(() -> runner.run("cutover", Optional.of("echo a && exit 7")))
        .hasMessage("the cutover command exited with code 7")
        .isInstanceOfSatisfying(
            LodestoneException.class, e -> assertThat(e.hint()).contains("could not be written"));
  }

  @Test
  void logsOutputOfDaemonThatOutlivesCommand() throws Exception {
    String daemon = "(while [ -e '%s' ]; do sleep 0.1; done; echo later) &".formatted(runs);
    Files.createFile(runs);

    runner.run("start", Optional.of(daemon));
    Files.delete(runs);

    await().untilAsserted(() -> assertThat(folder.resolve("log")).hasContent("later"));
  }

  @Test
  void runsCommandInSessionOfItsOwn() throws Exception {
    // The sixth field of a process's stat file is its session.
    runner.run("cutover", Optional.of("set -- $(cat /proc/$$/stat); [ $6 = $$ ]"));
  }

  /**
   * Prepares a command, and waits for the end of the tests. The arguments are a folder and the
   * command.
   */
  static final class Preparing {
    private Preparing() {}

    public static void main(String[] arguments) throws Exception {
      new HookRunner(Path.of(arguments[0], "log"), Map.of(), Duration.ZERO)
          .prepare(Optional.of(arguments[1]));
      Files.createFile(Path.of(arguments[0], "prepared"));
      ProcessHandle.current().parent().orElseThrow().onExit().get(1, TimeUnit.MINUTES);
    }
  }

  /** The shell has no command line while it replaces {@code setsid}. */
  private ProcessHandle waitingShell(ProcessHandle parent) {
    return await()
        .until(
            () ->
                parent
                    .children()
                    .filter(
                        child -> child.info().commandLine().orElse("").contains(runs.toString()))
                    .collect(MoreCollectors.toOptional()),
            Optional::isPresent)
        .orElseThrow();
  }
}
