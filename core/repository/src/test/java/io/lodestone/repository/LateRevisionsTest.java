package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.lineage.Succession;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.maintenance.AcceptFindings;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LateRevisionsTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Clock CLOCK = Clock.fixed(START.plus(Duration.ofDays(1)), ZoneOffset.UTC);

  private final MemoryObjectStore store = new MemoryObjectStore();
  private final SimulatedCluster original = new SimulatedCluster(1, 1, START);
  private Repository repository;
  private Lineage first;
  private long backedUp;

  @BeforeEach
  void backUpOriginal() throws Exception {
    repository = Repository.openOrCreate(store);
    first = backUp(original, 20);
    backedUp = original.revision();
  }

  private Lineage backUp(SimulatedCluster cluster, int writes) throws Exception {
    Lineage lineage =
        cluster.backUp(store, List.of(cluster.base(Reason.INITIAL, -1), cluster.write(writes)));
    assertThat(OriginFinder.record(repository, lineage, "host")).isTrue();
    return lineage;
  }

  private Lineage recover(long revision, long knownRevision) throws Exception {
    recordRecovery(revision, knownRevision);
    return backUp(original.restored(2, revision), 3);
  }

  private void recordRecovery(long revision, long knownRevision) throws Exception {
    original.moveClock(Duration.ofMinutes(1));
    new Successions(repository)
        .record(
            new Successions.NewCluster(
                Succession.Cause.RECOVERY,
                first,
                2,
                revision,
                OptionalLong.of(revision),
                knownRevision),
            original.now());
  }

  private void upload(List<StreamItem> changes) throws Exception {
    assertThat(original.backUp(store, List.of(changes))).isEqualTo(first);
  }

  private static List<String> late(BackupVerdict verdict) {
    return verdict.findings().stream()
        .filter(one -> one.kind() == BackupVerdict.Kind.LATE_REVISIONS)
        .map(BackupVerdict.Finding::text)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reportsLateRevisionsUntilAccepted(boolean knownAtRestore) throws Exception {
    List<StreamItem> journal = original.write(5);
    List<StreamItem> rest = original.write(2);
    Lineage recovered = recover(backedUp, knownAtRestore ? original.revision() : 0);
    assertThat(late(new BackupAudit(repository, recovered, CLOCK).run())).isEmpty();

    upload(journal);
    BackupAudit agent = new BackupAudit(repository, recovered, CLOCK);
    assertThat(late(agent.runAndRecord("host", false)))
        .singleElement()
        .asString()
        .contains("5 later revisions of lineage " + first);
    assertThat(late(BackupVerdict.read(repository, recovered))).hasSize(1);

    AcceptFindings.accept(repository, recovered);
    assertThat(late(agent.runAndRecord("host", false))).isEmpty();
    assertThat(late(new BackupAudit(repository, recovered, CLOCK).runAndRecord("host", false)))
        .isEmpty();

    upload(rest);
    assertThat(late(new BackupAudit(repository, recovered, CLOCK).run())).hasSize(1);
  }

  @Test
  void reportsRevisionsThatArriveWhileRecoveryIsInterrupted() throws Exception {
    List<StreamItem> journal = original.write(5);
    recordRecovery(backedUp, 0);
    upload(journal);

    Lineage recovered = recover(backedUp, 0);

    assertThat(late(new BackupAudit(repository, recovered, CLOCK).run()))
        .singleElement()
        .asString()
        .contains("5 later revisions");
  }

  @Test
  void readsStoredNote() throws Exception {
    Lineage recovered = recover(backedUp, 0);
    store.overwrite(
        repository.log(recovered).names().check("late"),
        ByteString.copyFromUtf8(
            """
   {"lineage": "%s", "restored": 21, "last": 24, "accepted": false}
   """
                .formatted(first)));
    assertThat(late(BackupVerdict.read(repository, recovered)))
        .singleElement()
        .asString()
        .contains("3 later");
  }

  @Test
  void ignoresRevisionsAfterDeliberatelyEarlierPoint() throws Exception {
    List<StreamItem> journal = original.write(5);
    Lineage recovered = recover(10, 0);
    upload(journal);
    assertThat(late(new BackupAudit(repository, recovered, CLOCK).run())).isEmpty();
  }

  @Test
  void ignoresOriginalThatRunsBesideItsCopy() throws Exception {
    Lineage copy = recover(backedUp, 0);
    upload(original.write(5));
    assertThat(late(new BackupAudit(repository, copy, CLOCK).run())).isEmpty();
  }
}
