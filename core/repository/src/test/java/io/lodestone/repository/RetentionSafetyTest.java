package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlan;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.PredecessorRetention;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases in which retention must keep more than the recorded times suggest. */
final class RetentionSafetyTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration YEAR = Duration.ofDays(365);
  private static final RetentionPolicy NEWEST_ONLY = new RetentionPolicy(Duration.ZERO, List.of());
  private static final RetentionPolicy ONE_DAY = new RetentionPolicy(Duration.ofDays(1), List.of());

  private final MemoryObjectStore store = new MemoryObjectStore();
  private SimulatedCluster cluster = new SimulatedCluster(1, 1, START);
  private Repository repository;
  private Lineage lineage;

  @BeforeEach
  void open() throws IOException {
    repository = Repository.openOrCreate(store);
  }

  /** Each base has no history, and is followed by two entries of two revisions. */
  private void takeBases(int count, Duration pauseBeforeEach) throws Exception {
    for (int i = 0; i < count; i++) {
      cluster.moveClock(pauseBeforeEach);
      lineage =
          cluster.backUp(
              store,
              List.of(
                  cluster.base(Reason.REQUESTED, cluster.revision()),
                  cluster.write(2),
                  cluster.write(2)));
    }
  }

  private ExpiryPlan plan(RetentionPolicy policy) throws IOException {
    return new ExpiryPlanner(repository.log(lineage)).plan(policy, cluster.now());
  }

  private void damage(Harm harm, long seq) throws IOException {
    harm.apply(store, new EntryLog(store, ContentCipher.NONE, lineage).names().entry(seq));
  }

  private void assertRestores(long revision) throws Exception {
    assertThat(SimulatedCluster.restore(new RepositorySource(repository, lineage).at(revision)))
        .isEqualTo(cluster.stateAt(revision));
  }

  @Test
  void keepsRequestedNumberOfBases() throws Exception {
    takeBases(5, HOUR);

    assertThat(plan(new RetentionPolicy(Duration.ZERO, List.of(), 3)).kept()).hasSize(3);
  }

  @Test
  void keepsBaseThatBeganBeforeTheWindow() throws Exception {
    takeBases(6, HOUR);

    assertThat(plan(RetentionPolicy.parse("any point for 2 h")).kept()).hasSize(3);
  }

  @Test
  void keepsOldBaseWhileItsReplacementIsDamaged() throws Exception {
    takeBases(3, HOUR);
    Mark unused = new Marks(repository.log(lineage)).add(2, Clock.systemUTC());
    ExpiryPlan plan = plan(NEWEST_ONLY);
    damage(Harm.FLIPPED_AT_THE_END, Iterables.getLast(plan.kept()).firstSeq());

    assertThat(Expiry.run(repository, plan).refused()).isNotEmpty();
    assertRestores(8);
    assertThat(BackupVerdict.read(repository, lineage).damage()).isNotEmpty();
  }

  @Test
  void keepsWhatLeadsToDamagedMark() throws Exception {
    takeBases(4, HOUR);
    Mark unused = new Marks(repository.log(lineage)).add(8, Clock.systemUTC());
    ExpiryPlan.Kept marked = plan(NEWEST_ONLY).kept().get(0);
    damage(Harm.FLIPPED_IN_THE_HEADER, marked.lastSeq());
    damage(Harm.FLIPPED_IN_THE_HEADER, marked.lastSeq() + 1);

    assertThat(plan(NEWEST_ONLY).kept())
        .extracting(ExpiryPlan.Kept::firstSeq)
        .contains(marked.firstSeq());
  }

  @Test
  void refusesPlanThatOverlapsLaterCompaction() throws Exception {
    takeBases(3, HOUR);
    ExpiryPlan plan = plan(NEWEST_ONLY);
    var unused =
        LogCompactor.compact(
            repository,
            lineage,
            new CompactionLevels(List.of(Duration.ofMinutes(10)), 1 << 20),
            WriterSettings.DEFAULT);

    assertThatThrownBy(() -> Expiry.run(repository, plan))
        .hasMessageContaining("has changed since");
    assertRestores(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsChainIntactAroundExpiredEntries(boolean firstIsDamaged) throws Exception {
    takeBases(4, HOUR);
    Mark unused = new Marks(repository.log(lineage)).add(2, Clock.systemUTC());
    ExpiryPlan plan = plan(NEWEST_ONLY);
    if (firstIsDamaged) {
      damage(Harm.FLIPPED_IN_THE_HEADER, Iterables.getLast(plan.stale()).firstSeq());
    }

    assertThat(Expiry.run(repository, plan).objects()).isPositive();

    assertThat(
            RepositoryVerifier.verify(repository, lineage, VerifyReport.Progress.NONE).problems())
        .isEmpty();
    assertRestores(2);
    assertThatThrownBy(
            () -> new RepositorySource(repository, lineage).at(START.plus(Duration.ofMinutes(90))))
        .hasMessageContaining("is not in the backup");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiresNoBaseAfterClockJumpsAhead(boolean betweenChanges) throws Exception {
    takeBases(4, HOUR);
    cluster.moveClock(YEAR);
    if (betweenChanges) {
      cluster.backUp(store, List.of(cluster.write(1), cluster.write(1)));
    }
    takeBases(1, HOUR);

    assertThat(plan(ONE_DAY).kept()).hasSize(5);
  }

  @Test
  void keepsHourlyPointsAfterClockJumpsAhead() throws Exception {
    takeBases(4, HOUR);
    takeBases(1, YEAR);

    assertThat(plan(RetentionPolicy.parse("hourly for 1 d")).kept()).hasSize(5);
  }

  @Test
  void believesClockJumpAfterOneWeek() throws Exception {
    takeBases(3, HOUR);
    takeBases(1, YEAR);
    takeBases(8, Duration.ofDays(1));

    assertThat(plan(RetentionPolicy.parse("any point for 30 d")).kept()).hasSize(10);
  }

  @ParameterizedTest
  @CsvSource({"365, 1, 0, 4", "0, 8, 0, 1", "0, 8, 12, 3"})
  void thinsPredecessorOnlyByBelievableAge(int gapDays, int laterDays, int bases, int kept)
      throws Exception {
    takeBases(4, HOUR);
    var predecessor = new PredecessorRetention.Predecessor(lineage, Optional.empty());
    cluster = cluster.restored(2, cluster.revision());
    takeBases(1, Duration.ofDays(gapDays));
    takeBases(laterDays, Duration.ofDays(1));

    RetentionPolicy policy = new RetentionPolicy(Duration.ofDays(2), List.of(), bases);
    assertThat(
            new PredecessorRetention(repository, lineage)
                .plan(predecessor, policy, cluster.now())
                .orElseThrow()
                .kept())
        .hasSize(kept);
  }
}
