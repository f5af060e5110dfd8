package io.lodestone.repository;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.BackupContents.RowVisitor;
import io.lodestone.repository.LiveRows.Cursor;
import io.lodestone.repository.LiveRows.TombstoneAtCompact;
import io.lodestone.repository.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.SelectedRows.Query;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The keys of a backup at one revision. Finds the base and the log entries for that revision once,
 * for any number of reads. Confined to one thread.
 */
public final class BackupState {
  private final EntryLog log;
  private final Path spoolDirectory;
  private final RecoveryPointIndex recoveryPoints;
  private final RecoverableRange range;
  private final long revision;
  private final long lastSeq;

  /** The last key that was looked up, since a test for a key is often followed by its read. */
  private Map<ByteString, Optional<RevisionRecord>> lastLookup = Map.of();

  BackupState(EntryLog log, Path spoolDirectory, RecoveryPointIndex recoveryPoints, long revision)
      throws IOException {
    this.log = log;
    this.spoolDirectory = spoolDirectory;
    this.recoveryPoints = recoveryPoints;
    this.range = recoveryPoints.covering(revision);
    this.revision = revision;
    this.lastSeq = recoveryPoints.lastNeeded(range, revision);
  }

  /** Takes a key at two revisions; one side is empty if the key did not exist there. */
  @FunctionalInterface
  public interface ValueChangeVisitor {
    void change(Optional<KeyValue> before, Optional<KeyValue> after) throws IOException;
  }

  public long revision() {
    return revision;
  }

  /** The number of the log entry with the base that this state is read from. */
  public long baseSeq() {
    return range.base().seq();
  }

  /** The oldest revision whose state can be told from that base. */
  public long firstRevision() {
    return range.firstRevision();
  }

  /** Whether the backup covers all these keys. A backup of one prefix covers no others. */
  public boolean covers(KeyRange keys) {
    return KeyRange.prefix(range.prefix()).contains(keys);
  }

  /** Whether the backup covers the key, and the key existed. */
  public boolean has(ByteString key) throws IOException {
    return covers(KeyRange.single(key)) && get(key).isPresent();
  }

  /** The key's row; empty if the key did not exist. */
  public Optional<RevisionRecord> get(ByteString key) throws IOException {
    if (!lastLookup.containsKey(key)) {
      lastLookup = Map.of(key, find(key, lastSeq));
    }
    return lastLookup.get(key);
  }

  /**
   * Like {@link #get}, but ignores the changes since the base, and so needs only a few requests.
   */
  public Optional<RevisionRecord> getFromBase(ByteString key) throws IOException {
    return find(key, range.base().seq());
  }

  private Optional<RevisionRecord> find(ByteString key, long toSeq) throws IOException {
    range.requireKept(KeyRange.single(key));
    return new KeyLookup(log, key, revision)
        .find(range.base().seq(), toSeq)
        .filter(row -> !row.tombstone());
  }

  /** All keys of a range, in the order of their last change. */
  public void rows(KeyRange keys, RowVisitor visitor) throws IOException {
    try (Cursor rows = liveRows(keys).open()) {
      for (Optional<RevisionRecord> row = rows.next(); row.isPresent(); row = rows.next()) {
        visitor.row(row.get());
      }
    }
  }

  /**
   * Visits the puts and deletions in a range that lead from revision {@code after} to this state,
   * in order. Those after revision 0 begin with all rows of the base. Needs only one pass.
   */
  public void changesAfter(long after, KeyRange keys, RowVisitor visitor) throws IOException {
    range.requireKept(keys);
    long fromSeq = recoveryPoints.lastNeeded(range, after);
    try (SelectedRows rows =
        new SelectedRows(log, new Query(Optional.of(keys), fromSeq, lastSeq, after, revision))) {
      for (Optional<RevisionRecord> row = rows.nextRow(); row.isPresent(); row = rows.nextRow()) {
        visitor.row(row.get());
      }
    }
  }

  /**
   * Visits the wanted keys of a range that differ from another state, with values, in key order.
   */
  public void changesSince(
      BackupState before, KeyRange keys, Predicate<ByteString> wanted, ValueChangeVisitor visitor)
      throws IOException {
    try (SpillingMap sorted = newSorter()) {
      new StateDiff(before.liveRows(keys), liveRows(keys)).visitValues(wanted, sorted, visitor);
    }
  }

  /** A map for sorting rows, which keeps what exceeds its memory in the spool directory. */
  public SpillingMap newSorter() {
    return new SpillingMap(spoolDirectory, BackupContents.SORTED_BYTES);
  }

  LiveRows liveRows(KeyRange keys) throws IOException {
    range.requireKept(keys);
    Query query = new Query(Optional.of(keys), range.base().seq(), lastSeq, 0, revision);
    return LiveRows.find(log, query, revision, TombstoneAtCompact.GOES, spoolDirectory);
  }
}
