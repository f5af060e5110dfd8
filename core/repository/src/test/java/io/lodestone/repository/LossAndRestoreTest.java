package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopyReport;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.lineage.Succession;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.notes.ClusterStarts;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Alternates losses and restores, under the cluster's first id and under others. */
@NullMarked
final class LossAndRestoreTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Clock CLOCK = Clock.fixed(START.plus(Duration.ofDays(1)), ZoneOffset.UTC);

  private final MemoryObjectStore store = new MemoryObjectStore();
  private final Repository repository = Repository.openOrCreate(store).warningTo(text -> {});
  private final LineageResolver resolver = new LineageResolver(repository, CLOCK);
  private final Map<Lineage, BackupAudit> audits = new HashMap<>();
  private final SimulatedCluster original = new SimulatedCluster(1, 1, START);
  private final Lineage first;
  private String host = "agent";
  private String endpoint = "etcd:2379";
  private Instant now = START;

  LossAndRestoreTest() throws Exception {
    first = backUp(original, Reason.INITIAL, 20);
  }

  private Lineage backUp(SimulatedCluster cluster, Reason reason, int writes) throws Exception {
    cluster.moveClock(Duration.between(cluster.now(), now.plusSeconds(10)));
    return store(cluster, List.of(cluster.base(reason, -1), cluster.write(writes)));
  }

  /** Makes the calls of an agent, in their order. */
  private Lineage store(SimulatedCluster cluster, List<List<StreamItem>> commits) throws Exception {
    Lineage lineage = cluster.backUp(store, commits);
    now = cluster.now();
    new Ownership(
            repository,
            new ConfiguredCluster(Optional.of("prod"), host, List.of(endpoint)),
            request -> RangeResponse.getDefaultInstance())
        .record(lineage);
    assertThat(OriginFinder.record(repository, lineage, host + endpoint)).isTrue();
    boolean unusedCurrent = new Successions(repository).recordObserved(lineage, now);
    BackupVerdict unused =
        audits
            .computeIfAbsent(lineage, any -> new BackupAudit(repository, lineage, CLOCK))
            .runAndRecord(host + endpoint, false);
    return lineage;
  }

  /** An agent cannot tell one empty cluster from another, so it then sees no divergence. */
  private Lineage loseData(int laterWrites) throws Exception {
    long end =
        LogTail.read(repository.log(repository.newest(1).orElseThrow())).orElseThrow().revision();
    return backUp(
        new SimulatedCluster(1, now.getEpochSecond(), now),
        end > 1 ? Reason.DIVERGED : Reason.REQUESTED,
        laterWrites);
  }

  private void recordRestore(Lineage lineage, long revision) {
    new Successions(repository).recordRestore(lineage, revision, Clock.fixed(now, ZoneOffset.UTC));
  }

  private void assertLost(Lineage lost) throws IOException {
    assertThat(BackupVerdict.read(repository, resolver.current()).findings())
        .singleElement()
        .satisfies(finding -> assertThat(finding.hint()).startsWith("restore lineage " + lost));
    assertThat(
            resolver.toRestore(RecoveryTarget.beforeLast(RecoveryTarget.Incident.LOSS)).lineage())
        .isEqualTo(lost);
  }

  private void assertHealthy(Lineage lineage) throws IOException {
    assertThat(resolver.current()).isEqualTo(lineage);
    assertThat(BackupVerdict.read(repository, lineage).findings()).isEmpty();
    assertThat(resolver.toRestore(RecoveryTarget.NEWEST).lineage()).isEqualTo(lineage);
  }

  @ParameterizedTest
  @ValueSource(strings = {"agent", "replaced-pod"})
  void namesLineageInUseWhenFirstIdComesBackEmpty(String laterHost) throws Exception {
    Lineage restored = backUp(original.restored(2, 21), Reason.INITIAL, 5);
    host = laterHost;
    loseData(0);

    assertLost(restored);
    assertThat(resolver.toRestore(RecoveryTarget.NEWEST).lineage()).isEqualTo(restored);
  }

  @Test
  void namesRecoveredLineageIfAgentsClockWentBackBeforeEmptyStart() throws Exception {
    now = now.plus(Duration.ofHours(3));
    recordSuccession(Succession.Cause.RECOVERY, first, 2, 1_000);
    Lineage recovered = backUp(original.restored(2, 1_000), Reason.INITIAL, 5);
    now = now.minus(Duration.ofHours(2));

    Lineage empty = loseData(2);

    assertThat(BackupVerdict.read(repository, empty).problem().orElseThrow().hint())
        .startsWith("restore lineage " + recovered);
  }

  @Test
  void doesNotTakeEmptyStartForUndoThatNeverStarted() throws Exception {
    recordSuccession(Succession.Cause.RECOVERY, first, 2, 1_000);
    SimulatedCluster second = original.restored(2, 1_000);
    Lineage undone = backUp(second, Reason.INITIAL, 5);
    new Successions(repository).recordReturn(2, 1, now);
    recordSuccession(Succession.Cause.PROMOTION, undone, 3, 2_000);
    Lineage promoted = backUp(second.restored(3, 2_000), Reason.INITIAL, 5);

    Lineage empty = loseData(0);

    assertThat(resolver.current()).isEqualTo(empty);
    assertLost(promoted);
  }

  private void recordSuccession(Succession.Cause cause, Lineage of, long id, long startRevision)
      throws IOException {
    OptionalLong end = OptionalLong.of(LogTail.read(repository.log(of)).orElseThrow().revision());
    new Successions(repository)
        .record(new Successions.NewCluster(cause, of, id, startRevision, end, 0), now);
  }

  @ParameterizedTest
  @CsvSource({"0,0", "0,1", "2,0", "2,1"})
  void followsRepeatedLossesAndRestores(int writesAfterLoss, int idStep) throws Exception {
    SimulatedCluster cluster = original;
    Lineage inUse = first;
    for (int round = 0; round < 4; round++) {
      loseData(writesAfterLoss);
      assertLost(inUse);

      recordRestore(inUse, cluster.revision());
      cluster = cluster.restored(2 + round * idStep, cluster.revision());
      inUse = backUp(cluster, Reason.REQUESTED, 3);
      assertHealthy(inUse);
    }
  }

  @Test
  void doesNotTakeWipedMachinesForClusterThatMovedAway() throws Exception {
    endpoint = "elsewhere:2379";
    backUp(original.restored(2, 21), Reason.INITIAL, 5);
    endpoint = "etcd:2379";
    Lineage wiped = loseData(2);

    assertThat(BackupVerdict.read(repository, wiped).problem().orElseThrow().hint())
        .startsWith("restore lineage " + first);
    assertThatThrownBy(resolver::current).isInstanceOf(LineageChoiceException.class);
  }

  @ParameterizedTest
  @CsvSource({"1,21,true", "1,21,false", "1,10,true", "2,21,true", "2,21,false", "2,10,true"})
  void endsFindingOnceRestoredDataAreBackedUp(long id, long revision, boolean recorded)
      throws Exception {
    loseData(0);
    if (recorded) {
      recordRestore(first, revision);
    }
    assertLost(first);

    assertHealthy(backUp(original.restored(id, revision), Reason.COMPACTED, 1));
  }

  @Test
  void endsFindingOnlyWhenWatchHasDeliveredAllRestoredRevisions() throws Exception {
    recordRestore(first, 10); // An exercise, before the last write.
    store(original, List.of(original.write(1)));
    loseData(0);
    SimulatedCluster sameWrites = new SimulatedCluster(1, 1, now);

    store(sameWrites, List.of(sameWrites.write(9)));
    assertLost(first);
    assertHealthy(store(sameWrites, List.of(sameWrites.write(12))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void endsFindingAfterRecoveryFromBackupOrOtherData(boolean fromBackup) throws Exception {
    loseData(0);
    OptionalLong source = fromBackup ? OptionalLong.of(21) : OptionalLong.empty();
    new Successions(repository)
        .record(
            new Successions.NewCluster(Succession.Cause.RECOVERY, first, 2, 1_000, source, 1), now);

    assertHealthy(backUp(original.restored(2, 1_000), Reason.INITIAL, 1));
  }

  @Test
  void endsFindingInSecondRepository() throws Exception {
    Lineage empty = loseData(0);
    Repository copy = Repository.openOrCreate(new MemoryObjectStore());
    copyTo(copy);
    assertThat(BackupVerdict.read(copy, empty).has(BackupVerdict.Kind.DATA_LOST)).isTrue();

    backUp(original.restored(1, 21), Reason.COMPACTED, 1);
    copyTo(copy);
    assertThat(BackupVerdict.read(copy, empty).findings()).isEmpty();
  }

  private void copyTo(Repository copy) throws Exception {
    for (Lineage lineage : repository.lineages()) {
      RepositoryCopyReport unused =
          LineageCopier.copy(
              repository,
              copy,
              lineage,
              new RepositoryCopySettings(Histories.HOLDER, 1, Histories.SMALL_PARTS, bytes -> {}));
    }
  }

  @Test
  void keepsFindingIfDataWereRestoredElsewhere() throws Exception {
    loseData(0);
    recordRestore(first, 21);
    backUp(new SimulatedCluster(1, 9, now), Reason.REQUESTED, 40);

    assertLost(first);
  }

  @Test
  void recognizesRestoreOfPointWithoutKeysByItsBump() throws Exception {
    recordRestore(first, 10);
    new ClusterStarts(repository.log(first)).add(new ClusterStart(first, 10, 1_000));

    assertHealthy(backUp(original.restoredEmpty(2, 1_000), Reason.INITIAL, 1));
  }

  @Test
  void reportsLossIfEmptyClusterHasAnotherBump() throws Exception {
    recordRestore(first, 10);
    new ClusterStarts(repository.log(first)).add(new ClusterStart(first, 10, 1_000));
    backUp(original.restoredEmpty(2, 2_000), Reason.INITIAL, 1);

    assertLost(first);
  }

  @Test
  void keepsEarlierLossIfOnlyLaterOneIsRestored() throws Exception {
    SimulatedCluster second = new SimulatedCluster(1, 9, now);
    backUp(second, Reason.DIVERGED, 5);
    loseData(0);
    backUp(second.restored(1, 6), Reason.COMPACTED, 1);

    assertLost(first);
  }

  @Test
  void asksIfLostClusterRunsBesideItsReplacement() throws Exception {
    SimulatedCluster replacement = new SimulatedCluster(2, 9, now);
    backUp(replacement, Reason.INITIAL, 2);
    backUp(original, Reason.REQUESTED, 1);
    backUp(replacement, Reason.REQUESTED, 1);
    backUp(original, Reason.REQUESTED, 1);

    assertThatThrownBy(resolver::current).isInstanceOf(LineageChoiceException.class);
  }
}
