package io.lodestone.e2e.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ShellWords;
import io.lodestone.cli.ManualPage;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A machine of the {@link KubeadmLab}. Its disk outlives a power cut. Confined to one thread. */
public final class LabMachine {
  /** Runs the command that follows as the user of {@link #withAdmin}. */
  public static final String AS_ADMIN =
      "runuser -u admin -- env --chdir=/home/admin --unset=KUBECONFIG SSH_AUTH_SOCK=/home/admin/agent.sock ";

  private static final Map<String, String> ANSWERS =
      Map.of("Which point?", "1", "Go on?", "y", "Webhook URL", "");

  private final Path disk;
  private final List<String> bootCommand;
  private final Path transcript;
  private Optional<Process> power = Optional.empty();
  private long init;

  LabMachine(Path disk, List<String> bootCommand, Path transcript) {
    this.disk = disk;
    this.bootCommand = bootCommand;
    this.transcript = transcript;
  }

  /** Returns a file that the machine has written. Change it only while the machine is off. */
  public Path file(String path) {
    return disk.resolve("upper" + path);
  }

  boolean isOn() {
    return power.isPresent();
  }

  public void boot() throws IOException {
    Path log = Files.createDirectories(disk).resolve("boot.log");
    Process script =
        new ProcessBuilder(bootCommand)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    power = Optional.of(script);
    await("the boot of " + this)
        .atMost(KubeadmLab.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .failFast(() -> assertThat(log).content().isEmpty())
        .ignoreException(IOException.class)
        .until(
            () -> {
              init =
                  script
                      .children()
                      .flatMap(ProcessHandle::children)
                      .filter(child -> child.info().command().orElse("").endsWith("/systemd"))
                      .mapToLong(ProcessHandle::pid)
                      .findFirst()
                      .orElse(0);
              return init != 0 && query("systemctl is-active multi-user.target").equals("active");
            });
  }

  /**
   * Kills every process at once. Writes that were not synced survive, unlike in a real power cut.
   */
  public void powerOff() throws IOException {
    if (power.isPresent()) {
      power.get().getOutputStream().close();
      assertThat(power.get().onExit().join().exitValue())
          .as("the removal of the cgroups of %s", this)
          .isZero();
      power = Optional.empty();
    }
  }

  /** A transient unit puts the line into the machine's cgroups, and gives it a deadline. */
  private List<String> command(String shell, String line) {
    assertThat(isOn()).as("%s is on", this).isTrue();
    List<String> words =
        new ArrayList<>(
            List.of(
                "nsenter",
                "--all",
                "--target=" + init,
                "systemd-run",
                "--quiet",
                "--pipe",
                "--wait",
                "--collect",
                "--uid=root",
                "--working-directory=/root",
                "--property=RuntimeMaxSec=15min",
                "--setenv=LINE=" + line));
    KubeadmLab.ENVIRONMENT.forEach(variable -> words.add("--setenv=" + variable));
    words.addAll(List.of("/bin/sh", "-c", "exec " + shell + " \"$$LINE\""));
    return words;
  }

  /** Runs a line of the shell, and returns what it has printed. Fails unless it succeeds. */
  public String query(String line) throws IOException, InterruptedException {
    return ProgramRunner.run(command("bash -ec", line)).strip();
  }

  /** The same, with an entry in the transcript. */
  @CanIgnoreReturnValue
  public String run(String line) throws IOException, InterruptedException {
    return record("bash -ec", line, 0);
  }

  public void write(String path, String text) throws IOException, InterruptedException {
    String unused =
        query("printf %s " + ShellWords.quote(text) + " | install -D -m 644 /dev/stdin " + path);
  }

  /** Returns the id of a unit's process, which is 0 if it has none. */
  public String mainPid(String unit) throws IOException, InterruptedException {
    return query("systemctl show --value --property MainPID " + unit);
  }

  /** Starts a command as a unit, without the operator's variables. */
  public void startInBackground(String unit, String command)
      throws IOException, InterruptedException {
    run(
        "systemd-run --quiet --same-dir --uid=root --unit=%s --property=StandardOutput=file:/root/%1$s.log %s"
            .formatted(unit, command));
  }

  /** Waits until that command has printed a text. Fails if it ends before. */
  public void awaitLine(String unit, String text) throws IOException, InterruptedException {
    run(
        "trap 'cat %1$s.log' EXIT; until grep -qs %2$s %1$s.log; do systemctl -q is-active %1$s; sleep 1; done"
            .formatted(unit, ShellWords.quote(text)));
  }

  /** Returns a command that runs on the test's host, but in this machine's network. */
  List<String> inNetwork(List<String> command) {
    return Stream.concat(Stream.of("nsenter", "--net", "--target=" + init), command.stream())
        .toList();
  }

  /** Repeats a line until it succeeds. */
  public void awaitSuccess(String line) throws IOException {
    announce("until " + line);
    await(line)
        .atMost(KubeadmLab.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(3))
        .untilAsserted(() -> assertThatCode(() -> query(line)).doesNotThrowAnyException());
  }

  /**
   * Types a command of the manual into a terminal, takes the newest point if it asks, and confirms
   * its plan.
   */
  @CanIgnoreReturnValue
  public String followGuide(String line) throws IOException, InterruptedException {
    return followGuide(line, 0);
  }

  public String followGuide(String line, int exitCode) throws IOException, InterruptedException {
    assertThat(
            Stream.of("recover", "kubeadm", "setup", "migrate")
                .flatMap(page -> ManualPage.named("guides/" + page + ".md").blocks().stream())
                .filter(block -> block.language().isEmpty())
                .flatMap(block -> block.code().replaceAll("\\\\\n *", "").lines()))
        .contains(line);
    return record("script /dev/null -qec", line, exitCode);
  }

  /** Gives a fresh machine the logins of a cloud image, where root has no ssh. */
  @CanIgnoreReturnValue
  public LabMachine withAdmin() throws IOException, InterruptedException {
    run("/usr/lib/lab/files/install-admin");
    return this;
  }

  /**
   * Types a line into that user's terminal of 80 columns, and answers as {@link #followGuide} does.
   */
  @CanIgnoreReturnValue
  public String asAdmin(String line) throws IOException, InterruptedException {
    return record(AS_ADMIN + "script /dev/null -qec", "stty cols 80; " + line, 0);
  }

  private void announce(String line) throws IOException {
    append("\n" + Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + this + "# " + line + "\n");
  }

  private void append(String text) throws IOException {
    Files.writeString(transcript, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private String record(String shell, String line, int exitCode)
      throws IOException, InterruptedException {
    announce(line);
    Process process = new ProcessBuilder(command(shell, line)).redirectErrorStream(true).start();
    StringBuilder output = new StringBuilder();
    int answeredUpTo = 0;
    try (Reader screen = process.inputReader(UTF_8);
        Writer keyboard = process.outputWriter(UTF_8)) {
      char[] buffer = new char[4096];
      for (int count = screen.read(buffer); count >= 0; count = screen.read(buffer)) {
        output.append(buffer, 0, count);
        append(new String(buffer, 0, count));
        for (Map.Entry<String, String> answer : ANSWERS.entrySet()) {
          int asked = output.indexOf(answer.getKey(), answeredUpTo);
          if (asked >= 0) {
            answeredUpTo = asked + answer.getKey().length();
            keyboard.append(answer.getValue()).append('\n').flush();
          }
        }
      }
    }
    assertThat(process.waitFor()).as("the exit code of %s:%n%s", line, output).isEqualTo(exitCode);
    return output.toString().strip();
  }

  @Override
  public String toString() {
    return disk.getFileName().toString();
  }
}
