package io.lodestone.repository.lookup;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.lookup.SelectedRows.Query;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.LastRowOfEachKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Selects the rows of a backup that remain after a compaction. Above the compact revision, all rows
 * remain. Up to the compact revision, only the last row of each key remains. If that row is a
 * deletion, the key has no row left (see {@link TombstoneAtCompact} for an exception). So if
 * nothing above the compact revision is read, the selected rows are the state at that revision.
 * Immutable.
 *
 * <p>{@link #find} reads all rows once, and remembers which of them remain. Each {@link Cursor}
 * reads the rows again, and returns only those that remain. A few megabytes of remaining rows are
 * kept from the first pass instead.
 */
public final class LiveRows {
  private static final long KEPT_BYTES = 4 << 20;
  private static final int ROW_OVERHEAD_BYTES = 200;

  private final EntryLog log;
  private final Query query;
  private final long compactRevision;
  private final BitSet alive;
  private final Optional<List<RevisionRecord>> kept;

  private LiveRows(
      EntryLog log,
      Query query,
      long compactRevision,
      BitSet alive,
      Optional<List<RevisionRecord>> kept) {
    this.log = log;
    this.query = query;
    this.compactRevision = compactRevision;
    this.alive = alive;
    this.kept = kept;
  }

  /** Whether the tombstone of a key stays that was deleted exactly at the compact revision. */
  public enum TombstoneAtCompact {
    /**
     * The tombstone stays, as in etcd since 3.4.34 and 3.5.16, for watches that start at this
     * revision.
     */
    STAYS,
    GOES
  }

  public static LiveRows find(
      EntryLog log,
      Query query,
      long compactRevision,
      TombstoneAtCompact tombstone,
      Path spoolDirectory)
      throws IOException {
    try (LastRowOfEachKey last = new LastRowOfEachKey(spoolDirectory);
        SelectedRows rows = new SelectedRows(log, query)) {
      FewRows few = new FewRows();
      Optional<RevisionRecord> row = rows.nextRow();
      while (row.isPresent() && row.get().main() <= compactRevision) {
        boolean stays =
            tombstone == TombstoneAtCompact.STAYS && row.get().main() == compactRevision;
        last.add(row.get().key(), !row.get().tombstone() || stays);
        few.add(row.get(), !row.get().tombstone() || stays);
        row = rows.nextRow();
      }
      return new LiveRows(
          log, query, compactRevision, last.find(), row.isEmpty() ? few.rows() : Optional.empty());
    }
  }

  /** Keeps the last row of each key in order, and gives up once they take too much memory. */
  private static final class FewRows {
    private final Map<ByteString, RevisionRecord> rows = new LinkedHashMap<>();
    private long bytes;

    void add(RevisionRecord row, boolean remains) {
      if (bytes > KEPT_BYTES) {
        return;
      }
      RevisionRecord replaced = rows.remove(row.key());
      bytes -= replaced == null ? 0 : ROW_OVERHEAD_BYTES + replaced.value().size();
      if (remains) {
        // A slice would keep its whole frame in memory.
        ByteString value = ByteString.copyFrom(row.value().asReadOnlyByteBuffer());
        RevisionRecord copy = new RevisionRecord(row.revision(), row.tombstone(), value);
        rows.put(copy.key(), copy);
        bytes += ROW_OVERHEAD_BYTES + value.size();
      }
      if (bytes > KEPT_BYTES) {
        rows.clear();
      }
    }

    Optional<List<RevisionRecord>> rows() {
      return bytes > KEPT_BYTES ? Optional.empty() : Optional.of(List.copyOf(rows.values()));
    }
  }

  /** How many of the rows up to the compact revision remain. */
  public int countUpToCompactRevision() {
    return alive.cardinality();
  }

  /** Reads the rows once more, in order of revision; the caller closes the cursor. */
  public Cursor open() {
    return new Cursor(new SelectedRows(log, query));
  }

  /** A pass over the rows. Confined to one thread. */
  public final class Cursor implements AutoCloseable {
    private final SelectedRows rows;
    private final Optional<Iterator<RevisionRecord>> known = kept.map(List::iterator);
    private int number;

    private Cursor(SelectedRows rows) {
      this.rows = rows;
    }

    /** The next row, or empty at the end. */
    public Optional<RevisionRecord> next() throws IOException {
      if (known.isPresent()) {
        return known.filter(Iterator::hasNext).map(Iterator::next);
      }
      Optional<RevisionRecord> row = rows.nextRow();
      while (row.isPresent() && row.get().main() <= compactRevision && !alive.get(number++)) {
        row = rows.nextRow();
      }
      return row;
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
