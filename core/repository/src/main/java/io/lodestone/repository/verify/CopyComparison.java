package io.lodestone.repository.verify;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Compares a copy of a cluster with what a restore of the same revision would read: the newest base
 * before it, and the log after that base. Reads each of these objects once, and takes no detour
 * around damage. Used once.
 */
@NullMarked
public final class CopyComparison {
  private static final long MEMORY_BYTES = 8 << 20;

  private final EntryLog log;
  private final Path spoolDirectory;

  public CopyComparison(EntryLog log, Path spoolDirectory) {
    this.log = log;
    this.spoolDirectory = spoolDirectory;
  }

  /**
   * Describes a difference; empty if there is none. Fails if an object is damaged, or if the
   * revision can no longer be restored.
   *
   * @param rows end at {@code revision}, and are compacted at {@code compactRevision}
   */
  public Optional<String> findDifference(long revision, long compactRevision, CopyRows rows)
      throws IOException {
    RecoveryPointIndex index = RecoveryPointIndex.read(log);
    RecoverableRange range = index.covering(revision);
    long compacted = Math.max(compactRevision, range.base().state().compactScheduled());
    try (ScratchDirectory scratch = ScratchDirectory.create(spoolDirectory, "comparison");
        SpillingMap liveRows = new SpillingMap(scratch.path(), MEMORY_BYTES);
        LogStream logged =
            new LogStream(
                log,
                range.base().seq(),
                index.lastNeeded(range, revision),
                Optional.empty(),
                false)) {
      return new HistoryComparison(compacted, liveRows)
          .findDifference(() -> SnapshotComparator.nextRow(logged, revision), rows::next)
          .map(difference -> difference.replace("the snapshot", "the copy"));
    }
  }
}
