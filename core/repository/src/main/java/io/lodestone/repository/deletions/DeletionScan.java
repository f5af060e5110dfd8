package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Feeds the bases and the log of a lineage to a {@link DeletionReplay}. Confined to one thread. */
record DeletionScan(RecoveryPointIndex index, DeletionReplay replay) {
  /** Reads what these consecutive ranges have after the replay's revision. */
  void run(List<RecoverableRange> ranges) throws IOException, InterruptedException {
    try (ScratchDirectory scratch =
        ScratchDirectory.create(Path.of(System.getProperty("java.io.tmpdir")), "deletions")) {
      BackupKeys keys = keysOf(ranges.get(0), scratch);
      try {
        read(ranges.get(0), keys);
        for (int i = 1; i < ranges.size(); i++) {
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
        index.log(), fromSeq, range.lastSeq(), Optional.empty(), true, LogWalk.OBJECTS_AHEAD);
  }

  private void read(RecoverableRange range, BackupKeys keys)
      throws IOException, InterruptedException {
    LogWalk.Visitor visitor =
        new LogWalk.Visitor() {
          @Override
          public void row(RevisionRecord row, ByteString key) {
            replay.add(row);
          }

          @Override
          public void complete(LogTime time) {
            replay.complete(time.revision(), time.clusterTime(), keys);
          }
        };
    new LogWalk(range, replay.revision(), index, ObjectStorage.DEFAULT, visitor)
        .read(range, Long.MAX_VALUE);
    replay.finish(keys);
  }
}
