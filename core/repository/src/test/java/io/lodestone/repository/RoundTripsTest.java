package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.objects.FolderListing;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ReadCachingStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Counts the requests that readers of a distant bucket send one after another. */
@Tag("slow")
@Tag("ci")
final class RoundTripsTest {
  private static final int ENTRIES = 600;
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir Path folder;
  private final ObjectStore near = new MemoryObjectStore();

  /** A request belongs to the round after the latest one that was answered before it was sent. */
  private static final class Distant extends ForwardingStore {
    final AtomicInteger rounds = new AtomicInteger();
    final AtomicInteger requests = new AtomicInteger();

    Distant(ObjectStore store) {
      super(store);
    }

    private void travel() {
      requests.incrementAndGet();
      int round = rounds.get() + 1;
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(30));
      rounds.accumulateAndGet(round, Math::max);
    }

    @Override
    public String location() {
      return "s3://distant";
    }

    @Override
    public InputStream read(String name, long offset, long length) throws IOException {
      travel();
      return super.read(name, offset, length);
    }

    @Override
    public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
      travel();
      return super.list(prefix, startAfter);
    }

    @Override
    public FolderListing listFolder(String folder) throws IOException {
      travel();
      return super.listFolder(folder);
    }

    @Override
    public OptionalLong size(String name) throws IOException {
      travel();
      return super.size(name);
    }

    @Override
    public void delete(String name) throws IOException {
      travel();
      super.delete(name);
    }
  }

  private static RevisionRecord put(long revision) {
    return RevisionRecord.put(
        new Revision(revision, 0),
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("key-" + revision))
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1)
            .build());
  }

  private void write(int entries, Duration apart, int entriesPerBase) throws Exception {
    try (RepositoryWriter writer = Histories.writer(near)) {
      for (int i = 0; i < entries; i++) {
        Instant at = START.plus(apart.multipliedBy(i));
        if (i % entriesPerBase == 0) {
          writer.accept(
              new BaseStart(
                  new StreamOrigin(Histories.CLUSTER, 1, "3.5.30"), at, Reason.REQUESTED));
          writer.accept(new Compaction(i + 1, i + 1));
        }
        Histories.feed(writer, List.of(put(i + 2), new Complete(i + 2, at)), 1);
      }
    }
  }

  private Distant measure(String name, int mostRounds, ThrowingConsumer<Distant> reader) {
    Distant store = new Distant(near);
    reader.accept(store);
    LoggerFactory.getLogger(RoundTripsTest.class)
        .info("{}: {} requests in {} round trips", name, store.requests, store.rounds);
    assertThat(store.rounds.get()).as(name).isLessThanOrEqualTo(mostRounds);
    return store;
  }

  private static BackupContents contents(ObjectStore store, Path spool) throws IOException {
    return new BackupContents(Repository.open(store), Histories.LINEAGE, spool);
  }

  @Test
  void readsManyEntriesInEachRoundTrip() throws Exception {
    write(ENTRIES, Duration.ofSeconds(1), ENTRIES);
    List<StreamItem> items = Histories.read(near);
    int most = ENTRIES / 5;
    assertThat(
            measure(
                    "get",
                    most,
                    store ->
                        assertThat(contents(store, folder).newest().get(put(2).key()))
                            .contains(put(2)))
                .requests)
        .hasValueLessThan(ENTRIES + 20);
    assertThat(
            measure(
                    "get of a new key",
                    most,
                    store ->
                        assertThat(contents(store, folder).newest().has(put(ENTRIES).key()))
                            .isTrue())
                .requests)
        .hasValueLessThan(20);
    measure(
        "describe",
        30,
        store -> {
          Repository report = Repository.open(store).forReport();
          Lineage lineage = new LineageResolver(report, Clock.systemUTC()).current();
          BackupVerdict verdict = new BackupAudit(report, lineage, Clock.systemUTC()).run();
          assertThat(new Marks(report.log(lineage)).list()).isEmpty();
          assertThat(new SourceHashes(report.log(lineage)).newestComparable()).isEmpty();
          assertThat(RepositoryDescriber.describe(report, lineage))
              .isEqualTo(RepositoryDescriber.describe(Repository.open(near), lineage));
          assertThat(RepositoryDescriber.restorable(report, verdict)).hasSize(1);
        });
    measure(
        "find a time",
        20,
        store ->
            assertThat(
                    new RepositorySource(Repository.open(store).forReport(), Histories.LINEAGE)
                        .at(START.plusSeconds(200))
                        .revision())
                .isEqualTo(202));
    measure("history", most, store -> contents(store, folder).history(put(2).key(), version -> {}));
    measure("restore", most, store -> assertThat(Histories.read(store)).isEqualTo(items));
    measure(
        "verify",
        most,
        store ->
            assertThat(
                    RepositoryVerifier.verify(Repository.open(store), VerifyReport.Progress.NONE)
                        .problems())
                .isEmpty());
    measure(
        "compact",
        most,
        store ->
            LogCompactor.compact(
                Repository.open(store),
                Histories.LINEAGE,
                new CompactionLevels(List.of(Duration.ofMinutes(2)), 1 << 20),
                WriterSettings.DEFAULT));
    assertThat(Histories.read(new Distant(near))).isEqualTo(items);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void resumesWithoutReadingRowsOfBase(int leaseCount) throws Exception {
    List<LeaseState> leases =
        LongStream.rangeClosed(1, leaseCount)
            .mapToObj(id -> new LeaseState(new LeaseId(id), 60, 0))
            .toList();
    try (RepositoryWriter writer = Histories.writer(near)) {
      for (int revision = 2; revision <= ENTRIES; revision++) {
        writer.acceptAhead(put(revision));
      }
      writer.accept(
          new BaseStart(new StreamOrigin(Histories.CLUSTER, 1, "3.5.30"), START, Reason.INITIAL));
      writer.accept(Compaction.NEVER);
      Histories.feed(writer, List.copyOf(leases), 1);
      writer.accept(new StreamItem.MemberState(Member.newBuilder().setID(1).build()));
      Histories.feed(writer, List.of(put(ENTRIES + 1), new Complete(ENTRIES + 1, START)), 1);
    }
    Set<String> parts = ConcurrentHashMap.newKeySet();
    ObjectStore recording =
        new ForwardingStore(near) {
          @Override
          public InputStream read(String name, long offset, long length) throws IOException {
            if (name.contains("/parts/")) {
              parts.add(name);
            }
            return super.read(name, offset, length);
          }
        };

    try (RepositoryWriter writer = Histories.writer(recording)) {
      assertThat(writer.resumeFrom().end().orElseThrow().leases().values())
          .containsExactlyInAnyOrderElementsOf(leases);
    }
    assertThat(parts).singleElement().asString().endsWith("/000001");
  }

  @Test
  void continuesThroughMergeAndReportsDamage() throws Exception {
    write(200, Duration.ofSeconds(1), 200);
    List<StreamItem> items = Histories.read(near);
    try (RevisionStream stream =
        new RepositorySource(Repository.open(new Distant(near)).forReport(), Histories.LINEAGE)
            .withoutDetours()
            .openAtBase(Reason.INITIAL)) {
      for (int i = 0; i < items.size(); i++) {
        if (i == 30) {
          LogCompactor.compact(
              Repository.open(near),
              Histories.LINEAGE,
              CompactionLevels.DEFAULT,
              WriterSettings.DEFAULT);
        }
        assertThat(stream.next()).isEqualTo(items.get(i));
      }
    }
    String lost = new LineageObjectNames(Histories.LINEAGE.toString()).entry(190);
    near.delete(lost);
    assertThatThrownBy(() -> Histories.read(new Distant(near))).hasMessageContaining(lost);
    assertThat(
            Histories.read(
                Histories.source(new Distant(near)).at(180).openAtBase(Reason.INITIAL),
                StreamOrder.atBase()))
        .contains(put(180));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 365})
  void opensThinnedHistoryInFewRoundTrips(int days) throws Exception {
    write(days * 5, Duration.ofDays(1).dividedBy(5), 5);
    Repository repository = Repository.open(near);
    RetentionPolicy keep =
        RetentionPolicy.parse(
            "any point for 48 h, hourly for 7 d, daily for 30 d, weekly for a year");
    Expiry.run(
        repository,
        new ExpiryPlanner(repository.log(Histories.LINEAGE))
            .plan(keep, START.plus(Duration.ofDays(days))));

    measure("newest point of " + days + " days", 10, store -> Histories.source(store).revision());
    measure(
        "all points of " + days + " days",
        60,
        store ->
            assertThat(RepositoryDescriber.restorable(Repository.open(store), Histories.LINEAGE))
                .isEqualTo(RepositoryDescriber.restorable(repository, Histories.LINEAGE)));
  }

  @Test
  void auditsBucketWithThreeListingsAndFindsOnlyRealDamage() throws Exception {
    write(200, Duration.ofSeconds(1), 200);
    AtomicInteger listings = new AtomicInteger();
    ObjectStore bucket =
        new ForwardingStore(new Distant(near)) {
          @Override
          public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
            listings.incrementAndGet();
            return super.list(prefix, startAfter);
          }

          @Override
          public FolderListing listFolder(String folder) throws IOException {
            listings.incrementAndGet();
            return super.listFolder(folder);
          }
        };
    Repository stale = Repository.open(bucket).forReport();
    assertThat(RepositoryDescriber.restorable(stale, Histories.LINEAGE)).hasSize(1);
    LogCompactor.compact(
        Repository.open(near), Histories.LINEAGE, CompactionLevels.DEFAULT, WriterSettings.DEFAULT);
    assertThat(new BackupAudit(stale, Histories.LINEAGE, Clock.systemUTC()).run().damage())
        .isEmpty();

    BackupAudit audit =
        new BackupAudit(Repository.open(bucket), Histories.LINEAGE, Clock.systemUTC());
    listings.set(0);
    assertThat(audit.run().damage()).isEmpty();
    assertThat(listings).hasValueLessThanOrEqualTo(4); // The first round also lists the lineages.
    listings.set(0);
    assertThat(audit.run().damage()).isEmpty();
    assertThat(listings).hasValueLessThanOrEqualTo(3);

    String lost = new LineageObjectNames(Histories.LINEAGE.toString()).entry(190);
    near.delete(lost);
    assertThat(audit.run().damage()).extracting(Damage::object).containsExactly(lost);
  }

  @Test
  void continuesRememberedListingBeyondItsFirstPage() throws Exception {
    write(1_100, Duration.ofSeconds(1), 1_100);
    LineageObjectNames names = new LineageObjectNames(Histories.LINEAGE.toString());
    ObjectStore cached = ReadCachingStore.forReport(new Distant(near));

    for (long seq : List.of(0L, 500L, 999L, 1_000L, 1_050L, 2_000L)) {
      assertThat(ImmutableList.copyOf(cached.list(names.entries(), names.entry(seq))))
          .isEqualTo(ImmutableList.copyOf(near.list(names.entries(), names.entry(seq))));
    }
  }
}
