package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RandomHistory;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaseTableTest {
  private static final long DAY = 86_400;

  @TempDir Path folder;
  private final ObjectStore store = new MemoryObjectStore();
  private final RandomHistory history = new RandomHistory(3);
  private final List<StreamItem> base = history.stream(10, 10);
  private final Map<LeaseId, LeaseState> live = new HashMap<>(history.leases());
  private Complete mark = Iterables.getLast(Iterables.filter(base, Complete.class));

  private RepositoryWriter writerAfterBase() throws Exception {
    RepositoryWriter writer =
        Writers.open(
            Repository.openOrCreate(store),
            Histories.CLUSTER,
            Histories.HOLDER,
            TakeoverTimeout.WHEN_SILENT,
            WriterSettings.DEFAULT);
    Histories.feed(writer, base, 1);
    return writer;
  }

  private void grant(RepositoryWriter writer, long id, long remaining) throws Exception {
    LeaseState lease = new LeaseState(new LeaseId(id), DAY, remaining);
    live.put(lease.id(), lease);
    writer.accept(lease);
  }

  private void commitAfter(RepositoryWriter writer, long seconds) throws Exception {
    mark = new Complete(mark.revision(), mark.at().plusSeconds(seconds));
    writer.accept(mark);
    writer.commit();
  }

  private Map<LeaseId, LeaseState> leasesAtEnd() throws IOException {
    ResumePosition position =
        ResumePosition.last(Repository.open(store).log(Histories.LINEAGE)).orElseThrow();
    return position.end().orElseThrow().leases();
  }

  @Test
  void keepsEntriesSmallWithManyChangingLeases() throws Exception {
    long first = 0x694d_7a00_0000_0000L;
    int leases = 200_000;
    int entries = 1_000;
    try (RepositoryWriter writer = writerAfterBase()) {
      for (int i = 0; i < leases; i++) {
        grant(writer, first + i, 0);
      }
      for (int i = 0; i < entries; i++) {
        live.remove(new LeaseId(first + i));
        writer.accept(new LeaseGone(new LeaseId(first + i)));
        commitAfter(writer, 1);
      }
    }

    List<Long> sizes =
        Streams.stream(store.list("", ""))
            .filter(object -> object.name().contains("/log/"))
            .map(StoredObject::sizeBytes)
            .toList();
    assertThat(Iterables.getLast(sizes)).isLessThan(3_000);
    assertThat(sizes.stream().mapToLong(size -> size).sum() / entries).isLessThan(4_000);
    assertThat(leasesAtEnd().equals(live)).isTrue();

    CompactionLevels levels = new CompactionLevels(List.of(Duration.ofSeconds(30)), 1L << 30);
    LogCompactor.compact(Repository.open(store), Histories.LINEAGE, levels, WriterSettings.DEFAULT);
    assertThat(leasesAtEnd().equals(live)).isTrue();
  }

  @Test
  void countsRemainingTtlDownForNewBase() throws Exception {
    try (RepositoryWriter writer = writerAfterBase()) {
      grant(writer, 77_777, 5_000);
      commitAfter(writer, 1);
      for (int i = 0; i < 100; i++) {
        commitAfter(writer, 10);
      }
      writer.accept(
          RevisionRecord.put(
              new Revision(11, 0),
              KeyValue.newBuilder()
                  .setKey(ByteString.copyFromUtf8("new"))
                  .setCreateRevision(11)
                  .setModRevision(11)
                  .setVersion(1)
                  .build()));
      writer.accept(new Complete(11, mark.at()));

      assertThat(writer.synthesizeBase(folder)).isTrue();
    }

    assertThat(leasesAtEnd().get(new LeaseId(77_777)).remainingTtlSeconds()).isEqualTo(4_000);
  }
}
