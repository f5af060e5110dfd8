package io.lodestone.repository.write;

import static io.lodestone.repository.Histories.LINEAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.lodestone.api.LeaseId;
import io.lodestone.repository.FaultyStore;
import io.lodestone.repository.FencedException;
import io.lodestone.repository.Histories;
import io.lodestone.repository.chain.BaseSet;
import io.lodestone.repository.chain.LiveLeases;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.SnapshotComparison;
import io.lodestone.repository.objects.FileObjectStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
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
import io.lodestone.repository.verify.SnapshotComparator;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.revisions.RandomHistory;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.UserState;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.revisions.digest.KeyspaceDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BaseDraftTest {
  private static final long SEED = 7;
  private static final List<StreamItem> HISTORY = new RandomHistory(SEED).stream(10, 120);
  private static final double NO_LIMIT = Double.POSITIVE_INFINITY;
  private static final RetentionPolicy ONLY_NEWEST = new RetentionPolicy(Duration.ZERO, List.of());

  @TempDir Path folder;
  private ObjectStore store = new MemoryObjectStore();

  private static int indexAfter(long revision) {
    return Iterables.indexOf(
            HISTORY, item -> item instanceof Complete mark && mark.revision() == revision)
        + 1;
  }

  private static void log(RepositoryWriter writer, long after, long last) throws Exception {
    Histories.feed(writer, HISTORY.subList(indexAfter(after), indexAfter(last)), 3);
  }

  private static RevisionStream snapshot(long revision, LeaseState... unseen) {
    List<StreamItem> items = new RandomHistory(SEED).stream(revision, revision);
    items.addAll(2, List.of(unseen));
    Iterator<StreamItem> rest = items.iterator();
    return new RevisionStream() {
      @Override
      public Optional<StreamItem> poll(Duration maxWait) {
        return Optional.of(rest.next());
      }

      @Override
      public void close() {}
    };
  }

  /**
   * Continues a log that ends at {@code end} by ten revisions, during which a snapshot is uploaded.
   */
  private static void base(RepositoryWriter writer, long end, LeaseState... unseen)
      throws Exception {
    try (BaseDraft draft = writer.beginDraft(NO_LIMIT)) {
      log(writer, end, end + 6);
      draft.fill(snapshot(end + 2, unseen));
      log(writer, end + 6, end + 10);
      writer.publish(draft);
      writer.commit();
    }
  }

  private List<String> draftObjects() throws IOException {
    return Streams.stream(store.list("", ""))
        .map(StoredObject::name)
        .filter(name -> BaseSet.of(name).isPresent())
        .toList();
  }

  private List<StreamItem> assertRestores(long revision) throws Exception {
    RandomHistory expected = new RandomHistory(SEED);
    expected.stream(revision, revision);
    List<StreamItem> items =
        Histories.read(
            Histories.source(store).withoutDetours().at(revision).openAtBase(Reason.INITIAL),
            StreamOrder.atBase());
    RowScan rows =
        visitor -> {
          for (RevisionRecord row : Iterables.filter(items, RevisionRecord.class)) {
            if (!visitor.row(row)) {
              return;
            }
          }
        };
    assertThat(KeyspaceDigest.of(rows, expected.compacted(), revision))
        .isEqualTo(KeyspaceDigest.of(expected.rows(), expected.compacted(), revision));
    LiveLeases leases = new LiveLeases();
    items.forEach(leases::take);
    assertThat(leases.live()).isEqualTo(expected.leases());
    assertThat(items).filteredOn(UserState.class::isInstance).hasSize(1);
    assertThat(
            RepositoryVerifier.verify(Repository.open(store), VerifyReport.Progress.NONE)
                .problems())
        .isEmpty();
    return items;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restoresFromRolledForwardBaseAlone(boolean inParts) throws Exception {
    Repository repository = Repository.openOrCreate(store);
    try (RepositoryWriter writer =
        Writers.open(
            repository,
            Histories.CLUSTER,
            Histories.HOLDER,
            TakeoverTimeout.FORCED,
            inParts ? Histories.SMALL_PARTS : WriterSettings.DEFAULT)) {
      log(writer, 0, 20);
      for (long end = 20; end < 110; end += 10) {
        base(writer, end);
        assertThat(
                new SnapshotComparator(repository.log(LINEAGE), folder, Clock.systemUTC())
                    .compareNewest()
                    .orElseThrow())
            .extracting(SnapshotComparison::revision, SnapshotComparison::difference)
            .containsExactly(end + 2, Optional.empty());
        Expiry.run(
            repository, new ExpiryPlanner(repository.log(LINEAGE)).plan(ONLY_NEWEST, Instant.MAX));
        assertThat(assertRestores(end + 10)).filteredOn(Complete.class::isInstance).hasSize(1);
        assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).orphans())
            .isZero();
      }
    }
    assertThat(draftObjects().isEmpty()).isEqualTo(!inParts);
  }

  @Test
  void expiresOnlyPartsOfExpiredBases() throws Exception {
    try (RepositoryWriter writer = Histories.writer(store)) {
      log(writer, 0, 20);
      for (long end = 20; end < 70; end += 10) {
        base(writer, end);
      }
    }
    Repository repository = Repository.open(store);
    new Marks(repository.log(LINEAGE)).add(41, Clock.systemUTC());
    new Marks(repository.log(LINEAGE)).add(61, Clock.systemUTC());
    Expiry.run(
        repository, new ExpiryPlanner(repository.log(LINEAGE)).plan(ONLY_NEWEST, Instant.MAX));

    assertThat(draftObjects().stream().map(BaseSet::of).distinct()).hasSize(3);
    for (long revision : List.of(41, 61, 70)) {
      assertRestores(revision);
    }

    new Marks(repository.log(LINEAGE)).remove(41);
    Expiry.run(
        repository, new ExpiryPlanner(repository.log(LINEAGE)).plan(ONLY_NEWEST, Instant.MAX));
    assertThat(draftObjects().stream().map(BaseSet::of).distinct()).hasSize(2);
    assertRestores(61);
  }

  @Test
  void keepsDraftThroughCompactionAndExpiry() throws Exception {
    try (RepositoryWriter writer = Histories.writer(store)) {
      Repository repository = Repository.open(store);
      log(writer, 0, 20);
      base(writer, 20);
      log(writer, 30, 40);
      try (BaseDraft draft = writer.beginDraft(NO_LIMIT)) {
        log(writer, 40, 50);
        assertThat(draft.synthesize(folder)).isTrue();
        log(writer, 50, 110);
        assertThat(
                LogCompactor.compact(
                        repository,
                        LINEAGE,
                        new CompactionLevels(List.of(Duration.ofMillis(200)), 1 << 20),
                        Histories.SMALL_PARTS)
                    .merged())
            .isPositive();
        Expiry.run(
            repository, new ExpiryPlanner(repository.log(LINEAGE)).plan(ONLY_NEWEST, Instant.MAX));
        writer.publish(draft);
        writer.commit();
      }
      assertThat(
              new SnapshotComparator(repository.log(LINEAGE), folder, Clock.systemUTC())
                  .compareNewest())
          .as("a synthesized base is no witness")
          .isEmpty();
    }
    assertThat(assertRestores(110)).filteredOn(Complete.class::isInstance).hasSize(1);
  }

  @Test
  void survivesCrashBeforeEveryWrite() throws Exception {
    Histories.write(store, HISTORY.subList(0, indexAfter(20)), 5);
    ObjectStore before = store;
    boolean died = true;
    for (int change = 1; died; change++) {
      store = Histories.copyOf(before);
      try (RepositoryWriter writer = Histories.writer(new FaultyStore(store).dieBefore(change))) {
        base(writer, 20);
        died = false;
      } catch (FaultyStore.Died e) {
        // The next writer has to cope with what is left.
      }
      long end = Histories.source(store).revision();
      assertRestores(end);
      try (RepositoryWriter next = Histories.writer(store)) {
        base(next, end);
      }
      assertRestores(end + 10);
      assertThat(draftObjects().stream().map(BaseSet::of).distinct())
          .hasSize(
              RepositoryDescriber.describe(Repository.open(store), LINEAGE).bases().size() - 1);
    }
  }

  @Test
  void fencedWriterNeitherPublishesNorDeletesSuccessorsBase() throws Exception {
    try (RepositoryWriter fenced = Histories.writer(store)) {
      log(fenced, 0, 20);
      try (BaseDraft late = fenced.beginDraft(NO_LIMIT)) {
        log(fenced, 20, 25);
        try (RepositoryWriter successor = Histories.writer(store)) {
          base(successor, 25);
        }
        late.fill(snapshot(22));
        fenced.publish(late);
        assertThatThrownBy(fenced::commit).isInstanceOf(FencedException.class);
      }
    }
    assertRestores(35);
  }

  @Test
  void waitsForLogAndRefusesStaleSnapshot() throws Exception {
    try (RepositoryWriter writer = Histories.writer(store)) {
      log(writer, 0, 20);
      try (BaseDraft stale = writer.beginDraft(NO_LIMIT)) {
        assertThatThrownBy(() -> stale.fill(snapshot(19))).hasMessageContaining("had reached 20");
      }
      assertThat(draftObjects()).isEmpty();
      try (BaseDraft ahead = writer.beginDraft(NO_LIMIT)) {
        ahead.fill(snapshot(25));
        log(writer, 20, 25);
        assertThat(writer.canPublish(ahead)).isFalse();
        log(writer, 25, 26);
        assertThat(writer.canPublish(ahead)).isTrue();
        Histories.feed(writer, new RandomHistory(SEED).stream(30, 30), 1);
        assertThat(writer.canPublish(ahead)).isFalse();
      }
    }
  }

  @Test
  void keepsLeaseThatOnlySnapshotHasUntilNextSnapshot() throws Exception {
    LeaseState unseen = new LeaseState(new LeaseId(99), 60, 60);
    try (RepositoryWriter writer = Histories.writer(store)) {
      log(writer, 0, 20);
      base(writer, 20, unseen);
      assertThat(Histories.read(store)).contains(unseen);
      base(writer, 30);
    }
    assertRestores(40);
  }

  @Test
  void reportsMissingPartAndReadsItFromCopy() throws Exception {
    try (RepositoryWriter writer = Histories.writer(store)) {
      log(writer, 0, 20);
      base(writer, 20);
      base(writer, 30);
      log(writer, 40, 45);
    }
    Repository repository = Repository.open(store);
    ObjectStore copy = new FileObjectStore(folder);
    LineageCopier.copy(
        repository,
        Repository.openOrCreate(copy),
        LINEAGE,
        new RepositoryCopySettings(Histories.HOLDER, 1, Histories.SMALL_PARTS, bytes -> {}));
    List<StreamItem> intact = Histories.read(store);
    List<String> parts = draftObjects().stream().filter(name -> name.endsWith("/000002")).toList();

    store.delete(parts.get(0));
    assertThat(
            new BackupAudit(repository, LINEAGE, Clock.systemUTC())
                .run()
                .problem()
                .orElseThrow()
                .kind())
        .isEqualTo(BackupVerdict.Kind.HISTORY_DAMAGED);
    store.delete(parts.get(1));
    assertThat(
            new BackupAudit(repository, LINEAGE, Clock.systemUTC())
                .run()
                .problem()
                .orElseThrow()
                .kind())
        .isEqualTo(BackupVerdict.Kind.NEWEST_DAMAGED);
    assertThat(Histories.read(store))
        .as("by way of the first base")
        .endsWith(Iterables.getLast(intact));
    repository.addSecondRepository(copy);
    assertThat(
            Histories.read(
                new RepositorySource(repository, LINEAGE).openAtBase(Reason.INITIAL),
                StreamOrder.atBase()))
        .isEqualTo(intact);
  }
}
