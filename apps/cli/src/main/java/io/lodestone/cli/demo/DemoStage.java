package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.ShellWords;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.json.JsonMappers;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Provides a temporary folder for {@link Demo}, and runs the commands that the demo shows. Each
 * command is printed first, and then runs in a process of its own. {@link #close} removes the
 * folder.
 */
final class DemoStage implements AutoCloseable {
  /** A bump would compact the revision at which the demo compares hashes. */
  static final String KEEP_HISTORY = "--bump-revision=0";

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(150);

  private static final int LINE_WIDTH = 100;

  /**
   * The user's settings for real clusters and buckets, which must not reach the demo's commands.
   */
  private static final Pattern FOREIGN_VARIABLE =
      Pattern.compile("(AWS|ETCD|ETCDCTL|LODESTONE)_.*|(?i)https?_proxy");

  private final Class<?> program;
  private final PrintWriter out;
  private final Path folder;

  /**
   * @param program the main class, for commands that run as processes of their own
   */
  DemoStage(Class<?> program, PrintWriter out) throws IOException {
    this.program = program;
    this.out = out;
    this.folder = Files.createTempDirectory("lodestone-demo-");
  }

  Path resolve(String name) {
    return folder.resolve(name);
  }

  void print(String line) {
    out.println(line);
  }

  /** Makes a new folder below that of the demo. */
  Path folder(String name) throws IOException {
    return Files.createDirectory(folder.resolve(name));
  }

  /** Writes a file into the commands' working directory, and shows it. */
  void write(String name, String content) throws IOException {
    Files.writeString(folder.resolve(name), content);
    print("  $ cat " + name);
    content.lines().forEach(line -> print("    " + line));
  }

  /** Prints a command as a user would type it in the demo's folder. */
  private void printCommand(List<String> arguments) {
    StringBuilder line = new StringBuilder("  $ lodestone");
    String quoted =
        arguments.stream()
            .map(
                word ->
                    word.startsWith(folder + "/")
                        ? folder.relativize(Path.of(word)).toString()
                        : word)
            .map(ShellWords::quote)
            .collect(Collectors.joining(" "));
    for (String option : quoted.split(" (?=--)", -1)) {
      if (line.length() + option.length() > LINE_WIDTH) {
        print(line + " \\");
        line = new StringBuilder("     ");
      }
      line.append(' ').append(option);
    }
    print(line.toString());
  }

  /** Shows a command, and starts it. */
  ChildProcess start(Map<String, String> environment, List<String> arguments) throws IOException {
    printCommand(arguments);
    return process(environment, arguments);
  }

  private ChildProcess process(Map<String, String> environment, List<String> arguments)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                JavaProgram.command(program, jvmOptions(), arguments.toArray(String[]::new)))
            .directory(folder.toFile());
    builder.environment().keySet().removeIf(FOREIGN_VARIABLE.asMatchPredicate());
    builder.environment().putAll(environment);
    return ChildProcess.start(builder, Files.createTempFile(folder, "lodestone-", ".log"));
  }

  /** Commands share this process's class archive, if it has one. */
  private static List<String> jvmOptions() {
    return Stream.concat(
            Stream.of("-Xmx112m", "-Xlog:disable"),
            ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:SharedArchiveFile=")))
        .toList();
  }

  /** Shows a command, runs it to its end, and returns what it reports as JSON. */
  JsonNode run(Map<String, String> environment, List<String> arguments)
      throws IOException, InterruptedException {
    printCommand(arguments);
    List<String> reporting = Stream.concat(arguments.stream(), Stream.of("--output=json")).toList();
    return JsonMappers.plain()
        .readTree(
            outputOf(environment, reporting)
                .lines()
                .dropWhile(line -> !line.startsWith("{"))
                .collect(Collectors.joining("\n")));
  }

  private String outputOf(Map<String, String> environment, List<String> arguments)
      throws IOException, InterruptedException {
    try (ChildProcess process = process(environment, arguments)) {
      if (process.waitFor(TIMEOUT.toSeconds()) != ExitCodes.DONE) {
        throw failure("the command has failed", process);
      }
      return process.output();
    }
  }

  private static LodestoneException failure(String what, ChildProcess command) throws IOException {
    return new LodestoneException(
        what + ":\n" + command.output(), "the demo ends here; see the command's message above");
  }

  /** Something that a running command brings about. */
  interface Condition {
    boolean holds() throws IOException;
  }

  /** Waits for a condition, and returns how long that took. Fails if the command ends first. */
  Duration await(String what, ChildProcess command, Condition condition)
      throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (!condition.holds()) {
      if (command.endsWithin(POLL_INTERVAL) || waited.elapsed().compareTo(TIMEOUT) > 0) {
        throw failure("gave up waiting for " + what, command);
      }
    }
    return waited.elapsed();
  }

  /** Waits until an agent has captured {@code revision}, and returns how long that took. */
  Duration awaitCaptured(long revision, ObjectStore backups, ChildProcess agent)
      throws IOException, InterruptedException {
    return await("the backup of revision " + revision, agent, () -> captured(backups) >= revision);
  }

  /** The last revision in a repository; 0 if there is no backup yet. */
  private static long captured(ObjectStore backups) throws IOException {
    if (!backups.list("", "").hasNext()) {
      return 0;
    }
    Repository repository = Repository.open(backups);
    List<Lineage> lineages = repository.lineages();
    return lineages.isEmpty()
        ? 0
        : ResumePosition.last(repository.log(lineages.get(0)))
            .flatMap(ResumePosition::end)
            .map(ResumePosition.End::revision)
            .orElse(0L);
  }

  /** The arguments that restore into {@code target} for the members of {@code plan}. */
  static List<String> restoreOf(String repository, EtcdCluster.Plan plan, Path target) {
    String members =
        plan.peerUrls().entrySet().stream()
            .map(member -> member.getKey() + "=" + member.getValue())
            .collect(Collectors.joining(","));
    return List.of(
        "restore",
        "--repository",
        repository,
        "--initial-cluster",
        members,
        KEEP_HISTORY,
        "--data-dir",
        target.toString());
  }

  @Override
  public void close() throws IOException {
    DurableFiles.deleteTree(folder);
  }
}
