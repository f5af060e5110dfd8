package io.lodestone.repository.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.SimulatedCluster;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.resolve.LineageResolver;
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
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How recorded successions decide which lineage is current. */
final class SuccessionsTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Clock CLOCK = Clock.fixed(START.plus(Duration.ofDays(1)), ZoneOffset.UTC);

  private final MemoryObjectStore store = new MemoryObjectStore();
  private final SimulatedCluster original = new SimulatedCluster(1, 1, START);
  private Repository repository;
  private Lineage first;

  @BeforeEach
  void backUpOriginal() throws Exception {
    repository = Repository.openOrCreate(store);
    first = backUp(original, 20);
  }

  private Lineage backUp(SimulatedCluster cluster, int writes) throws Exception {
    Lineage lineage =
        cluster.backUp(store, List.of(cluster.base(Reason.INITIAL, -1), cluster.write(writes)));
    assertThat(OriginFinder.record(repository, lineage, "host")).isTrue();
    return lineage;
  }

  private void record(Succession.Cause cause, long clusterId) throws IOException {
    new Successions(repository)
        .record(
            new Successions.NewCluster(cause, first, clusterId, 10, OptionalLong.of(10), 0),
            original.now());
  }

  private Lineage current() throws IOException {
    return new LineageResolver(repository, CLOCK).current();
  }

  @Test
  void keepsCurrentLineageUntilSuccessorIsBackedUp() throws Exception {
    record(Succession.Cause.RECOVERY, 2);
    assertThat(current()).isEqualTo(first);

    Lineage recovered = backUp(original.restored(2, 10), 3);

    assertThat(current()).isEqualTo(recovered);
    assertThat(new Successions(repository).before(recovered)).containsExactly(first);
  }

  @Test
  void attributesEndOfLineageOnlyToSuccessorThatEnteredService() throws Exception {
    record(Succession.Cause.RECOVERY, 2);
    record(Succession.Cause.RESTORE, 3);
    assertThat(new Successions(repository).endings(first)).isEmpty();

    Lineage recovered = backUp(original.restored(2, 10), 3);

    assertThat(new Successions(repository).endings(recovered))
        .containsOnlyKeys(first)
        .extractingByKey(first)
        .returns(Succession.Cause.RECOVERY, Succession::cause);
  }

  @Test
  void reportsReplacedClusterThatWasWrittenAgainUntilOneIsChosen() throws Exception {
    record(Succession.Cause.RECOVERY, 2);
    Lineage recovered = backUp(original.restored(2, 10), 3);
    original.moveClock(Duration.ofHours(1));
    original.backUp(store, List.of(original.write(2)));

    assertThatThrownBy(this::current).isInstanceOf(LineageChoiceException.class);
    for (Lineage lineage : List.of(first, recovered)) {
      BackupVerdict.Finding problem =
          new BackupAudit(repository, lineage, CLOCK)
              .runAndRecord("agent", false)
              .problem()
              .orElseThrow();
      assertThat(problem.kind()).isEqualTo(BackupVerdict.Kind.LINEAGE_AMBIGUOUS);
      assertThat(problem.text()).contains(first + " was still being backed up");
      assertThat(BackupVerdict.read(repository, lineage).problem()).hasValue(problem);
    }

    assertThat(new Successions(repository).recordChoice(recovered, original.now()))
        .containsExactly(first);
    assertThat(current()).isEqualTo(recovered);
    assertThat(BackupVerdict.read(repository, recovered).problem()).isEmpty();
  }

  @Test
  void runningAuditNoticesLaterConflictAndClearsItInTheNextRound() throws Exception {
    record(Succession.Cause.RECOVERY, 2);
    Lineage recovered = backUp(original.restored(2, 10), 3);
    BackupAudit audit = new BackupAudit(repository, recovered, CLOCK);
    assertThat(audit.runAndRecord("agent", false).problem()).isEmpty();
    original.moveClock(Duration.ofHours(1));
    original.backUp(store, List.of(original.write(2)));

    for (int round = 0; round < 30; round++) {
      BackupVerdict unused = audit.runAndRecord("agent", false);
    }
    assertThat(audit.runAndRecord("agent", false).has(BackupVerdict.Kind.LINEAGE_AMBIGUOUS))
        .isTrue();

    assertThat(new Successions(repository).recordChoice(recovered, original.now())).isNotEmpty();
    assertThat(audit.runAndRecord("agent", false).problem()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"RECOVERY,1,false", "RECOVERY,0,false", "PROMOTION,1,false", "CUTOVER,1,true"})
  void ignoresExerciseOnceOriginalHasContinued(Succession.Cause cause, int writes, boolean counts)
      throws Exception {
    record(cause, 2);
    assertThat(new Successions(repository).hasStartAbove(first, 1, 0)).isTrue();

    original.moveClock(Duration.ofMinutes(2));
    original.backUp(store, List.of(original.write(writes), original.idle()));

    assertThat(new Successions(repository).hasStartAbove(first, 1, 0)).isEqualTo(counts);
  }

  @Test
  void countsRecoveryDespiteLateUploadOfEarlierWrites() throws Exception {
    List<StreamItem> delayed = original.write(3);
    record(Succession.Cause.RECOVERY, 2);
    original.backUp(store, List.of(delayed));

    assertThat(new Successions(repository).hasStartAbove(first, 1, 0)).isTrue();
  }

  @Test
  void keepsOnlyNewestRecordsOfRestoresThatWereNeverBackedUp() throws Exception {
    for (long clusterId = 2; clusterId < 22; clusterId++) {
      record(Succession.Cause.RESTORE, clusterId);
    }

    assertThat(new Successions(repository).replacedBy(2)).isEmpty();
    assertThat(new Successions(repository).replacedBy(21)).contains(first);
  }
}
