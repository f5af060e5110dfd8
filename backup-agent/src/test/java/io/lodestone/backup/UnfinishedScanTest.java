package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.maintenance.AcceptFindings;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the verdict says of a scan of three members of stock etcd that has no result. */
@NullMarked
@Tag("slow")
final class UnfinishedScanTest {
  private static final SourceHashPolicy SCAN = SourceHashPolicy.DEFAULT.upTo(0);
  private static final Clock NOW = Clock.systemUTC();
  private static final Clock LATER = Clock.offset(NOW, Duration.ofMinutes(20));
  private static final Clock TOMORROW = Clock.offset(NOW, Duration.ofDays(1));

  @TempDir Path folder;
  private EtcdCluster etcd;
  private EtcdConnection cluster;
  private Repository repository;
  private Lineage lineage;

  @BeforeEach
  void start() throws Exception {
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).members(3).start();
    cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
    repository = Repository.openOrCreate(ObjectStores.open("file:" + folder.resolve("repository")));
    lineage = new Lineage(cluster.clusterId().value(), 1);
    etcd.etcdctl("put", "key", "1");
    backUp(SCAN);
  }

  @AfterEach
  void stop() {
    repository.close();
    cluster.close();
    etcd.close();
  }

  @Test
  void warnsOfDeadScanAfterDeadlineUntilNoneIsDue() throws Exception {
    assertThat(findings(LATER)).isEmpty();
    leaveDeadScan(NOW);
    assertThat(findings(NOW)).isEmpty();
    leaveDeadScan(LATER); // A crash loop must not move the deadline.
    assertThat(findings(LATER))
        .extracting(BackupVerdict.Finding::kind)
        .containsExactly(BackupVerdict.Kind.MEMBER_SCAN_UNFINISHED)
        .noneMatch(BackupVerdict.Kind::isProblem);

    backUp(SCAN.every(Optional.empty()));
    assertThat(findings(LATER)).isEmpty();

    leaveDeadScan(NOW);
    AcceptFindings.accept(repository, lineage);
    assertThat(findings(LATER)).isEmpty();

    leaveDeadScan(NOW);
    etcd.member(2).kill();
    etcd.awaitReady(0);
    etcd.awaitReady(1);
    backUp(SCAN);
    assertThat(findings(LATER)).as("while a member is being replaced").isEmpty();
  }

  @Test
  void warnsWithReasonAsSoonAsBackupGivesUp() throws Exception {
    try (MemberGuard guard = guard(NOW)) {
      guard.compareIfQuick();
      etcd.etcdctl("user", "add", "root:secret");
      etcd.etcdctl("user", "grant-role", "root", "root");
      etcd.etcdctl("auth", "enable");
      guard.startScan(/* firstBackup= */ false);
      guard.finishScan(() -> false);
      assertThat(findings(NOW)).isEmpty();
      assertThatThrownBy(guard::requireScanned).hasMessageContaining("comparison of the members");
    }
    assertThat(findings(NOW)).singleElement().asString().contains("has failed", "user name");

    // The stored form, which later builds have to read.
    try (Stream<Path> files = Files.walk(folder.resolve("repository"))) {
      Files.writeString(
          files.filter(file -> file.endsWith("checks/scan.json")).findFirst().orElseThrow(),
          """
          {"pending":{"since":"2020-01-01T00:00:00Z","deadline":"2020-01-01T00:15:00Z","failure":"no leader"}}
          """);
    }
    assertThat(findings(NOW))
        .singleElement()
        .asString()
        .contains("2020-01-01T00:00:00Z has failed: no leader");
  }

  @Test
  void warnsOfMemberThatStaysUncomparedUnlessItIsReportedDown() throws Exception {
    etcd.member(2).kill();
    etcd.awaitReady(0);
    etcd.awaitReady(1);
    compareHashes(NOW);
    compareHashes(LATER);
    assertThat(findings(TOMORROW)).as("after a reboot").isEmpty();

    compareHashes(TOMORROW);
    assertThat(findings(TOMORROW)).singleElement().asString().contains("do not answer");

    try (MemberHealthRecorder health =
        new MemberHealthRecorder(cluster, repository, NOW, () -> lineage)) {
      health.poll();
      health.poll();
      health.poll();
    }
    compareHashes(TOMORROW);
    assertThat(findings(TOMORROW)).isEmpty();
  }

  @Test
  void warnsOfRepeatedRefusalsButNotOfStoppedCluster() throws Exception {
    etcd.etcdctl("user", "add", "root:secret");
    etcd.etcdctl("user", "grant-role", "root", "root");
    etcd.etcdctl("auth", "enable");
    compareHashes(NOW);
    assertThat(findings(TOMORROW)).isEmpty();
    compareHashes(TOMORROW);
    assertThat(findings(TOMORROW)).singleElement().asString().contains("user name");

    etcd.etcdctl("--user=root:secret", "auth", "disable");
    compareHashes(TOMORROW);
    assertThat(findings(TOMORROW)).isEmpty();

    for (int i = 0; i < 3; i++) {
      etcd.member(i).kill();
    }
    compareHashes(NOW);
    compareHashes(TOMORROW);
    assertThat(findings(TOMORROW)).isEmpty();
  }

  @Test
  void copiesWarningButNotRunningScan() throws Exception {
    leaveDeadScan(Clock.offset(NOW, Duration.ofHours(-1)));
    assertThat(findingsOfCopy()).singleElement().asString().contains("has not finished");

    backUp(SCAN);
    leaveDeadScan(NOW);
    assertThat(findingsOfCopy()).isEmpty();
  }

  private List<BackupVerdict.Finding> findingsOfCopy() throws Exception {
    try (Repository copy =
        Repository.openOrCreate(ObjectStores.open("file:" + folder.resolve("copy")))) {
      LineageCopier.copy(
          repository,
          copy,
          lineage,
          new RepositoryCopySettings(
              WriterIdentity.here("copy"), 1, WriterSettings.DEFAULT, bytes -> {}));
      return new BackupAudit(copy, lineage, LATER).run().findings();
    }
  }

  /** Does what a one-shot backup of small members does. */
  private void compareHashes(Clock clock) throws Exception {
    try (MemberGuard guard =
        new MemberGuard(
            cluster, repository, lineage, Optional.of(SourceHashPolicy.DEFAULT), clock, () -> {})) {
      guard.compareIfQuick();
      guard.requireScanned();
    }
  }

  /**
   * A closed guard runs nothing on its thread, like a process that is killed as its scan begins.
   */
  private void leaveDeadScan(Clock clock) throws Exception {
    MemberGuard guard = guard(clock);
    guard.compareIfQuick();
    guard.close();
    guard.startScan(/* firstBackup= */ false);
  }

  private MemberGuard guard(Clock clock) throws IOException {
    return new MemberGuard(cluster, repository, lineage, Optional.of(SCAN), clock, () -> {});
  }

  private void backUp(SourceHashPolicy policy) throws Exception {
    Backup.of(cluster, repository)
        .spoolDirectory(folder)
        .flush(FlushPolicy.DEFAULT.hashed(policy))
        .snapshot()
        .run();
  }

  private List<BackupVerdict.Finding> findings(Clock clock) throws IOException {
    return new BackupAudit(repository, lineage, clock).run().findings();
  }
}
