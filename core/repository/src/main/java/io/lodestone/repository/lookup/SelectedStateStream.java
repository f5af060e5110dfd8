package io.lodestone.repository.lookup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.KeyRanges;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;

/**
 * Delivers some keys at one revision as a base without leases, users or members. The last row of
 * each key is its state, and any of its earlier rows may come before. Confined to one reader.
 */
@NullMarked
public final class SelectedStateStream implements RevisionStream {
  private final RecoveryPointIndex index;
  private final RecoverableRange range;
  private final long revision;
  private final long lastSeq;
  private final SelectedRows rows;
  private final Queue<StreamItem> beginning;
  private boolean isComplete;

  /**
   * @param range covers the revision
   */
  public SelectedStateStream(
      RecoveryPointIndex index, RecoverableRange range, long revision, KeyRanges keys)
      throws IOException {
    this.index = index;
    this.range = range;
    this.revision = revision;
    this.lastSeq = index.lastNeeded(range, revision);
    this.rows = SelectedRows.newest(index.log(), keys, range.base().seq(), lastSeq, revision);
    BaseHeaderFields base = range.base().base().orElseThrow();
    this.beginning =
        new ArrayDeque<>(
            List.of(
                new BaseStart(base.origin(), base.capturedAt(), Reason.INITIAL, base.prefix()),
                new Compaction(revision, revision)));
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException {
    if (!beginning.isEmpty()) {
      return Optional.of(beginning.remove());
    }
    Optional<RevisionRecord> row = rows.nextRow();
    if (row.isPresent()) {
      // A reader that queues slices would keep a whole frame for each.
      ByteString copy = ByteString.copyFrom(row.get().value().asReadOnlyByteBuffer());
      return Optional.of(new RevisionRecord(row.get().revision(), row.get().tombstone(), copy));
    }
    StreamItem last = isComplete ? new End() : new Complete(revision, time());
    isComplete = true;
    return Optional.of(last);
  }

  /** A time at which the cluster had the revision, or else that of its base. */
  private Instant time() throws IOException {
    if (revision == range.end().revision()) {
      return range.end().at();
    }
    EntryLog log = index.log();
    if (revision > range.base().state().revision()) {
      var query =
          new SelectedRows.Query(
              Optional.of(KeyRange.all()), lastSeq, lastSeq, revision - 1, revision);
      try (SelectedRows written = new SelectedRows(log, query)) {
        for (Optional<StreamItem> i = written.next(); i.isPresent(); i = written.next()) {
          if (i.get() instanceof Complete mark) {
            return mark.at();
          }
        }
      }
    }
    return index.timeOf(revision).orElse(range.base().state().at());
  }

  @Override
  public void close() {
    rows.close();
  }
}
