package io.lodestone.repository.deletions;

import com.google.common.collect.Comparators;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Feeds the bases and the log of a lineage to a {@link DeletionReplay}. Confined to one thread. */
record DeletionScan(RecoveryPointIndex index, DeletionReplay replay, BooleanSupplier isDone) {
  private static final int OBJECTS_AHEAD = 4;

  /** Reads what these consecutive ranges have after the replay's revision. */
  void run(List<RecoverableRange> ranges) throws IOException, InterruptedException {
    try (ScratchDirectory scratch =
        ScratchDirectory.create(Path.of(System.getProperty("java.io.tmpdir")), "deletions")) {
      BackupKeys keys = keysOf(ranges.get(0), scratch);
      try {
        read(ranges.get(0), keys);
        for (int i = 1; i < ranges.size() && !isDone.getAsBoolean(); i++) {
          RecoverableRange range = ranges.get(i);
          try (BackupKeys before = keys) {
            keys = keysOf(range, scratch);
            if (range.firstRevision() > replay.revision()) {
              replay.bridgeGap(before, keys, range.firstRevision(), range.base().state().at());
            }
          }
          read(range, keys);
        }
      } finally {
        keys.close();
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private BackupKeys keysOf(RecoverableRange range, ScratchDirectory scratch) throws IOException {
    return new BackupKeys(
        open(range.base().seq(), range), Files.createTempDirectory(scratch.path(), "keys"));
  }

  private LogStream open(long fromSeq, RecoverableRange range) {
    return new LogStream(
        index.log(), fromSeq, range.lastSeq(), Optional.empty(), true, OBJECTS_AHEAD);
  }

  private void read(RecoverableRange range, BackupKeys keys)
      throws IOException, InterruptedException {
    LogState base = range.base().state();
    long from =
        replay.revision() < base.revision()
            ? range.base().seq()
            : index.firstAbove(range, replay.revision()).orElse(range.lastSeq() + 1);
    try (LogStream items = open(from, range)) {
      long lastRow = 0;
      for (StreamItem item = items.next();
          !(item instanceof StreamItem.End) && !isDone.getAsBoolean();
          item = items.next()) {
        if (item instanceof RevisionRecord row && row.main() > replay.revision()) {
          if (lastRow > replay.revision() && row.main() > lastRow) {
            // Within a base, revisions have neither an end marker nor a time.
            replay.complete(lastRow, Comparators.max(base.at(), replay.time()), keys);
          }
          lastRow = row.main();
          replay.add(row);
        } else if (item instanceof StreamItem.Complete end && end.revision() >= replay.revision()) {
          replay.complete(end.revision(), end.at(), keys);
        }
      }
    }
    replay.examine(keys);
  }
}
