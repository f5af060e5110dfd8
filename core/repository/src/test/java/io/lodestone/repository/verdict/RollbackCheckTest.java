package io.lodestone.repository.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.Histories;
import io.lodestone.repository.SimulatedCluster;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.LineageDrop;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class RollbackCheckTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Clock CLOCK = Clock.fixed(START.plus(Duration.ofDays(30)), ZoneOffset.UTC);
  private static final Keyset KEYS = Keyset.generate();
  private static final Lineage FIRST = new Lineage(1, 1);

  private final SimulatedCluster cluster = new SimulatedCluster(1, 1, START);
  private final ObjectStore store = new MemoryObjectStore();

  /** The repository at revision 11. */
  private final ObjectStore older;

  private final List<StreamItem> lost;

  /** At revision 21. */
  private final SeenEntry seen;

  RollbackCheckTest() throws Exception {
    backUp(store, cluster, List.of(cluster.base(Reason.INITIAL, -1), cluster.write(10)));
    older = Histories.copyOf(store);
    lost = cluster.write(10);
    backUp(store, cluster, List.of(lost.subList(0, 10), lost.subList(10, 20)));
    seen = seenNow(FIRST, cluster);
  }

  private static SeenEntry seenNow(Lineage lineage, SimulatedCluster of) {
    return new SeenEntry("memory", "prod", lineage, of.revision(), of.now(), true);
  }

  private static void backUp(ObjectStore into, SimulatedCluster of, List<List<StreamItem>> commits)
      throws Exception {
    Repository repository = Repository.openOrCreate(into, KEYS);
    try (RepositoryWriter writer =
        Writers.open(
            repository,
            of.id(),
            Histories.HOLDER,
            TakeoverTimeout.WHEN_SILENT,
            Histories.SMALL_PARTS)) {
      for (List<StreamItem> items : commits) {
        Histories.feed(writer, items, Integer.MAX_VALUE);
      }
      boolean unused = OriginFinder.record(repository, writer.lineage(), "host");
    }
  }

  private static RollbackCheck check(ObjectStore of) throws IOException {
    return new RollbackCheck(Repository.openOrCreate(of, KEYS), CLOCK);
  }

  @Test
  void findsOlderStateUntilLogHasCaughtUp() throws Exception {
    assertThat(check(store).find(seen)).isEmpty();
    assertThat(check(older).find(seen).orElseThrow().text()).contains("revision 21");

    backUp(older, cluster, List.of(lost.subList(0, 18)));
    assertThat(check(older).find(seen)).isPresent();

    backUp(older, cluster, List.of(lost.subList(18, 20)));
    assertThat(check(older).find(seen)).isEmpty();
  }

  @Test
  void findsLossOfBaseWithSameRevision() throws Exception {
    ObjectStore before = Histories.copyOf(store);
    backUp(store, cluster, List.of(cluster.base(Reason.REQUESTED, -1)));

    assertThat(check(store).find(seenNow(FIRST, cluster))).isEmpty();
    assertThat(check(before).find(seenNow(FIRST, cluster))).isPresent();
  }

  @Test
  void findsPointThatWasReadFromOlderState() throws Exception {
    assertThat(check(store).findAt(seen, FIRST, 21)).isEmpty();
    assertThat(check(store).findAt(seen, FIRST, 11)).isPresent();
  }

  @Test
  void doesNotCountEntriesWrittenWithoutKeyset() throws Exception {
    ObjectStore plain = new MemoryObjectStore();
    Lineage unused =
        cluster.backUp(plain, List.of(cluster.base(Reason.INITIAL, -1), cluster.write(10)));

    assertThat(new RollbackCheck(Repository.open(plain, ContentCipher.NONE), CLOCK).find(seen))
        .isEmpty();
    assertThat(check(plain).find(seen)).isPresent();
  }

  @Test
  void acceptsPlainEntryThatWasSeenBeforeKeyset() throws Exception {
    ObjectStore plain = new MemoryObjectStore();
    Lineage lineage = cluster.backUp(plain, List.of(cluster.base(Reason.INITIAL, -1)));

    assertThat(
            check(plain)
                .find(
                    new SeenEntry(
                        "memory", "prod", lineage, cluster.revision(), cluster.now(), false)))
        .isEmpty();
  }

  @Test
  void acceptsClaimsMergesAndExpiry() throws Exception {
    Repository repository = Repository.open(store, KEYS);
    backUp(store, cluster, List.of());
    assertThat(check(store).find(seen)).isEmpty();

    cluster.moveClock(Duration.ofDays(1));
    backUp(store, cluster, List.of(cluster.idle(), cluster.idle()));
    LogCompactor.compact(
        repository,
        FIRST,
        new CompactionLevels(List.of(Duration.ofHours(1)), 1L << 30),
        Histories.SMALL_PARTS);
    assertThat(repository.log(FIRST).allSpans()).isNotEmpty();
    assertThat(check(store).find(seen)).isEmpty();

    backUp(store, cluster, List.of(cluster.base(Reason.REQUESTED, -1)));
    Expiry.run(repository, FIRST, RetentionPolicy.parse("any point for 1h"), CLOCK);
    assertThat(repository.log(FIRST).allSpans()).anyMatch(span -> span.level() == 0);
    assertThat(check(store).find(seen)).isEmpty();
  }

  @Test
  void acceptsRecoveredClusterAlsoOnceOldLineageIsDropped() throws Exception {
    SimulatedCluster recovered = cluster.restored(7, 11);
    backUp(store, recovered, List.of(recovered.base(Reason.INITIAL, -1)));
    assertThat(check(store).find(seen)).isEmpty();

    long unused = LineageDrop.drop(Repository.open(store, KEYS).log(FIRST), CLOCK.instant());
    assertThat(check(store).find(seen)).isEmpty();
  }

  @Test
  void findsLossOfNewerLineage() throws Exception {
    SimulatedCluster recovered = cluster.restored(7, 21);

    assertThat(check(store).find(seenNow(new Lineage(7, 1), recovered))).isPresent();
    assertThat(check(store).find(seenNow(FIRST.nextTimeline(), recovered))).isPresent();
  }

  @Test
  void findsEmptiedRepositoryUntilItHasNewBase() throws Exception {
    ObjectStore emptied = new MemoryObjectStore();
    assertThat(check(emptied).find(seen)).isPresent();

    SimulatedCluster reinstalled = new SimulatedCluster(1, 2, cluster.now());
    backUp(emptied, reinstalled, List.of(reinstalled.base(Reason.INITIAL, -1)));
    assertThat(check(emptied).find(seen)).isEmpty();
  }
}
