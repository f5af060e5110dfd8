package io.lodestone.console.keys;

import com.google.common.base.Throwables;
import com.google.common.primitives.Longs;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.client.tree.TreeEntry;
import io.lodestone.client.tree.TreeLevel;
import io.lodestone.repository.BackupContents;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sorted keys below a prefix at one moment of a backup, with their mod revisions. One thread
 * builds it by a pass over the backup; any number wait for it, and read it. Thread-safe.
 */
final class MomentIndex implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MomentIndex.class);
  private static final long MEMORY_BYTES = 4 << 20;

  private final long revision;
  private final ByteString prefix;
  private final FutureTask<Long> pass;
  private final AtomicLong keysRead = new AtomicLong();

  @GuardedBy("this")
  private final SpillingMap keys;

  @GuardedBy("this")
  private boolean closed;

  MomentIndex(BackupContents backup, long revision, ByteString prefix, Path spoolDirectory) {
    this.revision = revision;
    this.prefix = prefix;
    this.keys = new SpillingMap(spoolDirectory, MEMORY_BYTES);
    this.pass = new FutureTask<>(() -> read(backup));
  }

  void start(Executor thread) {
    thread.execute(pass);
  }

  private long read(BackupContents backup) throws IOException {
    backup.rows(KeyRange.prefix(prefix), revision, this::add);
    return keysRead.get();
  }

  private synchronized void add(RevisionRecord row) throws IOException {
    if (closed) {
      throw new InterruptedIOException("nobody waits for this moment any more");
    }
    keys.put(
        ByteString.copyFrom(row.key().asReadOnlyByteBuffer()),
        ByteString.copyFrom(Longs.toByteArray(row.main())));
    keysRead.incrementAndGet();
  }

  boolean covers(long wanted, ByteString below) {
    return revision == wanted && below.startsWith(prefix);
  }

  /** Whether the pass has ended, well or not. */
  boolean hasEnded() {
    return pass.isDone();
  }

  long keysRead() {
    return keysRead.get();
  }

  /**
   * A page of a level; empty if the pass has not ended in time, or the index was closed. Throws
   * what the pass has thrown.
   */
  Optional<TreeLevel> level(ByteString below, ByteString from, int size, Duration patience)
      throws IOException, InterruptedException {
    try {
      pass.get(patience.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | CancellationException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(e.getCause());
      throw (IOException) e.getCause();
    }
    synchronized (this) {
      return closed
          ? Optional.empty()
          : Optional.of(TreeLevel.page(revision, entries(below, from, size + 1), size));
    }
  }

  @GuardedBy("this")
  private List<TreeEntry> entries(ByteString below, ByteString from, int most) throws IOException {
    KeyRange range = KeyRange.prefix(below);
    List<TreeEntry> entries = new ArrayList<>();
    ByteString start =
        Collections.max(
            List.of(range.start(), from), ByteString.unsignedLexicographicalComparator());
    EntryCursor cursor = keys.entries(new KeyRange(start, range.end()));
    while (entries.size() < most && cursor.next()) {
      TreeEntry entry =
          TreeEntry.of(below, cursor.key(), cursor.value().asReadOnlyByteBuffer().getLong());
      entries.add(entry);
      if (entry.folder()) {
        cursor = keys.entries(new KeyRange(entry.next(), range.end()));
      }
    }
    return entries;
  }

  /** Breaks the pass off, and deletes the temporary files. */
  @Override
  public void close() {
    pass.cancel(true);
    synchronized (this) {
      closed = true;
      try {
        keys.close();
      } catch (IOException e) {
        LOG.atWarn().setCause(e).log("temporary files cannot be deleted");
      }
    }
  }
}
