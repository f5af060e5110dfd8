package io.lodestone.etcdfile.db;

import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.spill.LastRowOfEachKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/**
 * The rows of a database that a compaction removes in every version of etcd. Up to the compact
 * revision, only the last row of each key stays, unless it is a tombstone. A tombstone exactly at
 * that revision stays too, as does the row of a revision bump: etcd decides about those itself.
 * Takes one bit of memory for each row. Immutable.
 */
@NullMarked
public final class CompactedRows {
  /** A row's revision, and its place in a page. */
  private static final int ROW_OVERHEAD_BYTES = 33;

  private final long compactRevision;
  private final BitSet kept;
  private final double keptShare;

  private CompactedRows(long compactRevision, BitSet kept, double keptShare) {
    this.compactRevision = compactRevision;
    this.kept = kept;
    this.keptShare = keptShare;
  }

  /**
   * Finds the compacted rows.
   *
   * @param spool a directory for a temporary file, with up to 24 bytes for each row
   */
  public static CompactedRows find(RowScan rows, long compactRevision, Path spool)
      throws IOException {
    try (LastRowOfEachKey last = new LastRowOfEachKey(spool)) {
      long[] all = {0};
      long[] later = {0};
      rows.scan(
          row -> {
            int bytes = ROW_OVERHEAD_BYTES + row.value().size();
            all[0] += bytes;
            if (row.main() > compactRevision) {
              later[0] += bytes;
            } else {
              last.add(row.key(), !row.tombstone() || row.main() == compactRevision, bytes);
            }
            return true;
          });
      BitSet kept = last.find();
      double staying = (double) (later[0] + last.foundBytes());
      return new CompactedRows(compactRevision, kept, all[0] == 0 ? 1 : staying / (double) all[0]);
    }
  }

  private boolean stays(RevisionRecord row, int number) {
    return row.main() > compactRevision || row.value().isEmpty() || kept.get(number);
  }

  /** Estimates what remains of a database of this size. */
  public long remainingBytes(long databaseBytes) {
    return Math.round(keptShare * (double) databaseBytes);
  }

  /** Returns the rows that stay, of the same rows in another place. */
  RowScan remainingOf(RowScan same) {
    return visitor -> {
      int[] number = {0};
      same.scan(row -> !stays(row, number[0]++) || visitor.row(row));
    };
  }
}
