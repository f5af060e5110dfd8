package io.lodestone.cli.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.backup.Backup;
import io.lodestone.cli.Cli;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster was restored, ran with its agent, and is replaced again from its first lineage. */
@Tag("slow")
final class SecondRestoreTest {
  @TempDir Path folder;
  private BackedUpEtcd source;
  private long point;

  @BeforeEach
  void start() throws Exception {
    source = new BackedUpEtcd(folder);
    point = source.awaitDurable(source.fill("old/", 300));
  }

  @AfterEach
  void stop() throws IOException {
    source.close();
  }

  /** Returns the last revision of the restored cluster. Its start is not recorded. */
  private long restoreAndRun() throws Exception {
    source.lose();
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("restored"));
    ClusterSpec spec =
        InitialCluster.parse(plan.token(), List.of("m1=" + plan.peerUrls().get("m1")));
    Restore.from(backup())
        .at(point - 1)
        .into(RestoreTarget.dataDirectory(plan.dataDir("m1"), "m1", spec))
        .withBump(RevisionBump.of(5_000_000))
        .run();
    try (EtcdCluster restored = plan.start()) {
      restored.etcdctl("put", "new", "1");
      Backup.of(restored.endpoints().get(0), source.repository.toString()).untilCaughtUp().run();
    }
    return point + 5_000_000;
  }

  private BackupRepository backup() {
    return RestoreSource.repository(source.repository.toString());
  }

  private long restoreWith(String bump) throws IOException {
    return Cli.report(
            "restore",
            "--repository=" + source.repository,
            "--at=" + point,
            "--bump-revision=" + bump,
            "--output-file=" + folder.resolve(bump + ".db"))
        .path("revision")
        .asLong();
  }

  private long promoteStopped(String store, String... more) throws IOException {
    return Cli.report(
            Cli.words(
                "replica promote --force --data-dir "
                    + folder.resolve("standby")
                    + " --store-dir "
                    + folder.resolve(store),
                more))
        .path("revision")
        .asLong();
  }

  @Test
  @Tag("ci")
  void startsEachRestoreAboveAllEarlierOnes() throws Exception {
    long seen = restoreAndRun();

    assertThat(restoreWith("auto")).isEqualTo(seen + 1_000_000);
    assertThat(restoreWith("1000")).isEqualTo(seen + 1_001_000);
    BackupPoint located = backup().locate(RecoveryTarget.of(point), warning -> {});
    assertThat(point + backup().reserveBump(located, warning -> {})).isEqualTo(seen + 2_001_000);
  }

  @Test
  @Tag("ci")
  void warnsOfWritesInLaterLineage() throws Exception {
    String later = "up to revision " + restoreAndRun();
    String repository = "--repository=" + source.repository;
    String at = "--at=" + point;

    assertThat(messagesOf("restore", repository, "--output-file=" + folder.resolve("newest.db")))
        .contains("the newest in the backup")
        .doesNotContain("was replaced");
    assertThat(messagesOf("restore", "plan", repository, at)).contains("was replaced", later);
    assertThat(messagesOf("restore", repository, at, "--output-file=" + folder.resolve("old.db")))
        .contains("was replaced", later, "add --bump-revision auto")
        .doesNotContain("the newest in the backup");
    BackupPoint located = backup().locate(RecoveryTarget.of(point), warning -> {});
    assertThat(backup().laterLineages(located, warning -> {})).get().asString().contains(later);
  }

  private static String messagesOf(String... arguments) {
    return Cli.run(arguments).succeeded().err();
  }

  @Test
  void promotesStandbyAboveLineageThatItDoesNotFollow() throws Exception {
    try (RunningStandby standby = new RunningStandby(source.standby(), folder.resolve("standby"))) {
      standby.awaitRevision(point);
    }
    long seen = restoreAndRun();
    assertThat(promoteStopped("told", "--above-repository=" + source.repository))
        .isEqualTo(seen + 1_000_000);

    try (RunningStandby standby = new RunningStandby(source.standby(), folder.resolve("standby"))) {
      standby.awaitFault("does not continue");
    }
    assertThat(promoteStopped("remembered")).isEqualTo(seen + 1_000_000);

    try (RunningStandby standby = new RunningStandby(source.standby(), folder.resolve("standby"));
        Repository repository = source.open()) {
      standby.run("promote", "--force").succeeded();
      assertThat(standby.revision()).isEqualTo(seen + 1_000_000);
      await()
          .until(
              () ->
                  new RepositorySource(repository, repository.lineages().get(0))
                          .usedRevisions()
                          .highest()
                      == seen + 1_000_000);
    }
  }
}
