package io.lodestone.repository.lineage;

import com.google.common.collect.EvictingQueue;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.lookup.SelectedRows.Query;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Tells up to which revision a base has the history of another lineage. A restore and a migration
 * keep every row with its revision, so a few equal rows show that. Reads the base once. Confined to
 * one thread.
 */
final class SharedHistory {

  private static final int ROWS_COMPARED = 3;

  /** The result of a comparison. */
  enum Match {
    SAME,
    DIFFERENT,
    /** The base has no rows that old, or the other lineage is damaged or has expired there. */
    UNKNOWN
  }

  /** The last rows of the base up to each revision of interest, and the first row after it. */
  private final Map<Long, List<RevisionRecord>> upTo = new HashMap<>();

  private final Map<Long, RevisionRecord> after = new HashMap<>();

  private SharedHistory() {}

  /** Reads the rows of {@code base} around each of {@code revisions}. */
  static SharedHistory read(EntryLog log, EntryHeader base, Set<Long> revisions)
      throws IOException {
    return read(log, Query.everything(base.seq(), base.seq(), base.state().revision()), revisions);
  }

  /** Reads the rows of a base and of the log after it around each of {@code revisions}. */
  static SharedHistory read(EntryLog log, RecoverableRange range, Set<Long> revisions)
      throws IOException {
    return read(
        log,
        Query.everything(range.base().seq(), range.lastSeq(), range.end().revision()),
        revisions);
  }

  private static SharedHistory read(EntryLog log, Query all, Set<Long> revisions)
      throws IOException {
    SharedHistory history = new SharedHistory();
    Queue<Long> ahead = new PriorityQueue<>(revisions);
    Queue<RevisionRecord> recent = EvictingQueue.create(ROWS_COMPARED);
    try (SelectedRows rows = new SelectedRows(log, all)) {
      while (!ahead.isEmpty()) {
        Optional<RevisionRecord> row = rows.nextRow();
        while (!ahead.isEmpty() && row.filter(next -> next.main() <= ahead.element()).isEmpty()) {
          long revision = ahead.remove();
          history.upTo.put(revision, List.copyOf(recent));
          row.ifPresent(next -> history.after.put(revision, next));
        }
        // The row by which a restore has raised the revision has no key.
        row.filter(next -> !next.key().isEmpty()).ifPresent(recent::add);
      }
    }
    return history;
  }

  /** Whether {@code other} has the same history up to one of the revisions that were read. */
  Match upTo(long revision, RecoveryPointIndex other) throws IOException {
    Match match = Match.UNKNOWN;
    for (RevisionRecord row : upTo.getOrDefault(revision, List.of())) {
      Match one = find(row, other);
      match = match == Match.DIFFERENT || one == Match.UNKNOWN ? match : one;
    }
    return match;
  }

  /**
   * Whether the base has a change after {@code from}, up to one of the revisions that were read.
   */
  boolean hasChangeBetween(long from, long revision) {
    return upTo.getOrDefault(revision, List.of()).stream().anyMatch(row -> row.main() > from);
  }

  /** Whether {@code other} has the same history up to exactly this revision, and no further. */
  boolean forksAt(long revision, RecoveryPointIndex other) throws IOException {
    return upTo(revision, other) == Match.SAME
        && (!after.containsKey(revision) || find(after.get(revision), other) != Match.SAME);
  }

  /** If the base has no key up to this revision, returns the bump that directly follows it. */
  Optional<Long> bumpAfterNoKeys(long revision) {
    return Optional.ofNullable(after.get(revision))
        .filter(row -> row.key().isEmpty() && upTo.getOrDefault(revision, List.of()).isEmpty())
        .map(RevisionRecord::main);
  }

  /** Whether {@code one} has the change that {@code other} has at a revision. */
  static boolean hasLastChange(RecoveryPointIndex one, RecoveryPointIndex other, long revision)
      throws IOException {
    Optional<RecoverableRange> range = other.findCovering(revision);
    if (range.isEmpty()) {
      return false;
    }
    Optional<RevisionRecord> change;
    try {
      long seq = other.lastNeeded(range.get(), revision);
      try (SelectedRows rows =
          new SelectedRows(
              other.log(), new Query(Optional.empty(), seq, seq, revision - 1, revision))) {
        change = rows.nextRow();
      }
    } catch (LodestoneException e) {
      requireReachable(e);
      return false;
    }
    return change.isPresent() && find(change.get(), one) == Match.SAME;
  }

  /** Besides damage, a failure may mean another cluster's backup with another keyset. */
  static void requireReachable(LodestoneException failure) {
    if (failure instanceof UnreachableStoreException || failure instanceof RefusedStoreException) {
      throw failure;
    }
  }

  private static Match find(RevisionRecord row, RecoveryPointIndex other) throws IOException {
    // A base has the rows from before its compact revision that were live then.
    Optional<RecoverableRange> range =
        other
            .findCovering(row.main())
            .or(
                () ->
                    other.recoverable().stream()
                        .filter(later -> later.firstRevision() > row.main())
                        .findFirst());
    if (range.isEmpty() || row.key().isEmpty()) {
      return Match.UNKNOWN;
    }
    try {
      long seq = other.lastNeeded(range.get(), row.main());
      Query query =
          new Query(Optional.of(KeyRange.single(row.key())), seq, seq, row.main() - 1, row.main());
      try (SelectedRows rows = new SelectedRows(other.log(), query)) {
        for (Optional<RevisionRecord> r = rows.nextRow(); r.isPresent(); r = rows.nextRow()) {
          if (r.get().tombstone() ? row.tombstone() : r.get().value().equals(row.value())) {
            return Match.SAME;
          }
        }
      }
      return range.get().firstRevision() < row.main() ? Match.DIFFERENT : Match.UNKNOWN;
    } catch (LodestoneException e) {
      requireReachable(e);
      return Match.UNKNOWN;
    }
  }
}
