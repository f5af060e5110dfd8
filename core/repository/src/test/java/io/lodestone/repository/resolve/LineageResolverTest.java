package io.lodestone.repository.resolve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.repository.Histories;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.SimulatedCluster;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.divergence.Divergence;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.maintenance.AcceptFindings;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.retention.LineageDrop;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which lineage and point are taken when a cluster has lost its data, was restored, or has moved.
 */
final class LineageResolverTest {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Clock CLOCK = Clock.fixed(START.plus(Duration.ofDays(1)), ZoneOffset.UTC);

  private final MemoryObjectStore store = new MemoryObjectStore();
  private final List<String> warnings = new ArrayList<>();
  private final SimulatedCluster original = new SimulatedCluster(1, 1, START);

  private Repository repository;
  private LineageResolver resolver;
  private Lineage first;

  @BeforeEach
  void backUpTheOriginal() throws Exception {
    repository = Repository.openOrCreate(store).warningTo(warnings::add);
    resolver = new LineageResolver(repository, CLOCK);
    first = backUp(original, Reason.INITIAL, 20, "old");
  }

  /** Takes a base and follows so many writes, as an agent with these endpoints does. */
  private Lineage backUp(SimulatedCluster cluster, Reason reason, int writes, String source)
      throws Exception {
    Lineage lineage =
        cluster.backUp(store, List.of(cluster.base(reason, -1), cluster.write(writes)));
    assertThat(OriginFinder.record(repository, lineage, source)).isTrue();
    BackupVerdict unused = new BackupAudit(repository, lineage, CLOCK).runAndRecord(source, false);
    return lineage;
  }

  private SimulatedCluster empty(long id) {
    return new SimulatedCluster(id, 2, original.now().plusSeconds(60));
  }

