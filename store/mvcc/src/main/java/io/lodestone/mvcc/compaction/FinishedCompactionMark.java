package io.lodestone.mvcc.compaction;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Rows;
import io.lodestone.mvcc.rocks.WriteBatchBuilder;
import java.nio.ByteBuffer;

/**
 * Reads and writes the revision up to which compactions have deleted all superseded rows. If the
 * compact revision is higher when an engine opens the store, a compaction is unfinished, and is
 * continued. The mark is a row of {@code meta}.
 */
public final class FinishedCompactionMark {
  private static final ByteString KEY = ByteString.copyFromUtf8("finishedCompactRevision");

  private FinishedCompactionMark() {}

  /** The revision of the mark; -1 if no compaction was ever finished. */
  public static long read(Rows rows) {
    return rows.get(ColumnFamily.META, KEY).map(FinishedCompactionMark::decode).orElse(-1L);
  }

  private static long decode(ByteString row) {
    if (row.size() != Long.BYTES) {
      throw new CorruptDataException(
          "the marker of the last compaction has " + row.size() + " bytes",
          "check the disk; restore this data directory from a backup");
    }
    return row.asReadOnlyByteBuffer().getLong();
  }

  public static void write(WriteBatchBuilder batch, long revision) {
    ByteBuffer row = ByteBuffer.allocate(Long.BYTES).putLong(revision).flip();
    batch.put(ColumnFamily.META, KEY, ByteString.copyFrom(row));
  }
}
