package io.lodestone.revisions.digest;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RowScan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The answer to etcd's {@code HashKV} request. The hash is a CRC-32C over the bucket's name and
 * some of its rows. Two stores can be compared if the revision and the compact revision are the
 * same in both hashes.
 *
 * <p>All rows above the compact revision are hashed, up to {@code revision}. A row at or below the
 * compact revision is hashed if it is the state of its key at {@code revision}. There are two
 * special cases, as in etcd. If no key is alive at all, every stored row is hashed. From 3.4.34 and
 * 3.5.16 on, a tombstone exactly at the compact revision is not hashed.
 *
 * @param hash unsigned 32 bits
 * @param compactRevision -1 where the store was never compacted
 */
public record HashKv(int hash, long compactRevision, long revision) {

  /** Hashes as etcd 3.4.34, 3.5.16, 3.6 and all newer versions do. */
  public static HashKv of(RowScan rows, long compactRevision, long revision) throws IOException {
    return of(rows, compactRevision, revision, true);
  }

  /** Hashes as older members do, which also count a tombstone at the compact revision. */
  public static HashKv asBefore3516(RowScan rows, long compactRevision, long revision)
      throws IOException {
    return of(rows, compactRevision, revision, false);
  }

  /**
   * Hashes {@code rows} at the revision and compact revision of {@code hash}, in the way of older
   * members if that gives the same hash. The rows must not be compacted further.
   */
  public static HashKv like(HashKv hash, RowScan rows) throws IOException {
    HashKv now = of(rows, hash.compactRevision, hash.revision);
    if (now.equals(hash)) {
      return now;
    }
    HashKv before = asBefore3516(rows, hash.compactRevision, hash.revision);
    return before.equals(hash) ? before : now;
  }

  private static HashKv of(
      RowScan rows, long compact, long revision, boolean skipsTombstoneAtCompact)
      throws IOException {
    CRC32C crc = new CRC32C();
    crc.update("key".getBytes(StandardCharsets.US_ASCII));
    if (compact < 0) {
      scanUpTo(rows, revision, (row, ordinal) -> update(crc, row));
    } else {
      LiveVersions survivors = LiveVersions.find(rows, compact, revision);
      scanUpTo(
          rows,
          revision,
          (row, ordinal) -> {
            boolean superseded =
                row.main() <= compact && survivors.anyLive() && !survivors.contains(ordinal);
            boolean deadAtCompact =
                skipsTombstoneAtCompact && row.main() == compact && row.tombstone();
            if (!superseded && !deadAtCompact) {
              update(crc, row);
            }
          });
    }
    return new HashKv((int) crc.getValue(), compact, revision);
  }

  private static void update(CRC32C crc, RevisionRecord row) {
    update(crc, row.rowKey());
    update(crc, row.value());
  }

  private static void update(CRC32C crc, ByteString bytes) {
    crc.update(bytes.asReadOnlyByteBuffer());
  }

  static void scanUpTo(RowScan rows, long revision, NumberedVisitor visitor) throws IOException {
    int[] ordinal = {0};
    rows.scan(
        row -> {
          if (row.main() > revision) {
            return false;
          }
          visitor.row(row, ordinal[0]++);
          return true;
        });
  }

  interface NumberedVisitor {
    void row(RevisionRecord row, int ordinal) throws IOException;
  }

  /** The hash as etcdctl prints it. */
  @Override
  public String toString() {
    return Integer.toUnsignedString(hash)
        + " (revision "
        + revision
        + ", compacted at "
        + compactRevision
        + ")";
  }
}
