package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.FrameWriter;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrder;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A writer uses the memory of its frames again, which must never change a stored part. */
final class FrameReuseTest {
  private static final int VALUE_BYTES = 150_000;
  private static final WriterSettings SETTINGS =
      new WriterSettings(
          500_000, CompressedFrames.TARGET_BYTES / 4, 1, 4, Duration.ofHours(1), Clock.systemUTC());

  private final Random random = new Random(7);
  private final List<StreamItem> items = Histories.some(91).stream().map(this::enlarged).toList();

  static List<ContentCipher> ciphers() {
    return List.of(ContentCipher.NONE, Keyset.generate());
  }

  /** A store in memory keeps the very bytes that it is given. */
  @ParameterizedTest
  @MethodSource("ciphers")
  void laterPartsLeaveEarlierOnesIntact(ContentCipher cipher) throws Exception {
    ObjectStore store = new MemoryObjectStore();
    Repository repository = Repository.openOrCreate(store, cipher);
    try (RepositoryWriter writer =
        Writers.open(
            repository,
            Histories.CLUSTER,
            Histories.HOLDER,
            TakeoverTimeout.WHEN_SILENT,
            SETTINGS)) {
      Histories.feed(writer, items, 20);
    }

    List<StreamItem> read =
        Histories.read(
            new RepositorySource(repository, Histories.LINEAGE).openAtBase(Reason.INITIAL),
            StreamOrder.atBase());

    assertThat(read).isEqualTo(items);
  }

  @Test
  void overwritesFramesOnlyAfterTheyAreGivenBack() {
    RevisionRecord put =
        items.stream()
            .filter(RevisionRecord.class::isInstance)
            .map(RevisionRecord.class::cast)
            .filter(record -> !record.tombstone())
            .findFirst()
            .orElseThrow();
    try (FrameWriter writer = new FrameWriter(CompressedFrames.TARGET_BYTES, 1)) {
      writer.add(put);
      FrameWriter.Loan first = writer.lend();
      byte[] original = first.frames().bytes().toByteArray();

      writer.add(enlarged(put));
      CompressedFrames unused = writer.take();
      assertThat(first.frames().bytes().toByteArray()).isEqualTo(original);

      first.giveBack().run();
      writer.add(enlarged(put));
      unused = writer.take();
      assertThat(first.frames().bytes().toByteArray()).isNotEqualTo(original);
    }
  }

  private StreamItem enlarged(StreamItem item) {
    if (!(item instanceof RevisionRecord record) || record.tombstone()) {
      return item;
    }
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return RevisionRecord.put(
        record.revision(),
        record.keyValue().toBuilder().setValue(ByteString.copyFrom(value)).build());
  }
}
