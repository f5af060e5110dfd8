package io.lodestone.repository.write;

import io.lodestone.repository.chain.EntryContentStream;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.CorruptionErrors;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.lookup.LiveRows;
import io.lodestone.repository.lookup.LiveRows.Cursor;
import io.lodestone.repository.lookup.LiveRows.TombstoneAtCompact;
import io.lodestone.repository.lookup.SelectedRows.Query;
import io.lodestone.repository.point.LogStream;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.digest.KeyspaceDigest;
import io.lodestone.revisions.digest.RangeChecksum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;

/**
 * Makes a new base (a full snapshot) out of the newest base and the backup log after it, so that
 * the source does not have to send a snapshot. The new base has the same keys and leases as such a
 * snapshot. Rows that were superseded at or before the compact revision are left out. Confined to
 * one thread.
 *
 * <p>Users, roles, alarms and members are those of the old base. Users and roles are still right,
 * since the agent takes a new base from the source whenever they change. Alarms and members may
 * have changed since.
 *
 * <p>Reads all data twice, and then again to prove that the new base is equal to the old one with
 * the log after it.
 */
public final class BaseSynthesis {
  private final EntryLog log;
  private final EntryHeader base;
  private final LogState state;
  private final long lastSeq;
  private final Path spoolDirectory;

  /**
   * @param state the log's state after its last entry {@code lastSeq}
   */
  public BaseSynthesis(EntryLog log, LogState state, long lastSeq, Path spoolDirectory)
      throws IOException {
    this.log = log;
    this.base = log.header(state.baseSeq());
    this.state = state;
    this.lastSeq = lastSeq;
    this.spoolDirectory = spoolDirectory;
  }

  /** Takes items, one after another. */
  public interface ItemConsumer {
    void take(StreamItem item) throws IOException, InterruptedException;
  }

  /** Passes the items of the new base to {@code taker}, from its BaseStart to its Complete. */
  public void emitTo(ItemConsumer taker, Collection<LeaseState> leases)
      throws IOException, InterruptedException {
    BaseHeaderFields facts = base.base().orElseThrow();
    long compact = state.compactScheduled();
    taker.take(new BaseStart(facts.origin(), state.at(), Reason.REQUESTED, facts.prefix()));
    taker.take(new Compaction(compact, compact));
    for (LeaseState lease : leases) {
      taker.take(lease);
    }
    emitNonKeyState(taker);
    LiveRows rows =
        LiveRows.find(
            log,
            Query.everything(base.seq(), lastSeq, state.revision()),
            compact,
            TombstoneAtCompact.STAYS,
            spoolDirectory);
    try (Cursor surviving = rows.open()) {
      Optional<RevisionRecord> row = surviving.next();
      while (row.isPresent()) {
        taker.take(row.get());
        row = surviving.next();
      }
    }
    taker.take(new Complete(state.revision(), state.at()));
  }

  /**
   * Passes on the side state of the old base, except leases. All of it comes before the first row.
   */
  private void emitNonKeyState(ItemConsumer taker) throws IOException, InterruptedException {
    try (EntryContentStream content = new EntryContentStream(log, log.read(base.seq()))) {
      Optional<StreamItem> item = content.next();
      while (item.isPresent() && !(item.get() instanceof RevisionRecord)) {
        if (!(item.get() instanceof LeaseState)) {
          taker.take(item.get());
        }
        item = content.next();
      }
    }
  }

  /**
   * Reads the new base back, and compares its digest with that of the old base and the log after
   * it. The latter digest is computed in another way: the entries are read through the chain, as in
   * a restore, and the digest itself decides which rows survive.
   */
  public void prove(OpenedObject<EntryHeader> made) throws IOException {
    long compact = state.compactScheduled();
    RangeChecksum expected = KeyspaceDigest.of(this::scanLog, compact, state.revision()).total();
    RangeChecksum found =
        KeyspaceDigest.of(visitor -> scan(made, compact, visitor), -1, state.revision()).total();
    if (!found.equals(expected)) {
      throw CorruptionErrors.corrupt(
          made.name(), 0, "the new base has the digest " + found + ", but the log has " + expected);
    }
  }

  private void scanLog(RowScan.Visitor visitor) throws IOException {
    try (LogStream items = new LogStream(log, base.seq(), lastSeq, Optional.empty(), false)) {
      StreamItem item = items.poll(RevisionStream.FOREVER).orElseThrow();
      while (!(item instanceof End)) {
        if (item instanceof RevisionRecord row && !visitor.row(row)) {
          return;
        }
        item = items.poll(RevisionStream.FOREVER).orElseThrow();
      }
    }
  }

  /**
   * Reads the rows of the new base. Leaves out a tombstone at the compact revision, which the base
   * keeps, but no digest counts.
   */
  private void scan(OpenedObject<EntryHeader> made, long compact, RowScan.Visitor visitor)
      throws IOException {
    try (EntryContentStream content = new EntryContentStream(log, made)) {
      for (Optional<StreamItem> i = content.next(); i.isPresent(); i = content.next()) {
        boolean counts =
            i.get() instanceof RevisionRecord row && !(row.tombstone() && row.main() == compact);
        if (counts && !visitor.row((RevisionRecord) i.get())) {
          return;
        }
      }
    }
  }
}
