package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.StopCondition;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.repair.RepairNote;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class MetricsAfterRestartTest {
  private static final List<String> TASKS =
      List.of("base", "drill", "verify", "compact", "inspect");
  private static final String OFTEN = "*/2 * * * * ?";
  private static final String NEVER = "0 0 0 1 1 ? 2099";

  @TempDir Path folder;
  private EtcdCluster etcd;

  @BeforeEach
  void startEtcd() throws Exception {
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
  }

  @AfterEach
  void stopEtcd() {
    etcd.close();
  }

  private String repository() {
    return folder.resolve("repository").toString();
  }

  private RunningDaemon agent(String id, String cron) throws Exception {
    return new RunningDaemon(
        folder,
        id,
        "clusters:",
        "  prod:",
        "    source: {endpoints: " + etcd.endpoints() + "}",
        "    repository: " + repository(),
        "    schedules: "
            + TASKS.stream()
                .map(task -> task + ": '" + cron + "'")
                .toList()
                .toString()
                .replace('[', '{')
                .replace(']', '}'));
  }

  private static String series(String name) {
    return "lodestone_agent_" + name + "{cluster=\"prod\"}";
  }

  private static String success(String task) {
    return "lodestone_agent_task_success_timestamp_seconds{cluster=\"prod\",task=\"" + task + "\"}";
  }

  private static void awaitHistory(RunningDaemon agent, double since) throws Exception {
    TASKS.forEach(task -> agent.awaitMetric(success(task), since));
    agent.awaitMetric(series("predicted_restore_seconds"), 0);
    agent.awaitMetric(series("inspection_timestamp_seconds"), since);
    assertThat(agent.metric(series("tasks_since_timestamp_seconds"))).hasValue(since);
  }

  @Test
  void keepsTimesOfTasksThroughTakeoverAndRestart() throws Exception {
    double since;
    try (RunningDaemon first = agent("first", OFTEN)) {
      first.awaitMetric(series("tasks_since_timestamp_seconds"), 1);
      since = first.metric(series("tasks_since_timestamp_seconds")).orElseThrow();
      awaitHistory(first, since);
      try (RunningDaemon second = agent("second", NEVER)) {
        second.awaitState("prod", "standby");
        first.stop();
        awaitHistory(second, since);
      }
    }
    try (RunningDaemon restarted = agent("second", NEVER)) {
      awaitHistory(restarted, since);
    }
  }

  @Test
  void readsBaseAndRepairFromRepositoryWithoutTaskRecord() throws Exception {
    OneCapture.run(etcd, repository(), Duration.ofHours(-3), StopCondition.BASE);
    Instant repaired = Instant.ofEpochSecond(1_700_000_000);
    try (Repository stored = Repository.open(ObjectStores.open(repository()))) {
      new RepositorySource(stored, stored.lineages().get(0))
          .notes()
          .append(RepairNote.SERIES, new RepairNote(repaired, "was repaired"));
    }
    try (RunningDaemon agent = agent("agent", NEVER)) {
      agent.awaitMetric(success("base"), 1);
      assertThat(agent.metric(success("drill"))).hasValue(0);
      agent.awaitMetric(
          "lodestone_agent_notice_timestamp_seconds{cluster=\"prod\",kind=\"repair\"}",
          (double) repaired.getEpochSecond());
    }
  }
}
