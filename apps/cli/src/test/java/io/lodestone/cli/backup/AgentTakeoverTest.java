package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.cli.Cli;
import io.lodestone.cli.Lodestone;
import io.lodestone.cli.Restored;
import io.lodestone.cli.SourceSampler;
import io.lodestone.cli.SourceSampler.Sample;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Agents with the same settings, as processes, of which the one that writes is killed. */
@Tag("slow")
final class AgentTakeoverTest {
  private static final int KILLS = Integer.getInteger("lodestone.test.kills", 3);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final String WRITES = "appending to the log";
  private static final String STANDS_BY = "another agent is backing up this cluster; waiting";

  @TempDir Path folder;

  private final List<ChildProcess> agents = new ArrayList<>();

  @AfterEach
  void stopAgents() {
    agents.forEach(ChildProcess::close);
  }

  @Test
  @Tag("timed")
  void whoeverIsKilledIsReplacedWithinTenSecondsAndTheLogStaysWhole() throws Exception {
    List<Sample> samples = new ArrayList<>();
    List<Duration> takeovers = new ArrayList<>();
    try (EtcdCluster source =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start()) {
      Path settings = settings(source);
      startAgent(settings);
      startAgent(settings);
      try (Workload workload =
          Workload.start(7, 5, false, List.of(source.channel(0), source.channel(0)))) {
        for (int kill = 0; kill < KILLS; kill++) {
          ChildProcess writer = awaitWriter();
          awaitStandby(writer);
          awaitDurable(SourceSampler.sample(source.channel(0), 0).revision());
          writer.kill();
          long killed = System.nanoTime();
          agents.remove(writer);
          Sample afterwards = SourceSampler.sample(source.channel(0), 0);
          awaitDurable(afterwards.revision());
          takeovers.add(Duration.ofNanos(System.nanoTime() - killed));
          samples.add(afterwards);
          startAgent(settings);
        }
        assertThat(workload.writes()).isGreaterThan(500);
      }
      Sample last = SourceSampler.sample(source.channel(0), 0);
      samples.add(last);
      awaitDurable(last.revision());
    }
    assertThat(takeovers).allSatisfy(took -> assertThat(took).isLessThan(LIMIT));
    assertWhole(samples);
  }

  @Test
  void anAgentThatWasPausedFindsItsPlaceTakenAndStandsBy() throws Exception {
    Sample last;
    try (EtcdCluster source =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start()) {
      Path settings = settings(source);
      startAgent(settings);
      ChildProcess paused = awaitWriter();
      startAgent(settings);
      awaitStandby(paused);
      try (Workload workload = Workload.start(3, 5, false, List.of(source.channel(0)))) {
        awaitDurable(SourceSampler.sample(source.channel(0), 0).revision());
        signal(paused, "STOP");
        awaitDurable(SourceSampler.sample(source.channel(0), 0).revision());
        signal(paused, "CONT");
        await().atMost(Duration.ofSeconds(30)).until(() -> paused.output().contains(STANDS_BY));
        awaitDurable(SourceSampler.sample(source.channel(0), 0).revision());
        assertThat(workload.writes()).isPositive();
      }
      last = SourceSampler.sample(source.channel(0), 0);
      awaitDurable(last.revision());
      assertThat(paused.output()).contains("another agent has taken over");
    }
    assertWhole(List.of(last));
  }

  @Test
  void anAgentReadsItsSettingsAgainOnSighupAndEndsInOrderOnSigterm() throws Exception {
    try (EtcdCluster source =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start()) {
      Path settings = settings(source);
      ChildProcess agent = startAgent(settings);
      await().atMost(Duration.ofSeconds(30)).until(() -> agent.output().contains(WRITES));
      String whole = Files.readString(settings);

      Files.writeString(settings, whole + "  other: {}\n");
      signal(agent, "HUP");
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> agent.output().contains("the new settings are invalid"));
      assertThat(agent.output()).contains("no repository is given").contains("agent.yaml:");

      Files.writeString(settings, whole);
      signal(agent, "HUP");
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> agent.output().contains("reloaded the settings"));
      assertThat(agent.isAlive()).isTrue();

