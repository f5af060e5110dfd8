package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.backup.Backup;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.cli.Cli;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code status} shows of gaps and earlier lineages, and how those expire. */
@Tag("slow")
final class StatusHistoryTest {
  @TempDir Path folder;
  private EtcdCluster.Plan plan;
  private EtcdCluster etcd;

  @BeforeEach
  void start() throws Exception {
    plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    etcd = plan.start();
    configure("");
  }

  @AfterEach
  void stop() {
    etcd.close();
  }

  @Test
  void showsGapOfRevisionsThatWereNotCaptured() throws Exception {
    baseDaysAgo(2);
    etcd.etcdctl("put", "missed", "1");
    etcd.etcdctl("put", "missed", "2");
    baseDaysAgo(0);

    assertThat(run("status").succeeded().out())
        .contains(
            "can be restored as it was ", "with 1 gap back to 2 days ago", "gap: revisions 3 to 4");
    assertThat(status().at("/gaps/0/cause").asText()).isEqualTo("not_captured");
    assertThat(status().get("ranges")).hasSize(2);
  }

  @Test
  @Tag("ci")
  void showsPredecessorAndThinsItByItsRealAge() throws Exception {
    Lineage old = basesDaysAgo(13, 11);
    restoreUnderNewId();
    basesDaysAgo(10, 0);
    assertThat(run("status").succeeded().out())
        .contains(
            "  earlier backup: can be restored from 13 days ago",
            "--cluster shop --predecessors --keep")
        .doesNotContain("lineage", old.toString());
    assertThat(status().at("/predecessors/0/lineage").asText()).isEqualTo(old.toString());
    long size = status().at("/predecessors/0/storedBytes").asLong();

    run("backup expire --predecessors --keep", "any point for 20 d").succeeded();
    run("backup expire --predecessors --dry-run --keep", "any point for 5 d").succeeded();
    assertThat(oldestOfPredecessor()).isEqualTo(2);

    run("backup expire --predecessors --keep", "any point for 5 d").succeeded();

    assertThat(oldestOfPredecessor()).isEqualTo(4);
    assertThat(status().at("/predecessors/0/storedBytes").asLong()).isLessThan(size);
    assertThat(run("backup get day11 --lineage " + old).succeeded().out()).contains("saved");
  }

  @Test
  void namesPredecessorAfterRecordedRestore() throws Exception {
    baseDaysAgo(3);
    restoreUnderNewId("auto");
    baseDaysAgo(0);

    assertThat(run("status").succeeded().out())
        .containsPattern("  backup before the restore of .* UTC: can be restored as it was 3 days");
  }

  @Test
  void keepsPredecessorWhenClockMayHaveLeapt() throws Exception {
    basesDaysAgo(13, 11);
    restoreUnderNewId();
    baseDaysAgo(0);

    run("backup expire --predecessors --keep", "any point for 5 d").succeeded();

    assertThat(oldestOfPredecessor()).isEqualTo(2);
  }

  @Test
  void keepsLostDataWholeUntilLossIsAcceptedAndItsEndForEver() throws Exception {
    Lineage old = basesDaysAgo(3, 1);
    wipe();
    etcd = plan.start();
    baseDaysAgo(0);

    assertThat(run("backup expire --predecessors --keep", "1 base").succeeded().out())
        .contains("only copy");
    assertThat(oldestOfPredecessor()).isEqualTo(2);

    run("backup accept").succeeded();
    configure(", keep: 1 base, expire-predecessors: true, schedules: {expire: every 1s}");
    try (AgentDaemon agent = AgentDaemon.start(new AgentConfigFile(settings(), Map.of()))) {
      assertThat(agent.statusAddress()).isEmpty();
      await().atMost(Duration.ofMinutes(1)).until(() -> oldestOfPredecessor() == 4);
    }
    assertThat(run("backup get day1 --lineage " + old).succeeded().out()).contains("saved");
  }

