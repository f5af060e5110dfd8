package io.lodestone.ctl.admin;

import com.google.protobuf.ByteString;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.etcdfile.bolt.BoltCursor;
import io.lodestone.etcdfile.bolt.BoltFile;
import io.lodestone.etcdfile.bolt.BoltWriter;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Rewrites the database of a stopped etcd without its free pages. etcd locks the files of its Raft
 * log while it runs. So this holds the lock of the newest one meanwhile.
 */
final class OfflineDefragmentation {
  private OfflineDefragmentation() {}

  /**
   * Waits for etcd to stop. When this returns, the new database is on disk; a crash leaves the old
   * one.
   */
  static void run(Path dataDir, Consumer<String> notes) throws IOException {
    Path database = dataDir.resolve("member/snap/db");
    Path temporary =
        database.resolveSibling("db.tmp.defrag"); // etcd deletes files that begin with db.tmp
    boolean done = false;
    while (!done) {
      Path newest = newestLogFile(dataDir);
      try (FileChannel log = FileChannel.open(newest, StandardOpenOption.WRITE)) {
        if (log.tryLock() == null) {
          notes.accept(
              "waiting for etcd to stop; to defragment a running member, leave out --data-dir");
          FileLock unused = log.lock(); // held until the channel is closed
        }
        // A running etcd also releases a file, some time after it has begun a newer one.
        done = newest.equals(newestLogFile(dataDir));
        if (done) {
          rewrite(database, temporary);
        }
      }
    }
  }

  private static Path newestLogFile(Path dataDir) throws IOException {
    Path folder = dataDir.resolve("member/wal");
    CtlFailure missing =
        CtlFailure.failed(
            folder + " has no Raft log of etcd, whose lock would tell whether etcd runs");
    if (!Files.isDirectory(folder)) {
      throw missing;
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.toString().endsWith(".wal"))
          .max(Comparator.naturalOrder())
          .orElseThrow(() -> missing);
    }
  }

  private static void rewrite(Path database, Path temporary) throws IOException {
    try (BoltFile from = BoltFile.open(database);
        BoltWriter to = BoltWriter.create(temporary, from.pageSize())) {
      BoltCursor buckets = from.root().cursor();
      while (buckets.next()) {
        BoltCursor entries =
            from.root()
                .bucket(buckets.key())
                .orElseThrow(() -> buckets.corrupt("holds a top-level entry that is not a bucket"))
                .cursor();
        BoltWriter.BucketWriter bucket = to.bucket(buckets.key().toStringUtf8());
        while (entries.next()) {
          if (entries.isBucket()) {
            throw entries.corrupt("holds a nested bucket, which etcd never makes");
          }
          // The writer keeps keys, and a slice would keep the cursor's whole buffer.
          bucket.put(ByteString.copyFrom(entries.key().asReadOnlyByteBuffer()), entries.value());
        }
      }
      to.finish();
      Files.move(temporary, database, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.syncDirectory(DurableFiles.parent(database));
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