      agent.close();
      assertThat(agent.waitFor(1)).isEqualTo(ExitCodes.DONE);
    }
    JsonNode described = Cli.report("backup", "describe", "--repository", repository());
    assertThat(described.path("writerStopped").asBoolean()).isTrue();
  }

  @Test
  void aSighupDuringTheStartDoesNotEndTheAgent() throws Exception {
    try (EtcdCluster source =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start()) {
      try (ChildProcess agent = startAgent(settings(source), "-verbose:class")) {
        // The parser of arguments is loaded well before the command runs.
        await()
            .pollInterval(Duration.ofMillis(5))
            .atMost(Duration.ofSeconds(30))
            .until(() -> agent.output().contains("picocli.CommandLine$Interpreter"));

        signal(agent, "HUP");

        await().atMost(Duration.ofSeconds(30)).until(() -> agent.output().contains(WRITES));
      }
    }
  }

  @Test
  void settingsAreCheckedWithoutStartingAnything() throws Exception {
    Path settings = folder.resolve("agent.yaml");
    String line = "clusters:\n  prod: {source: {endpoints: h:2379}, repository: %s}\n";
    Files.writeString(settings, line.formatted(folder.resolve("backups")));
    JsonNode valid = Cli.report("backup", "agent", "--config", settings.toString(), "--check");
    assertThat(valid.path("clusters").get(0).path("name").asText()).isEqualTo("prod");

    Files.writeString(settings, "clusters:\n  prod: {sauce: {}, repository: /backups}\n");
    Cli.Outcome refused = Cli.run("backup", "agent", "--config", settings.toString(), "--check");
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err())
        .contains("has 2 mistakes", "agent.yaml:2:10: unknown setting 'sauce'", "'source'");

    Files.writeString(settings, line.formatted(settings.resolve("backups")));
    Cli.Outcome unwritable = Cli.run("backup", "agent", "--config", settings.toString(), "--check");
    assertThat(unwritable.exitCode()).isEqualTo(2);
    assertThat(unwritable.err())
        .contains("prod: repository " + settings.resolve("backups") + " cannot be written")
        .contains("install -d");
    assertThat(folder.toFile().list()).containsExactly("agent.yaml");
  }

  private static void signal(ChildProcess agent, String name)
      throws IOException, InterruptedException {
    assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(agent.pid())).start().waitFor())
        .isZero();
  }

  private String repository() {
    return folder.resolve("repository").toString();
  }

  private Path settings(EtcdCluster source) throws IOException {
    Path settings = folder.resolve("agent.yaml");
    return Files.writeString(
        settings,
        String.join(
            "\n",
            "listen: 127.0.0.1:0",
            "spool-directory: " + folder.resolve("spool"),
            "clusters:",
            "  prod:",
            "    source: {endpoints: " + source.endpoints() + "}",
            "    repository: " + repository(),
            "    seal-interval: 100ms",
            ""));
  }

  private ChildProcess startAgent(Path settings) throws IOException {
    return startAgent(settings, "-Xmx128m");
  }

  private ChildProcess startAgent(Path settings, String javaOption) throws IOException {
    Path log = Files.createTempFile(folder, "agent-", ".log");
    String[] arguments = {"backup", "agent", "--config", settings.toString()};
    List<String> command = JavaProgram.command(Lodestone.class, List.of(javaOption), arguments);
    ChildProcess agent = ChildProcess.start(Cli.acceptingSighup(command), Map.of(), log);
    agents.add(agent);
    return agent;
  }

  private ChildProcess awaitWriter() {
    await().atMost(Duration.ofSeconds(40)).until(() -> !writers().isEmpty());
    return writers().get(0);
  }

  private List<ChildProcess> writers() {
    return agents.stream().filter(agent -> says(agent, WRITES)).toList();
  }

  /** Who is to replace the writer has started, and knows that it is not its turn. */
  private void awaitStandby(ChildProcess writer) {
    await()
        .atMost(Duration.ofSeconds(40))
        .until(() -> agents.stream().anyMatch(one -> one != writer && says(one, STANDS_BY)));
  }

  private static boolean says(ChildProcess agent, String line) {
    try {
      return agent.output().contains(line);
    } catch (IOException e) {
      throw new AssertionError("cannot read an agent's log", e);
    }
  }

  private void awaitDurable(long revision) {
    await()
        .atMost(Duration.ofSeconds(40))
        .pollInterval(Duration.ofMillis(50))
        .until(() -> durable() >= revision);
  }

  private long durable() throws IOException {
    try (Repository opened = Repository.open(ObjectStores.open(repository()))) {
      return ResumePosition.last(opened.log(opened.lineages().get(0)))
          .flatMap(ResumePosition::end)
          .map(ResumePosition.End::revision)
          .orElse(0L);
    }
  }

  private void assertWhole(List<Sample> samples) throws Exception {
    assertThat(Cli.report("backup", "verify", "--repository", repository()).path("damage"))
        .isEmpty();
    JsonNode described = Cli.report("backup", "describe", "--repository", repository());
    assertThat(described.path("gaps")).isEmpty();
    assertThat(described.path("bases")).as("the log was continued, not begun anew").hasSize(1);
    for (Sample sample : samples) {
      String revision = Long.toString(sample.revision());
      Path target = folder.resolve("restored-" + revision);
      try (Restored restored =
          Restored.start(
              EtcdRelease.of("3.5"),
              target,
              "--repository",
              repository(),
              "--to-revision",
              revision)) {
        assertThat(SourceSampler.sample(restored.cluster().channel(0), sample.revision()))
            .isEqualTo(sample);
      }
    }
  }
}