  @Test
  void refusesRestoreOfAnotherClustersBackupUnlessItIsNamed() throws Exception {
    baseDaysAgo(0);
    Files.writeString(
        settings(),
        Files.readString(settings())
            .replace("shop:", "mill:")
            .replace(etcd.endpoints().get(0), "127.0.0.1:" + FreePorts.take(1).get(0)));
    String restore = "restore --output-file " + folder.resolve("new.db");

    for (String command :
        List.of(restore, "restore plan", "restore drill", "backup get day", "backup compact")) {
      assertThat(run(command).err())
          .as(command)
          .contains("no backup of cluster mill", "cluster shop");
    }
    run(restore + " --lineage cluster:shop").succeeded();
  }

  @Test
  void countsDrillOfPredecessorForNewLineage() throws Exception {
    baseDaysAgo(3);
    run("restore drill").succeeded();
    restoreUnderNewId();
    baseDaysAgo(0);

    assertThat(run("status").succeeded().out())
        .contains("awaits its first test restore; the backup before it passed one")
        .doesNotContain("No test restore has passed", "no drill has proved");
    assertThat(status().has("provedAt")).isFalse();
    BackupStatus later =
        BackupStatus.of(
            AgentSettings.read(settings()).cluster(Optional.empty()),
            Map.of(),
            Clock.offset(Clock.systemUTC(), Duration.ofDays(8)));
    assertThat(later.warnings()).anyMatch(one -> one.text().contains("no drill has proved"));
  }

  @Test
  void givesNewLineageOneDayForItsFirstDrill() throws Exception {
    etcd.etcdctl("put", "unchanged", "saved");
    baseDaysAgo(0);
    assertThat(run("status").out()).contains("No test restore has passed", "no drill has proved");
    restoreUnderNewId();
    baseDaysAgo(0);

    assertThat(run("status").succeeded().out())
        .contains("awaits its first test restore. Takes")
        .doesNotContain("no drill has proved");
  }

  private void restoreUnderNewId() throws Exception {
    restoreUnderNewId("0");
  }

  private void restoreUnderNewId(String bump) throws Exception {
    wipe();
    run(
            "restore --name m1 --initial-cluster-token restored --data-dir "
                + plan.dataDir("m1")
                + " --initial-cluster m1="
                + plan.peerUrls().get("m1"),
            "--bump-revision=" + bump)
        .succeeded();
    etcd = plan.start();
  }

  private void wipe() throws IOException {
    etcd.close();
    Files.move(plan.dataDir("m1"), folder.resolve("lost"));
  }

  private Lineage basesDaysAgo(int first, int last) throws Exception {
    for (int days = first; days > last; days--) {
      baseDaysAgo(days);
    }
    return baseDaysAgo(last);
  }

  /** Writes one revision, and takes a base that has no earlier one. */
  private Lineage baseDaysAgo(int days) throws Exception {
    etcd.etcdctl("put", "day" + days, "saved");
    try (EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)))) {
      cluster.compact(cluster.revision());
    }
    return Backup.of(etcd.endpoints().get(0), "file:" + folder.resolve("backups"))
        .named("shop")
        .clock(Clock.offset(Clock.systemUTC(), Duration.ofDays(-days)))
        .snapshot()
        .run()
        .lineage();
  }

  private void configure(String more) throws IOException {
    Files.writeString(
        settings(),
        "clusters: {shop: {source: {endpoints: '"
            + etcd.endpoints().get(0)
            + "'}, repository: '"
            + folder.resolve("backups")
            + "'"
            + more
            + "}}");
  }

  private Path settings() {
    return folder.resolve("agent.yaml");
  }

  private long oldestOfPredecessor() throws IOException {
    return status().at("/predecessors/0/ranges/0/firstRevision").asLong();
  }

  private JsonNode status() throws IOException {
    return run("status -o json").json().at("/clusters/0");
  }

  private Cli.Outcome run(String line, String... more) {
    return Cli.run(new SettingsLocation(Map.of(), folder), Cli.words(line, more));
  }
}
