package io.lodestone.repository.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.Harm;
import io.lodestone.repository.Histories;
import io.lodestone.repository.SimulatedCluster;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ReadCountingStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the verdict says after objects were lost, and after checks have failed and passed. */
final class BackupVerdictTest {

  private static final Lineage LINEAGE = Histories.LINEAGE;
  private static final LineageObjectNames NAMES = new LineageObjectNames(LINEAGE.toString());
  private static final Clock CLOCK = Clock.systemUTC();

  private final SimulatedCluster cluster =
      new SimulatedCluster(Histories.CLUSTER, 1, Instant.parse("2026-01-01T00:00:00Z"));
  private final MemoryObjectStore store = new MemoryObjectStore();
  private Repository repository;

  @BeforeEach
  void write() throws Exception {
    cluster.write(8);
    cluster.backUp(
        store,
        List.of(
            cluster.base(Reason.INITIAL, -1),
            cluster.write(7),
            cluster.write(1),
            cluster.write(1)));
    repository = Repository.open(store);
  }

  private List<BackupVerdict.Kind> findings() throws IOException {
    return BackupVerdict.read(repository, LINEAGE).findings().stream()
        .map(BackupVerdict.Finding::kind)
        .toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "DELETED"})
  void anAuditNoticesTheLossOfEachObjectThatTheNewestPointNeeds(Harm harm) throws Exception {
    for (String name : Harm.names(store, NAMES.root())) {
      ObjectStore damaged = Histories.copyOf(store);
      BackupAudit running = new BackupAudit(Repository.open(damaged), LINEAGE, CLOCK);
      assertThat(running.run().findings()).isEmpty();

      harm.apply(damaged, name);

      boolean needed = NAMES.seqNeeding(name).orElse(0) > 1;
      for (BackupAudit audit :
          List.of(running, new BackupAudit(Repository.open(damaged), LINEAGE, CLOCK))) {
        assertThat(audit.run().has(BackupVerdict.Kind.NEWEST_DAMAGED)).as(name).isEqualTo(needed);
      }
    }
  }

  @Test
  void theRequestsOfARoundDoNotGrowWithTheLog() throws Exception {
    List<List<StreamItem>> commits = Stream.generate(cluster::idle).limit(2_100).toList();
    cluster.backUp(store, commits);
    AtomicLong reads = new AtomicLong();
    ObjectStore counting =
        new ForwardingStore(store) {
          @Override
          public InputStream read(String name, long offset, long length) throws IOException {
            reads.incrementAndGet();
            return super.read(name, offset, length);
          }
        };
    BackupAudit audit = new BackupAudit(Repository.open(counting), LINEAGE, CLOCK);
    List<Long> rounds = new ArrayList<>();
    for (int i = 0; i < 14; i++) {
      reads.set(0);
      assertThat(audit.run().findings()).isEmpty();
      rounds.add(reads.get());
    }

    assertThat(rounds).allMatch(count -> count < 220);
    assertThat(Iterables.getLast(rounds)).isLessThan(15);
    store.delete(NAMES.entry(20));
    assertThat(audit.run().has(BackupVerdict.Kind.NEWEST_DAMAGED)).isTrue();
  }

  @Test
  void onlyRoundReadsHeadersOfOlderEntries() throws Exception {
    int valueBytes = 500_000;
    int entries = 40;
    appendLargeEntries(entries, valueBytes);
    long older = Histories.lastSeq(store) - entries + 5;
    ReadCountingStore counting = new ReadCountingStore(store);

    assertThat(onlyRound(counting).findings()).isEmpty();
    assertThat(counting.bytes()).isLessThan((long) entries * valueBytes / 3);

    for (String name : List.of(NAMES.entry(older), Harm.names(store, NAMES.parts()).get(0))) {
      ObjectStore damaged = Histories.copyOf(store);
      ByteString whole = ByteString.readFrom(store.read(name, 0, Integer.MAX_VALUE));
      damaged.overwrite(name, whole.substring(0, whole.size() / 2));
      assertThat(onlyRound(damaged).damage()).extracting(Damage::object).containsExactly(name);
    }
  }

  private void appendLargeEntries(int count, int valueBytes) throws Exception {
    Random random = new Random(1);
    try (RepositoryWriter writer =
        Writers.open(
            repository,
            Histories.CLUSTER,
            Histories.HOLDER,
            TakeoverTimeout.FORCED,
            WriterSettings.DEFAULT)) {
      long first = writer.end().orElseThrow().revision() + 1;
      for (long revision = first; revision < first + count; revision++) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        KeyValue.Builder row = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("large"));
        row.setValue(ByteString.copyFrom(value)).setModRevision(revision);
        row.setCreateRevision(first).setVersion(revision - first + 1);
        writer.accept(RevisionRecord.put(new Revision(revision, 0), row.build()));
        writer.accept(new StreamItem.Complete(revision, cluster.now()));
        assertThat(writer.commit()).isEqualTo(revision);
      }
    }
  }

  private static BackupVerdict onlyRound(ObjectStore of) throws IOException {
    BackupAudit audit = new BackupAudit(Repository.open(of), LINEAGE, CLOCK);
    audit.expectLastRound();
    return audit.run();
  }

  @Test
  void aFailedVerificationStaysUntilALaterOnePasses() throws Exception {
    String part = Harm.names(store, NAMES.parts()).get(0);
    ByteString whole = ByteString.readFrom(store.read(part, 0, Integer.MAX_VALUE));
    Harm.FLIPPED_AT_THE_END.apply(store, part);
    assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).isIntact())
        .isFalse();
    store.overwrite(part, whole);

    assertThat(
            new BackupAudit(repository, LINEAGE, CLOCK).runAndRecord("source", false).restorable())
        .isEmpty();
    assertThat(RepositoryDescriber.restorable(repository, LINEAGE)).isEmpty();
    assertThat(BackupVerdict.isNewestDamaged(repository, LINEAGE)).isTrue();

    assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).isIntact())
        .isTrue();
    assertThat(BackupVerdict.isNewestDamaged(repository, LINEAGE)).isFalse();
    assertThat(findings()).isEmpty();
    assertThat(BackupVerdict.read(repository, LINEAGE).summary())
        .startsWith("can be restored up to revision 18 ");
  }

  @Test
  void aFailedDrillStaysUntilOneOfThatRevisionOrALaterOnePasses() throws Exception {
    new DrillProofs(repository.log(LINEAGE))
        .recordFailure(18, "the hash differs", CLOCK, repository.warnings());

    new DrillProofs(repository.log(LINEAGE)).recordPass(proof(9, 600, 0.3), cluster.now());
    assertThat(findings()).containsExactly(BackupVerdict.Kind.DRILL_FAILED);

    new DrillProofs(repository.log(LINEAGE)).recordPass(proof(18, 600, 0.3), cluster.now());
    assertThat(findings()).isEmpty();
    assertThat(BackupVerdict.read(repository, LINEAGE).proved().orElseThrow().stateAt())
        .contains(cluster.now());
  }

  @Test
  void aVerdictThatNobodyHasRenewedIsStale() throws Exception {
    assertThat(BackupVerdict.read(repository, LINEAGE).isStale(CLOCK.instant())).isTrue();

    BackupVerdict unused =
        new BackupAudit(repository, LINEAGE, CLOCK).runAndRecord("source", false);

    assertThat(BackupVerdict.read(repository, LINEAGE).isStale(CLOCK.instant())).isFalse();
    assertThat(BackupVerdict.read(repository, LINEAGE).isStale(CLOCK.instant().plusSeconds(300)))
        .isTrue();
  }

  @Test
  void theEstimateOfARestoreSeparatesFixedCostsFromTheRate() {
    assertThat(proof(2, 600, 0.07).secondsFor(7 << 20).orElseThrow()).isBetween(0.1, 1.0);
    assertThat(proof(2, 10L << 30, 100).secondsFor(20L << 30).orElseThrow())
        .isBetween(195.0, 205.0);
  }

  private static DrillProof proof(long revision, long bytes, double seconds) {
    return new DrillProof(revision, -1, 0, CLOCK.instant(), "host", false, bytes, seconds);
  }
}
