package io.lodestone.mvcc.compaction;

import com.google.protobuf.ByteString;
import io.lodestone.mvcc.keyspace.HistoricalKeys;
import io.lodestone.mvcc.keyspace.KeysAtRevision;
import io.lodestone.mvcc.keyspace.NewestKeys;
import io.lodestone.mvcc.keyspace.RowKeys;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.mvcc.rocks.Rows;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.digest.HashKv;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Computes etcd's HashKV from the stored rows: one pass over the index, and one over all rows.
 * {@link HashKv} computes the same without an index; tests compare the two.
 */
final class StoredHash {
  private final Rows rows;
  private final int mostBitmaps;

  /**
   * @param rows that do not change meanwhile
   * @param mostBitmaps the limit for {@link SupersededVersions}
   */
  StoredHash(Rows rows, int mostBitmaps) {
    this.rows = rows;
    this.mostBitmaps = mostBitmaps;
  }

  /** The hash that a member returns for a request at {@code revision}. */
  HashKv asked(long compact, long revision, long current) {
    KeysAtRevision keys =
        revision == current ? new NewestKeys(rows) : new HistoricalKeys(rows, revision);
    return hash(compact, revision, compact >= 0 && keys.any());
  }

  /**
   * The hash that a member remembers when it compacts at {@code revision}. For it, a deletion at
   * exactly this revision also counts as a row that is kept.
   */
  HashKv compacted(long compact, long revision) {
    boolean keepsAny =
        compact >= 0 && (new HistoricalKeys(rows, revision).any() || hasTombstoneAt(revision));
    return hash(compact, revision, keepsAny);
  }

  private boolean hasTombstoneAt(long revision) {
    try (Cursor cursor =
        rows.between(
            ColumnFamily.REVISIONS, RowKeys.firstOf(revision), RowKeys.firstOf(revision + 1))) {
      boolean found = false;
      while (!found && cursor.next()) {
        found = cursor.key().size() > RevisionRecord.ROW_KEY_LENGTH;
      }
      return found;
    }
  }

  private HashKv hash(long compact, long revision, boolean skipsSuperseded) {
    CRC32C crc = new CRC32C();
    crc.update("key".getBytes(StandardCharsets.US_ASCII));
    Optional<SupersededVersions> liveness =
        skipsSuperseded
            ? Optional.of(new SupersededVersions(rows, compact, revision, mostBitmaps))
            : Optional.empty();
    try (Cursor cursor =
        rows.between(ColumnFamily.REVISIONS, ByteString.EMPTY, RowKeys.firstOf(revision + 1))) {
      while (cursor.next()) {
        ByteString rowKey = cursor.key();
        ByteString value = cursor.value();
        RevisionRecord row = RevisionRecord.ofRow(rowKey, value);
        if (row.main() > compact || counts(row, compact, liveness)) {
          crc.update(rowKey.asReadOnlyByteBuffer());
          crc.update(value.asReadOnlyByteBuffer());
        }
      }
    }
    return new HashKv((int) crc.getValue(), compact, revision);
  }

  /** Whether the hash includes a row at or below the compact revision. */
  private static boolean counts(
      RevisionRecord row, long compact, Optional<SupersededVersions> liveness) {
    if (row.tombstone()) {
      return liveness.isEmpty() && row.main() != compact;
    }
    return liveness.isEmpty() || !liveness.get().contains(row.revision());
  }
}
