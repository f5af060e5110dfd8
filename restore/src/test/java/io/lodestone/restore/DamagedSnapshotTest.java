package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores snapshot files whose rows are read long before their checksum is known. */
@NullMarked
final class DamagedSnapshotTest {
  private static final int UNUSED_BYTES = 16 << 20;
  private static final int TRAILER_BYTES = 32;
  private static final int LAST_REVISION = 4;
  private static final RevisionRecord DAMAGED = row(3);

  @TempDir Path folder;

  @Test
  void verifiesChecksumWhenRestoringEarlierRevision() throws Exception {
    Path snapshot = writeDamagedSnapshot(DAMAGED.value().size() - 1, 1);

    assertRefused(Restore.from(RestoreSource.snapshotFile(snapshot)).at(LAST_REVISION - 1));
  }

  @ParameterizedTest(name = "{0} bytes into the row's value")
  @ValueSource(ints = {-10, 0, 1}) // its revision, the tag of its key, and that key's length
  void namesFileAndChecksumIfRowIsDamaged(int offset) throws Exception {
    Path snapshot = writeDamagedSnapshot(offset, 0x47);

    assertRefused(Restore.from(RestoreSource.snapshotFile(snapshot)));
  }

  private void assertRefused(Restore restore) {
    Path target = folder.resolve("restored.db");
    assertThatThrownBy(() -> restore.into(RestoreTarget.snapshotFile(target)).run())
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContainingAll("damaged.db", "SHA-256");
    assertThat(target).doesNotExist();
  }

  /** Flips bits in one row, and adds unused pages, so that the checksum takes a while. */
  private Path writeDamagedSnapshot(int offset, int bits) throws Exception {
    Path file = folder.resolve("damaged.db");
    try (RevisionSink sink = new SnapshotFileSink(file, StoreImportOptions.EXACT)) {
      sink.accept(new BaseStart(StreamOrigin.UNKNOWN, Instant.EPOCH, Reason.INITIAL));
      sink.accept(Compaction.NEVER);
      for (int revision = 2; revision <= LAST_REVISION; revision++) {
        sink.accept(row(revision));
      }
      sink.accept(new Complete(LAST_REVISION, Instant.EPOCH));
      assertThat(sink.commit()).isEqualTo(LAST_REVISION);
    }
    byte[] bytes = Files.readAllBytes(file);
    bytes[Bytes.indexOf(bytes, DAMAGED.value().toByteArray()) + offset] ^= (byte) bits;
    try (RandomAccessFile damaged = new RandomAccessFile(file.toFile(), "rw")) {
      damaged.write(bytes);
      damaged.seek((long) bytes.length - TRAILER_BYTES + UNUSED_BYTES);
      damaged.write(bytes, bytes.length - TRAILER_BYTES, TRAILER_BYTES);
    }
    return file;
  }

  private static RevisionRecord row(long revision) {
    return RevisionRecord.put(
        new Revision(revision, 0),
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("key" + revision))
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1)
            .setValue(ByteString.copyFromUtf8("value"))
            .build());
  }
}
