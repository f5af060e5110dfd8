package io.lodestone.repository.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.repository.Harm;
import io.lodestone.repository.Histories;
import io.lodestone.repository.SimulatedCluster;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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

    assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).isIntact())
        .isTrue();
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
