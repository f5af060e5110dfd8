package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.backup.setup.BackupSetup;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.maintenance.AcceptFindings;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verdict.BackupVerdict.Kind;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.restore.drill.RepositoryDrill;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.digest.LiveKeysDigest;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three members of stock etcd, in whose database files one value is changed. */
@Tag("slow")
final class DivergedMemberTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String RIGHT = "price-is-right";
  private static final String WRONG = "price-is-wrong";
  private static final long ALWAYS_HASH = Long.MAX_VALUE;
  private static final long NEVER_HASH = 0;

  @TempDir Path folder;
  private EtcdCluster etcd;
  private EtcdConnection cluster;
  private Repository repository;
  private Lineage lineage;
  private SourceHashPolicy hashes = SourceHashPolicy.DEFAULT;

  @BeforeEach
  void start() throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of(EtcdRelease.testedMinors().get(0)), folder.resolve("etcd"))
            .members(3)
            .start();
    cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().toArray(String[]::new)));
    repository = Repository.openOrCreate(ObjectStores.open(address()));
    lineage = new Lineage(cluster.clusterId().value(), 1);
    etcd.etcdctl("put", "price", RIGHT);
  }

  @AfterEach
  void stop() {
    repository.close();
    cluster.close();
    etcd.close();
  }

  @Test
  void storesSnapshotBeforeScanEndsAndReplacesItIfMemberHasDiverged() throws Exception {
    hashes = hashes.upTo(NEVER_HASH);
    changeValue(0, RIGHT, WRONG);

    assertThat(backupThrough(0).snapshot().run().bases()).isEqualTo(2);

    assertThat(price(resolver().toRestore(RecoveryTarget.NEWEST))).isEqualTo(RIGHT);
    assertThat(text(Kind.MEMBER_EXCLUDED)).contains("member m1");
    assertThat(drillPasses()).isTrue();

    AcceptFindings.accept(repository, lineage);
    changeValue(0, WRONG, RIGHT);
    assertThat(backupThrough(0).snapshot().run().bases()).isEqualTo(1);
    assertThat(verdict().findings()).isEmpty();
  }

  @Test
  void takesSnapshotFromMajorityWhenOnlyEndpointIsDivergedLeader() throws Exception {
    changeValue(0, RIGHT, WRONG);
    etcd.etcdctl(
        "move-leader",
        Long.toHexString(cluster.status(cluster.endpoints().get(0)).getHeader().getMemberId()));

    backupThrough(0).snapshot().run();

    assertThat(price(resolver().toRestore(RecoveryTarget.NEWEST))).isEqualTo(RIGHT);
    assertThat(verdict().problem()).isEmpty();
    assertThat(text(Kind.MEMBER_EXCLUDED)).contains("member m1");

    changeValue(0, WRONG, RIGHT);
    backupThrough(0).snapshot().run();

    assertThat(verdict().findings()).isEmpty();
  }

  @Test
  @Tag("ci")
  void replacesBaseOfDivergedMemberAndRefusesAffectedRevisions() throws Exception {
    changeValue(0, RIGHT, WRONG);
    withoutHashes(backupThrough(0)).snapshot().run();
    assertThat(
            new SourceHashRecorder(cluster, repository, Clock.systemUTC(), Long.MAX_VALUE)
                .attest(lineage, 2))
        .isPresent();
    assertThat(drillPasses()).isTrue();
    etcd.etcdctl("put", "later", "1");

    try (RunningJob agent = backupThrough(0).start()) {
      await().atMost(PATIENCE).until(() -> text(Kind.MEMBER_DIVERGED).contains("revisions 1 to 2"));
      assertThat(agent.isRunning()).isTrue();
    }

    assertThat(verdict().proved()).isEmpty();
    assertThat(price(resolver().toRestore(RecoveryTarget.NEWEST))).isEqualTo(RIGHT);
    assertThatThrownBy(() -> resolver().toRestore(RecoveryTarget.of(2)))
        .hasMessageContaining("member m1");
    assertThat(
            price(
                resolver().naming(Optional.of(lineage.toString())).toRestore(RecoveryTarget.of(2))))
        .isEqualTo(WRONG);
    assertThat(drillPasses()).isTrue();
    assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).isIntact())
        .isTrue();
    AcceptFindings.accept(repository, lineage);
    assertThat(verdict().problem()).isEmpty();
  }

  @Test
  void keepsWatchOffDivergedMemberAfterRestart() throws Exception {
    changeValue(0, RIGHT, WRONG);
    backupThrough(0).untilCaughtUp().run();
    // Each member keeps its own value, so the diverged one sends a wrong event.
    etcd.etcdctl("put", "price", "--ignore-value");

    withoutHashes(backupThrough(0)).untilCaughtUp().run();

    assertThat(repository.lineages()).containsExactly(lineage);
    assertThat(verdict().restorable().orElseThrow().revision()).isEqualTo(3);
    assertThat(price(new RepositorySource(repository, lineage))).isEqualTo(RIGHT);
  }

  @ParameterizedTest
  @ValueSource(longs = {ALWAYS_HASH, NEVER_HASH})
  void repairsLogThatWatchedDivergedMember(long maxHashBytes) throws Exception {
    hashes = hashes.upTo(maxHashBytes);
    backupThrough(1).snapshot().run();
    etcd.etcdctl("put", "other", "1");
    backupThrough(1).untilCaughtUp().run();
    changeValue(0, RIGHT, WRONG);
    etcd.etcdctl("put", "price", "--ignore-value");
    withoutHashes(backupThrough(0)).untilCaughtUp().run();
    etcd.etcdctl("put", "other", "2");

    backupThrough(0).untilCaughtUp().run();

    assertThat(repository.lineages()).containsExactly(lineage);
    assertThat(text(Kind.MEMBER_DIVERGED)).contains("revisions 4 to 4");
    assertThat(price(resolver().toRestore(RecoveryTarget.of(3)))).isEqualTo(RIGHT);
    assertThat(price(resolver().toRestore(RecoveryTarget.NEWEST))).isEqualTo(RIGHT);
  }

  @Test
  void blamesDivergedMemberWhenSharedAddressMovesToIt() throws Exception {
    changeValue(2, RIGHT, WRONG);
    try (FlakyTcpProxy service = FlakyTcpProxy.to(etcd.endpoints().get(0));
        EtcdConnection shared = EtcdConnection.open(ClientOptions.of(service.endpoint()))) {
      assertThat(shared.revision()).isEqualTo(2);
      service.balance(List.of(etcd.endpoints().get(2)));

      Backup.of(shared, repository).spoolDirectory(folder).snapshot().run();
    }

    assertThat(text(Kind.MEMBER_EXCLUDED)).contains("member m3").doesNotContain("member m2");
    assertThat(price(resolver().toRestore(RecoveryTarget.NEWEST))).isEqualTo(RIGHT);
  }

  @Test
  void keepsLineageWhenAgentStartsAtLargeMemberThatLostWrites() throws Exception {
    hashes = hashes.upTo(NEVER_HASH);
    DatabaseEdits.losePuts(etcd, 0, "a", "b", "c");
    withoutHashes(backupThrough(1))
        .configuredAt(cluster.endpoints().subList(0, 1))
        .snapshot()
        .run();

    try (RunningJob agent = backupThrough(0).start()) {
      assertLineageContinues(agent);
    }

    assertThat(text(Kind.MEMBER_EXCLUDED)).contains("member m1");
  }

  @Test
  void keepsLineageWhenWatchResumesAtMemberThatLostWrites() throws Exception {
    DatabaseEdits.losePuts(etcd, 0, "a", "b", "c");
    try (FlakyTcpProxy service = FlakyTcpProxy.to(etcd.endpoints().get(1));
        RunningJob agent =
            withoutHashes(Backup.of(service.endpoint(), address()).spoolDirectory(folder))
                .start()) {
      await().atMost(PATIENCE).ignoreExceptions().until(() -> verdict().restorable().isPresent());

      service.redirect(etcd.endpoints().get(0));

      assertLineageContinues(agent);
    }
  }

  @Test
  void beginsNewLineageWhenAllMembersWentBack() throws Exception {
    try (RunningJob agent = backupThrough(0).start()) {
      await().atMost(PATIENCE).ignoreExceptions().until(() -> verdict().restorable().isPresent());

      etcd.members().forEach(EtcdMember::kill);
      for (EtcdMember member : etcd.members()) {
        Files.move(member.dataDir(), folder.resolve("lost-" + member.name()));
        member.start();
      }

      await().atMost(PATIENCE).until(() -> repository.lineages().contains(lineage.nextTimeline()));
      assertThat(agent.isRunning()).isTrue();
    }
  }

  private void assertLineageContinues(RunningJob agent) throws Exception {
    etcd.etcdctl("put", "later", "1");
    long head = cluster.revision(cluster.endpoints().get(1));
    await()
        .atMost(PATIENCE)
        .until(
            () ->
                repository.lineages().size() > 1
                    || LogTail.read(repository.log(lineage)).orElseThrow().revision() == head);
    assertThat(repository.lineages()).containsExactly(lineage);
    assertThat(agent.isRunning()).isTrue();
  }

  @Test
  void clearsRevisionsThatEqualTheSnapshotOfTheMajority() throws Exception {
    backupThrough(1).snapshot().run();
    changeValue(0, RIGHT, WRONG);
    etcd.etcdctl("put", "other", "1");
    withoutHashes(backupThrough(1)).untilCaughtUp().run();
    etcd.etcdctl("put", "other", "2");

    backupThrough(1).untilCaughtUp().run();

    assertThat(verdict().findings())
        .extracting(BackupVerdict.Finding::kind)
        .containsExactly(Kind.MEMBER_EXCLUDED);
  }

  @Test
  void storesButDistrustsBackupUntilThereIsMajority() throws Exception {
    changeValue(0, RIGHT, WRONG);
    changeValue(1, RIGHT, "price-is-other");

    assertThatThrownBy(
            BackupSetup.of(cluster.options(), address(), folder.resolve("agent.yaml"))
                    .withoutEncryption()
                ::run)
        .hasMessageContaining("no majority");
    AcceptFindings.accept(repository, lineage);
    assertThat(text(Kind.MEMBER_DIVERGED)).contains("m1", "m2", "m3");
    assertThatThrownBy(() -> resolver().toRestore(RecoveryTarget.NEWEST))
        .hasMessageContaining("no majority");

    changeValue(1, "price-is-other", RIGHT);
    backupThrough(0).untilCaughtUp().run();

    assertThat(price(resolver().toRestore(RecoveryTarget.NEWEST))).isEqualTo(RIGHT);
  }

  @ParameterizedTest
  @ValueSource(longs = {ALWAYS_HASH, NEVER_HASH})
  void findsNothingInHealthyClusterUnderWritesAndCompactions(long maxHashBytes) throws Exception {
    hashes = hashes.upTo(maxHashBytes);
    FlushPolicy often =
        FlushPolicy.DEFAULT.hashed(hashes.every(Optional.of(Duration.ofMillis(20))));
    try (RunningJob agent = backupThrough(0).flush(often).start()) {
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(10))
          .until(
              () -> {
                etcd.etcdctl("put", "churn", "1");
                etcd.etcdctl("del", "churn");
                cluster.compact(cluster.revision());
                return new MemberChecks(repository.log(lineage)).read().agreedRevision() > 60;
              });
      assertThat(agent.isRunning()).isTrue();
    }
    assertThat(new MemberChecks(repository.log(lineage)).read().divergences()).isEmpty();
  }

  @Test
  void drillComparesWithKeysOfMemberThatIsTooLargeToHash() throws Exception {
    hashes = hashes.upTo(NEVER_HASH);
    etcd.etcdctl("put", "deleted", "1");
    etcd.etcdctl("put", "changed", "1");
    cluster.compact(cluster.revision());
    backupThrough(0).snapshot().run();
    etcd.etcdctl("del", "deleted");
    etcd.etcdctl("put", "changed", "2");
    backupThrough(0).untilCaughtUp().run();
    etcd.etcdctl("put", "changed", "after the backup");
    RepositoryDrill drill =
        new RepositoryDrill(repository, folder, Optional.empty(), rows -> {})
            .comparingWith(new SourceKeyReader(cluster, repository, hashes));
    assertThat(drill.run(lineage).report().sourceKeysEqual()).isTrue();

    changeValue(0, RIGHT, WRONG);
    assertThat(drill.run(lineage).report().proved()).isFalse();
    assertThat(text(Kind.DRILL_FAILED)).contains("differ from the source's");

    cluster.compact(cluster.revision());
    assertThat(drill.run(lineage).report().agreesWithSource()).isFalse();
  }

  @Test
  void keepsFailureAgainstSourceUntilSourceAgreesOrSnapshotReplacesData() throws Exception {
    backupThrough(0).snapshot().run(); // Its hash is older than the failure, and refutes nothing.
    etcd.etcdctl("put", "later", "1");
    withoutHashes(backupThrough(0)).untilCaughtUp().run();
    RepositoryDrill drill = new RepositoryDrill(repository, folder, Optional.empty(), rows -> {});
    RepositoryDrill differing =
        drill.comparingWith((of, revision) -> Optional.of(LiveKeysDigest.empty(revision)));
    RepositoryDrill agreeing =
        drill.comparingWith(new SourceKeyReader(cluster, repository, hashes.upTo(NEVER_HASH)));

    assertThat(differing.run(lineage).report().proved()).isFalse();
    assertThat(drillPasses()).isFalse();
    assertThat(agreeing.run(lineage).report().proved()).isTrue();
    assertThat(verdict().findings()).isEmpty();

    assertThat(differing.run(lineage).report().proved()).isFalse();
    etcd.etcdctl("put", "later", "2");
    Backup following = withoutHashes(backupThrough(0));
    try (RunningJob agent = following.start()) {
      await().atMost(PATIENCE).until(() -> verdict().restorable().orElseThrow().revision() == 4);
      assertThat(following.requestSynthesis(folder).get()).isTrue();
      assertThat(agent.isRunning()).isTrue();
    }
    // A standby records its proof in this way.
    new DrillProofs(repository.log(lineage))
        .recordPass(
            new DrillProofs(repository.log(lineage)).last().orElseThrow(),
            Clock.systemUTC().instant());
    assertThat(text(Kind.DRILL_FAILED)).contains("differ from the source's");
    assertThat(drillPasses()).isFalse();

    withoutHashes(backupThrough(0)).snapshot().run();
    assertThat(drillPasses()).isTrue();
    assertThat(verdict().findings()).isEmpty();
  }

  private void changeValue(int index, String from, String to) throws Exception {
    DatabaseEdits.replace(etcd, index, from, to);
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> cluster.revision(cluster.endpoints().get(index)) > 0);
  }

  private String address() {
    return "file:" + folder.resolve("repository");
  }

  private Backup backupThrough(int member) {
    return Backup.of(etcd.endpoints().get(member), address())
        .spoolDirectory(folder)
        .flush(FlushPolicy.DEFAULT.hashed(hashes));
  }

  private static Backup withoutHashes(Backup backup) {
    return backup.flush(
        FlushPolicy.DEFAULT.hashed(SourceHashPolicy.DEFAULT.every(Optional.empty())));
  }

  private boolean drillPasses() throws Exception {
    return new RepositoryDrill(repository, folder, Optional.empty(), rows -> {})
        .run(lineage)
        .report()
        .proved();
  }

  private LineageResolver resolver() {
    return new LineageResolver(repository, Clock.systemUTC());
  }

  private BackupVerdict verdict() throws IOException {
    return BackupVerdict.read(repository, lineage);
  }

  private String text(Kind kind) throws IOException {
    return verdict().findings().stream()
        .filter(one -> one.kind() == kind)
        .map(BackupVerdict.Finding::text)
        .collect(Collectors.joining());
  }

  private static String price(RepositorySource point) throws Exception {
    String price = "";
    try (RevisionStream stream = point.openAtBase(Reason.INITIAL)) {
      for (StreamItem item = stream.next();
          !(item instanceof StreamItem.End);
          item = stream.next()) {
        if (item instanceof RevisionRecord row && row.key().toStringUtf8().equals("price")) {
          price = row.keyValue().getValue().toStringUtf8();
        }
      }
    }
    return price;
  }
}