  private Lineage restored(RecoveryTarget target) throws IOException {
    return resolver.toRestore(target).lineage();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void theNewestStateOfAClusterThatCameBackEmptyIsRestoredOnlyByName(long id) throws Exception {
    Lineage second = backUp(empty(id), Reason.DIVERGED, 2, "old");

    assertThatThrownBy(() -> restored(RecoveryTarget.NEWEST))
        .hasMessageContaining("its revision fell from 21 to 1")
        .isInstanceOfSatisfying(
            LineageChoiceException.class,
            e ->
                assertThat(e.hint())
                    .contains(
                        first + " (revisions 1 to 21, 2026-01-01T00:00:01Z to ",
                        "12 keys",
                        second + " (revisions 1 to 3",
                        "2 keys"));
    assertThat(
            resolver
                .naming(Optional.of(second.toString()))
                .toRestore(RecoveryTarget.NEWEST)
                .lineage())
        .isEqualTo(second);
    assertThat(resolver.current()).isEqualTo(second);
    assertThat(BackupVerdict.read(repository, second).problem().orElseThrow().kind())
        .isEqualTo(BackupVerdict.Kind.DATA_LOST);
  }

  @Test
  void aTimeOrARevisionFindsItsLineage() throws Exception {
    SimulatedCluster empty = empty(1);
    Lineage second = backUp(empty, Reason.DIVERGED, 2, "old");

    assertThat(resolver.toRestore(RecoveryTarget.of(original.now().plusSeconds(5))).until())
        .hasValue(21);
    assertThat(restored(RecoveryTarget.of(10))).isEqualTo(first);
    assertThat(warnings).isEmpty();
    assertThatThrownBy(() -> restored(RecoveryTarget.of(2)))
        .isInstanceOf(LineageChoiceException.class);
    assertThat(restored(RecoveryTarget.of(empty.now()))).isEqualTo(second);
    assertThat(warnings).singleElement().asString().contains("from after the loss");
  }

  @Test
  void whatIsNotThereNamesTheOtherLineages() throws Exception {
    backUp(empty(1), Reason.DIVERGED, 2, "old");

    for (RecoveryTarget target :
        List.of(RecoveryTarget.of(99), RecoveryTarget.of(START.minusSeconds(9)))) {
      assertThatThrownBy(() -> restored(target))
          .isInstanceOfSatisfying(
              LodestoneException.class,
              e -> assertThat(e.hint()).contains("the others are " + first));
    }
  }

  @Test
  void aClusterThatWasNeverWrittenToDoesNotCount() throws Exception {
    backUp(empty(1), Reason.DIVERGED, 0, "old");

    assertThat(restored(RecoveryTarget.NEWEST)).isEqualTo(first);
    assertThat(warnings).singleElement().asString().contains("came back empty");
  }

  @Test
  void aLossIsSeenAlthoughTheClusterHasPassedItsOldRevision() throws Exception {
    SimulatedCluster empty = empty(1);
    empty.write(40);
    backUp(empty, Reason.DIVERGED, 1, "old");

    assertThatThrownBy(() -> restored(RecoveryTarget.NEWEST))
        .hasMessageContaining("came back with different data");
  }

  @Test
  void aLossThatNoAgentHasRecordedIsSeenFromTheHeaders() throws Exception {
    SimulatedCluster empty = empty(1);
    empty.backUp(store, List.of(empty.base(Reason.DIVERGED, -1), empty.write(2)));

    assertThatThrownBy(() -> restored(RecoveryTarget.NEWEST))
        .isInstanceOf(LineageChoiceException.class);
  }

  @Test
  void aLossEndsWhenItIsAcceptedOrItsLineageIsDropped() throws Exception {
    Lineage second = backUp(empty(1), Reason.DIVERGED, 2, "old");
    Repository other = Repository.open(Histories.copyOf(store));

    AcceptFindings.accept(repository, second);
    assertThat(LineageDrop.drop(other.log(first), CLOCK.instant())).isPositive();

    for (Repository settled : List.of(repository, other)) {
      assertThat(new LineageResolver(settled, CLOCK).toRestore(RecoveryTarget.NEWEST).lineage())
          .isEqualTo(second);
      assertThat(BackupVerdict.read(settled, second).findings()).isEmpty();
    }
    assertThat(other.lineages()).containsExactly(second);
  }

  @Test
  void aDrillThatEndsAfterTheDropDoesNotReopenTheLoss() throws Exception {
    Lineage second = backUp(empty(1), Reason.DIVERGED, 2, "old");
    assertThat(LineageDrop.drop(repository.log(first), CLOCK.instant())).isPositive();

    new DrillProofs(repository.log(first))
        .recordFailure(5, "an object is missing", CLOCK, repository.warnings());

    assertThat(new LineageResolver(repository, CLOCK).toRestore(RecoveryTarget.NEWEST).lineage())
        .isEqualTo(second);
    assertThat(BackupVerdict.read(repository, second).findings()).isEmpty();
  }

  @Test
  void aLossStaysOpenIfTheOldLineageLosesItsLogWithoutBeingDropped() throws Exception {
    Lineage second = backUp(empty(1), Reason.DIVERGED, 2, "old");
    LineageObjectNames names = new LineageObjectNames(first.toString());

    for (StoredObject object : ImmutableList.copyOf(store.list(names.root(), ""))) {
      if (List.of(names.entries(), names.spans(), names.parts()).stream()
          .anyMatch(object.name()::startsWith)) {
        store.delete(object.name());
      }
    }

    assertThat(BackupVerdict.read(repository, second).has(BackupVerdict.Kind.DATA_LOST)).isTrue();
    assertThatThrownBy(() -> restored(RecoveryTarget.NEWEST))
        .isInstanceOf(LineageChoiceException.class);
  }

  @Test
  void aLineageWithAMarkOrAWriterIsNotDropped() throws Exception {
    Mark unused = new Marks(repository.log(first)).add(5, CLOCK);
    assertThatThrownBy(() -> LineageDrop.drop(repository.log(first), CLOCK.instant()))
        .hasMessageContaining("marked");
    try (RepositoryWriter writer =
        Writers.open(
            repository, 1, Histories.HOLDER, TakeoverTimeout.FORCED, Histories.SMALL_PARTS)) {
      assertThatThrownBy(
              () -> LineageDrop.drop(repository.log(writer.lineage()), Clock.systemUTC().instant()))
          .hasMessageContaining("is being written");
    }
  }

  @ParameterizedTest
  @CsvSource({"1,10", "1,21", "7,10", "7,21"})
  void aRestoredClusterIsTheSuccessorOfItsSource(long id, long revision) throws Exception {
    SimulatedCluster empty = empty(1);
    backUp(empty, Reason.DIVERGED, 2, "old");
    new Successions(repository).recordRestore(first, revision, CLOCK);
    SimulatedCluster restored = original.restored(id, revision);
    restored.write(9);

    Lineage third = backUp(restored, Reason.DIVERGED, 3, "new");

    assertThat(restored(RecoveryTarget.NEWEST)).isEqualTo(third);
    assertThat(restored(RecoveryTarget.of(original.now()))).isEqualTo(first);
    assertThat(BackupVerdict.read(repository, third).findings()).isEmpty();
    assertThat(warnings).isEmpty();
  }

  @Test
  void aClusterThatWentBackByOtherMeansHasLostData() throws Exception {
    new Successions(repository).recordRestore(first, 5, CLOCK);
    backUp(original.restored(1, 10), Reason.DIVERGED, 3, "old");

    assertThatThrownBy(() -> restored(RecoveryTarget.NEWEST))
        .hasMessageContaining("fell from 21 to 10");
  }

  @Test
  void aMigratedClusterIsTheSuccessorOnceItsSourceIsFenced() throws Exception {
    Lineage moved = backUp(original.restored(7, 21), Reason.INITIAL, 3, "new");
    original.backUp(store, List.of(List.of(new Complete(21, original.now().plusSeconds(600)))));
    assertThatThrownBy(resolver::current).hasMessageContaining("several clusters");

    BackupVerdict ofSource = new BackupAudit(repository, first, CLOCK).runAndRecord("old", true);

    assertThat(ofSource.problem().orElseThrow().kind()).isEqualTo(BackupVerdict.Kind.SOURCE_FENCED);
    assertThat(restored(RecoveryTarget.NEWEST)).isEqualTo(moved);
  }

  @Test
  void betweenClustersThatRunSideBySideThePersonChooses() throws Exception {
    Lineage other = backUp(new SimulatedCluster(2, 2, START), Reason.INITIAL, 40, "other");

    for (RecoveryTarget target :
        List.of(
            RecoveryTarget.NEWEST,
            RecoveryTarget.of(30),
            RecoveryTarget.of(START.plusSeconds(35)))) {
      assertThatThrownBy(() -> restored(target)).isInstanceOf(LineageChoiceException.class);
    }
    assertThat(resolver.ofCluster(2).current()).isEqualTo(other);
  }

  @Test
  void aTimeInTheFutureIsRefusedAndOneAfterTheEndGivesAWarning() throws Exception {
    assertThatThrownBy(() -> restored(RecoveryTarget.of(CLOCK.instant().plusSeconds(3600))))
        .hasMessageContaining("is in the future");

    assertThat(resolver.toRestore(RecoveryTarget.of(CLOCK.instant())).until()).hasValue(21);
    assertThat(warnings).singleElement().asString().contains("ends at 2026-01-01T00:00:21Z");
  }

  @Test
  void refusesOnlyLineageIfItIsOfAnotherCluster() throws Exception {
    assertThat(resolver.ofCluster(1).current()).isEqualTo(first);
    assertThatThrownBy(() -> resolver.ofCluster(2).current())
        .hasMessageContaining("no backup of this cluster");
    assertThat(resolver.ofCluster(2).lineages()).isEmpty();
  }

  @Test
  void doesNotCountRowOfRevisionBumpAsKey() throws Exception {
    Instant at = original.now();
    List<StreamItem> base = new ArrayList<>(empty(2).base(Reason.INITIAL, -1));
    base.set(base.size() - 1, new RevisionRecord(new Revision(1000, 0), false, ByteString.EMPTY));
    base.add(new StreamItem.Complete(1000, at));
    empty(2).backUp(store, List.of(base));

    assertThatThrownBy(resolver.naming(Optional.empty())::current)
        .isInstanceOfSatisfying(
            LineageChoiceException.class, e -> assertThat(e.hint()).contains(", 0 keys"));
  }

  @Test
  void ignoresLineageWithoutBase() throws Exception {
    empty(2).backUp(store, List.of());

    assertThat(restored(RecoveryTarget.NEWEST)).isEqualTo(first);
  }

  @Test
  void restoresPointBeforeTheLatestLoss() throws Exception {
    SimulatedCluster second = empty(1);
    Lineage lostLast = backUp(second, Reason.DIVERGED, 9, "old");
    backUp(new SimulatedCluster(1, 3, second.now().plusSeconds(60)), Reason.DIVERGED, 2, "old");

    RepositorySource point =
        resolver.toRestore(RecoveryTarget.beforeLast(RecoveryTarget.Incident.LOSS));

    assertThat(point.lineage()).isEqualTo(lostLast);
    assertThat(point.until()).hasValue(10);
    assertThat(warnings).anyMatch(warning -> warning.contains("another candidate is revision 21"));
  }

  @Test
  void choosesOnlyLineagesOfTheNamedCluster() throws Exception {
    Lineage other = backUp(new SimulatedCluster(2, 2, START), Reason.INITIAL, 40, "other");
    recordOwner(first, "shop");
    recordOwner(other, "mill");

    assertThat(resolver.naming(Optional.of("cluster:shop")).current()).isEqualTo(first);
    assertThat(resolver.naming(Optional.of("cluster:mill")).current()).isEqualTo(other);
    assertThatThrownBy(resolver.naming(Optional.of("cluster:farm"))::current)
        .isInstanceOf(LineageChoiceException.class);
  }

  private void recordOwner(Lineage lineage, String name) throws IOException {
    new Ownership(
            repository,
            ConfiguredCluster.here(Optional.of(name), List.of(name + ":2379")),
            request -> RangeResponse.getDefaultInstance())
        .record(lineage);
  }

  @Test
  void restoresDataOfDivergedMemberOnlyByName() throws Exception {
    new MemberChecks(repository.log(first))
        .update(known -> known.diverged(List.of(), Divergence.Stage.NEEDS_BASE, CLOCK.instant()));

    assertThatThrownBy(() -> restored(RecoveryTarget.NEWEST))
        .isInstanceOf(LineageChoiceException.class);
    assertThat(
            resolver
                .naming(Optional.of(first.toString()))
                .toRestore(RecoveryTarget.NEWEST)
                .lineage())
        .isEqualTo(first);
    assertThat(warnings).hasSize(1);
  }
}
