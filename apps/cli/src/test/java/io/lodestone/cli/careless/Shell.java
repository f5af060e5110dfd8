package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.cli.Cli;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.OwnThread;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs commands, checks what they print, and keeps the record of the steps. */
final class Shell implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final Pattern STACK_TRACE = Pattern.compile("(?m)^\\s+at [\\w.$/]+\\(.*\\)$");
  private static final Pattern COMMAND = Pattern.compile("[a-z]+( [a-z]+(?= |$))?");

  private final Path folder;
  private final S3Server bucket;
  private final List<String> record = new ArrayList<>();
  private final List<ChildProcess> processes = new ArrayList<>();
  private final Tally tally;
  private Optional<Duration> nextKill = Optional.empty();

  Shell(Path folder, S3Server bucket, Tally tally) {
    this.folder = folder;
    this.bucket = bucket;
    this.tally = tally;
  }

  void note(String line) {
    String shortened = line.replace(folder + "/", "");
    record.add(shortened);
    System.out.println(shortened);
  }

  /** The steps so far, and what the processes have printed. */
  String record() throws IOException {
    List<String> lines = new ArrayList<>(record);
    for (ChildProcess process : processes) {
      lines.add("process-" + processes.indexOf(process) + ".log:\n" + process.output());
    }
    return String.join("\n", lines);
  }

  /** Lets the next {@link #type} first run as a process, and kills it so long after it speaks. */
  void killNextAfter(Optional<Duration> delay) {
    nextKill = delay;
  }

  /** Runs one of the operator's commands in this process, with the settings of a machine. */
  @CanIgnoreReturnValue
  Result type(Machine machine, String line, String... more) throws Exception {
    boolean repeated = nextKill.isPresent();
    if (repeated) {
      ChildProcess process = start(machine, line, more);
      await().atMost(PATIENCE).until(() -> !process.isAlive() || !process.output().isEmpty());
      note(process.endsWithin(nextKill.get()) ? "    ended before the kill" : "    killed");
      process.kill();
      nextKill = Optional.empty();
    }
    note("  " + machine + "$ lodestone " + String.join(" ", Cli.words(line, more)));
    Cli.Outcome outcome = run(variables(machine), Cli.words(line, more));
    note("    exit code " + outcome.exitCode() + (outcome.exitCode() == 0 ? "" : reason(outcome)));
    count(line, outcome.exitCode() == 0);
    return new Result(outcome, repeated);
  }

  void count(String line, boolean succeeded) {
    Matcher command = COMMAND.matcher(line);
    tally.count(command.lookingAt() ? command.group() : line, succeeded);
  }

  /** Runs a command for the model, as on a new machine that has only the bucket's login. */
  Cli.Outcome ask(String line) throws Exception {
    return run(bucketLogin(), Cli.words(line));
  }

  /** Runs a command for the model, with the settings of a machine. */
  Cli.Outcome askOn(Machine machine, String line) throws Exception {
    return run(variables(machine), Cli.words(line));
  }

  /** Starts a process, which ends with this shell at the latest. */
  ChildProcess start(Machine machine, String line, String... more) throws IOException {
    Path log = folder.resolve("process-" + processes.size() + ".log");
    note(
        "  "
            + machine
            + "$ lodestone "
            + String.join(" ", Cli.words(line, more))
            + " &> "
            + log
            + " &");
    ChildProcess process = Cli.start(log, variables(machine), Cli.words(line, more));
    processes.add(process);
    return process;
  }

  void assertProcessesPrintedNoSecret() throws IOException {
    for (ChildProcess process : processes) {
      assertFitToPrint(process.output());
    }
  }

  private Cli.Outcome run(Map<String, String> variables, String... words) throws Exception {
    SettingsLocation settings = new SettingsLocation(variables, folder.resolve("etc"));
    Cli.Outcome outcome =
        OwnThread.supply(() -> Cli.run(settings, words))
            .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertFitToPrint(outcome.out() + outcome.err());
    return outcome;
  }

  private void assertFitToPrint(String output) {
    assertThat(output)
        .doesNotContain(Guard.PASSWORD_MARK, bucket.secretKey())
        .doesNotContainPattern(STACK_TRACE);
  }

  private static String reason(Cli.Outcome outcome) {
    List<String> lines = outcome.err().lines().toList();
    return ": "
        + lines.stream()
            .filter(line -> line.startsWith("error"))
            .findFirst()
            .orElse(Iterables.getLast(lines, ""));
  }

  private Map<String, String> variables(Machine machine) {
    Map<String, String> variables = new HashMap<>(bucketLogin());
    variables.put(SettingsLocation.VARIABLE, machine.settings().toString());
    variables.put("HOME", machine.home().toString());
    return variables;
  }

  private Map<String, String> bucketLogin() {
    return Map.of(
        "AWS_ACCESS_KEY_ID", bucket.accessKey(), "AWS_SECRET_ACCESS_KEY", bucket.secretKey());
  }

  @Override
  public void close() {
    processes.forEach(ChildProcess::kill);
  }
}
