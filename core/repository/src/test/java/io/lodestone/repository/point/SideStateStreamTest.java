package io.lodestone.repository.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.Histories;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SideStateStreamTest {
  private final ObjectStore store = new MemoryObjectStore();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 41})
  void deliversEverythingBeforeFirstRow(long seed) throws Exception {
    List<StreamItem> items = Histories.some(seed);
    Histories.write(store, items, 7);

    assertThat(read(Histories.source(store))).isEqualTo(beforeFirstRow(items));
  }

  @Test
  void endsAtFirstRowOfBaseWithoutAuthState() throws Exception {
    List<StreamItem> items =
        Histories.some(1).stream().filter(item -> !(item instanceof AuthState)).toList();
    Histories.write(store, items, 7);

    assertThat(read(Histories.source(store))).isEqualTo(beforeFirstRow(items));
  }

  @Test
  void readsNoPartThatHasOnlyRows() throws Exception {
    List<StreamItem> items = Histories.some(1);
    writeEachItemAsPart(items);
    EntryLog log = Repository.open(store).log(Histories.LINEAGE);
    List<PartReference> parts = RecoveryPointIndex.read(log).newest().orElseThrow().base().parts();
    int deleted = 0;
    for (PartReference part : parts) {
      if (log.read(part).header().content().records() > 0) {
        store.delete(log.names().part(part.set(), part.number()));
        deleted++;
      }
    }

    assertThat(deleted).isPositive();
    assertThat(read(Histories.source(store).withoutDetours())).isEqualTo(beforeFirstRow(items));
  }

  private void writeEachItemAsPart(List<StreamItem> items) throws Exception {
    WriterSettings tinyParts =
        new WriterSettings(1, 1, 1, 1, Duration.ofHours(1), Clock.systemUTC());
    try (RepositoryWriter writer =
        Writers.open(
            Repository.openOrCreate(store),
            Histories.CLUSTER,
            Histories.HOLDER,
            TakeoverTimeout.WHEN_SILENT,
            tinyParts)) {
      Histories.feed(writer, items, 7);
    }
  }

  private static List<StreamItem> beforeFirstRow(List<StreamItem> items) {
    return items.stream().takeWhile(item -> !(item instanceof RevisionRecord)).toList();
  }

  private static List<StreamItem> read(RepositorySource source)
      throws IOException, InterruptedException {
    List<StreamItem> items = new ArrayList<>();
    try (RevisionStream stream = source.openSideState()) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        items.add(item);
      }
      assertThat(stream.next()).isEqualTo(new End());
    }
    return items;
  }
}
