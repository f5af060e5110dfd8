package io.lodestone.repository.verify;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.util.Optional;

/**
 * Computes the {@code HashKV} of a revision in a backup without a restore, to compare it with the
 * hash that the source has reported.
 *
 * <p>Memory holds the keys of about 600,000 rows at most. So a larger backup has to be read more
 * often. Up to that number of rows, this class reads the base and the backup log after it three
 * times. It reads them once more for each further 600,000 rows.
 */
final class BackupHashKv {
  private final EntryLog log;
  private final long firstSeq;
  private final long lastSeq;

  /**
   * @param hash a hash that can be compared with the backup
   */
  BackupHashKv(EntryLog log, RecoveryPointIndex recoveryPoints, SourceHash hash)
      throws IOException {
    RecoverableRange range = recoveryPoints.covering(hash.revision());
    this.log = log;
    this.firstSeq = range.base().seq();
    this.lastSeq = recoveryPoints.lastNeeded(range, hash.revision());
  }

  /** The hash of the stored data, computed as the source did. */
  HashKv hashAs(SourceHash hash) throws IOException {
    return hash.hashOf(this::scan);
  }

  private void scan(RowScan.Visitor visitor) throws IOException {
    try (LogStream items = new LogStream(log, firstSeq, lastSeq, Optional.empty(), false)) {
      StreamItem item = items.poll(RevisionStream.FOREVER).orElseThrow();
      while (!(item instanceof End)) {
        if (item instanceof RevisionRecord row && !visitor.row(row)) {
          return;
        }
        item = items.poll(RevisionStream.FOREVER).orElseThrow();
      }
    }
  }
}
