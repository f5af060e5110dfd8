package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RandomHistory;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamOrder;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * One revision may delete any number of keys: it is stored while it comes, and counts at its end.
 */
final class LargeRevisionTest {
  private static final int KEYS = 60_000;

  private final ObjectStore store = new MemoryObjectStore();

  private int objects() throws IOException {
    return Iterators.size(store.list("", ""));
  }

  private static List<StreamItem> deletions(long revision) {
    return IntStream.range(0, KEYS)
        .<StreamItem>mapToObj(
            i ->
                RevisionRecord.delete(
                    new Revision(revision, i), ByteString.copyFromUtf8("event/" + (1_000_000 + i))))
        .toList();
  }

  @Test
  void itCountsOnceItIsCompleteAndIsReadAsItCame() throws Exception {
    List<StreamItem> deleted = deletions(61);
    try (RepositoryWriter writer = Histories.writer(store)) {
      Histories.feed(writer, Histories.some(5), 7);
      for (StreamItem item : deleted) {
        writer.accept(item);
      }
      assertThat(writer.commit()).isEqualTo(60);
      writer.accept(new Complete(61, Instant.parse("2026-01-02T00:00:00Z")));
      assertThat(writer.commit()).isEqualTo(61);
    }
    assertThat(Histories.read(Histories.source(store).openAfter(60), StreamOrder.after(60)))
        .containsAll(deleted.subList(0, 10))
        .filteredOn(RevisionRecord.class::isInstance)
        .hasSize(KEYS)
        .startsWith(deleted.get(0))
        .endsWith(deleted.get(KEYS - 1));
  }

  @Test
  void nothingIsLeftOfOneThatNeverCameToItsEnd() throws Exception {
    try (RepositoryWriter writer = Histories.writer(store)) {
      Histories.feed(writer, Histories.some(5), 7);
      int before = objects();
      for (StreamItem item : deletions(61)) {
        writer.accept(item);
      }
      assertThat(objects()).isGreaterThan(before);
      for (StreamItem item : new RandomHistory(6).stream(70, 70)) {
        writer.accept(item);
      }
      assertThat(writer.commit()).isEqualTo(70);
      assertThat(objects()).isLessThan(before + 20);
    }
  }
}
