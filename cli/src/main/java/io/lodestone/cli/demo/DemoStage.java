package io.lodestone.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.api.LodestoneException;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.json.JsonMappers;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.ResumePosition;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Provides a temporary folder for {@link Demo}, and runs the commands that the demo shows. Each
 * command is printed first, and then runs in a process of its own. {@link #close} removes the
 * folder.
 */
final class DemoStage implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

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

  void print(String line) {
    out.println(line);
  }

  /** Makes a new folder below that of the demo. */
  Path folder(String name) throws IOException {
    return Files.createDirectory(folder.resolve(name));
  }

  /** Shows a command, and starts it. */
  ChildProcess start(Map<String, String> environment, List<String> arguments) throws IOException {
    print("  $ lodestone " + String.join(" ", arguments));
    return process(environment, arguments);
  }

  private ChildProcess process(Map<String, String> environment, List<String> arguments)
      throws IOException {
    List<String> command =
        JavaProgram.command(program, List.of("-Xmx112m"), arguments.toArray(String[]::new));
    return ChildProcess.start(
        command, environment, Files.createTempFile(folder, "lodestone-", ".log"));
  }

  /** Shows a command, runs it to its end, and returns what it reports. */
  JsonNode run(Map<String, String> environment, List<String> arguments)
      throws IOException, InterruptedException {
    try (ChildProcess process = start(environment, reporting(arguments))) {
      Optional<JsonNode> report = report(process);
      if (report.isEmpty()) {
        throw new LodestoneException(
            process.output(), "the demo ends here; see the command's message above");
      }
      return report.get();
    }
  }

  private static List<String> reporting(List<String> arguments) {
    List<String> all = new ArrayList<>(arguments);
    all.addAll(List.of("--output", "json"));
    return all;
  }

  private static Optional<JsonNode> report(ChildProcess process)
      throws IOException, InterruptedException {
    if (process.waitFor(TIMEOUT.toSeconds()) != ExitCodes.DONE) {
      return Optional.empty();
    }
    return Optional.of(
        JsonMappers.plain()
            .readTree(
                process
                    .output()
                    .lines()
                    .dropWhile(line -> !line.startsWith("{"))
                    .collect(Collectors.joining("\n"))));
  }

  /** Runs a command without showing it, and returns whether it succeeds. */
  boolean succeeds(List<String> arguments) throws IOException, InterruptedException {
    try (ChildProcess process = process(Map.of(), reporting(arguments))) {
      return report(process).isPresent();
    }
  }

  /**
   * Waits until an agent has captured {@code revision}, and returns how long that took. If the
   * agent does not, fails with its output.
   */
  Duration awaitCaptured(long revision, ObjectStore backups, ChildProcess agent)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (captured(backups) < revision) {
      if (agent.endsWithin(POLL_INTERVAL) || System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new LodestoneException(
            "the agent did not back up revision " + revision + ":\n" + agent.output(),
            "the demo ends here; see the agent's message above");
      }
    }
    return Duration.ofNanos(System.nanoTime() - start);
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
        : repository
            .lastPosition(lineages.get(0))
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
        "--initial-cluster-token",
        plan.token(),
        "--data-dir",
        target.toString());
  }

  @Override
  public void close() throws IOException {
    DurableFiles.deleteTree(folder);
  }
}
