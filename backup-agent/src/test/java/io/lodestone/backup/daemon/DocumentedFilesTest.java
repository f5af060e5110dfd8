package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.config.AgentConfig;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.MetricNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What docs/examples/agent offers to be copied is what the agent understands and tells. */
class DocumentedFilesTest {
  private static final Path DOCS = Path.of("..", "docs");
  private static final MetricNames METRICS = new MetricNames("lodestone_agent_");

  @TempDir Path folder;

  @Test
  void theExampleOfSettingsHolds() throws IOException {
    String example = Files.readString(DOCS.resolve("examples/agent/agent.yaml"));
    Path settings = folder.resolve("agent.yaml");
    Files.writeString(settings, example.replace("/etc/lodestone/", folder + "/"));
    for (String secret : List.of("s3-access-key", "s3-secret-key", "etcd-password")) {
      Files.writeString(folder.resolve(secret), "secret\n");
    }
    Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());

    AgentConfig config = new AgentConfigFile(settings, Map.of()).read();

    assertThat(config.clusters().stream().map(ClusterSettings::name))
        .containsExactly("prod", "staging");
    assertThat(config.clusters().get(0).schedules())
        .containsOnlyKeys(
            ScheduledTask.BASE,
            ScheduledTask.COMPACT,
            ScheduledTask.EXPIRE,
            ScheduledTask.VERIFY,
            ScheduledTask.DRILL,
            ScheduledTask.COPY,
            ScheduledTask.INSPECT);
    assertThat(config.clusters().stream().map(ClusterSettings::quotaBytes))
        .containsExactly(8L << 30, 2L << 30);
    assertThat(config.clusters().get(1).schedules()).doesNotContainKey(ScheduledTask.VERIFY);
  }

  /** Nobody else makes it, and the service's user may not. */
  @Test
  void theServiceMakesTheFolderThatTheExampleWritesTo() throws IOException {
    assertThat(Files.readString(DOCS.resolve("examples/agent/agent.yaml")))
        .contains("spool-directory: /var/lib/lodestone ");
    assertThat(Files.readAllLines(Path.of("..", "scripts", "lodestone-agent.service")))
        .contains("StateDirectory=lodestone");
  }

  @Test
  void everyMetricNamedThereIsToldByAnAgent() throws Exception {
    Set<String> told = told();

    for (String file :
        List.of("agent/alerts.yaml", "agent/dashboard.json", "cluster/dashboard.json")) {
      Set<String> named = METRICS.in(Files.readString(DOCS.resolve("examples").resolve(file)));
      assertThat(named).as(file).hasSizeGreaterThan(4).isSubsetOf(told);
    }
  }

  @Test
  void thePageNamesEveryMetricAndNoOther() throws Exception {
    String page = Files.readString(DOCS.resolve("reference/agent.md"));

    assertThat(METRICS.inTable(page)).containsExactlyElementsOf(told());
  }

  /** The names of all metrics that an agent has which writes. */
  private Set<String> told() throws Exception {
    try (EtcdCluster source =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).members(2).start();
        RunningDaemon agent =
            new RunningDaemon(
                folder,
                "agent",
                "clusters:",
                "  prod: {source: {endpoints: "
                    + source.endpoints()
                    + "}, repository: "
                    + folder.resolve("repository")
                    + ", schedules: {drill: '* * * * * ?', inspect: '* * * * * ?'}}")) {
      agent.awaitMetric("lodestone_agent_predicted_restore_seconds{cluster=\"prod\"}", 0);
      agent.awaitMetric("lodestone_agent_inspection_differing_members{cluster=\"prod\"}", 0);
      return METRICS.in(agent.get("/metrics").body());
    }
  }
}
