package io.lodestone.repository.tree;

import com.google.common.util.concurrent.Futures;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys below a prefix at the moments around one that was asked for, from one base of a backup.
 * A pass over the backup fills it in order of revision. That pass pauses when nobody waits for it,
 * and the next one goes on from there. Thread-safe.
 */
final class MomentIndex implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MomentIndex.class);

  /** How many revisions it reaches to either side. This bounds its temporary files. */
  private static final long REACH = 1_000_000;

  private final ByteString prefix;
  private final Clock clock;
  private final long baseSeq;
  private final long firstRevision;
  private final long lastRevision;

  @GuardedBy("this")
  private final VersionedKeys keys;

  /** The revision up to which it has all rows. */
  @GuardedBy("this")
  private long indexedRevision;

  @GuardedBy("this")
  private long changesRead;

  @GuardedBy("this")
  private Future<?> pass = Futures.immediateVoidFuture();

  @GuardedBy("this")
  private Instant wantedUntil = Instant.MIN;

  @GuardedBy("this")
  private boolean hasFailed;

  @GuardedBy("this")
  private boolean closed;

  /** Ends a pass between two revisions. */
  private static final class Paused extends IOException {
    private static final long serialVersionUID = 1;
  }

  MomentIndex(BackupState around, ByteString prefix, Path spoolDirectory, Clock clock) {
    this(around, REACH, prefix, spoolDirectory, clock);
  }

  private MomentIndex(
      BackupState around, long reach, ByteString prefix, Path spoolDirectory, Clock clock) {
    this.prefix = prefix;
    this.clock = clock;
    this.baseSeq = around.baseSeq();
    this.firstRevision = Math.max(around.firstRevision(), around.revision() - reach);
    this.lastRevision = around.revision() + reach;
    this.keys = new VersionedKeys(spoolDirectory, firstRevision);
  }

  /** Returns a complete index of one state alone, which the calling thread has read. */
  static MomentIndex of(BackupState state, ByteString prefix, Path spoolDirectory)
      throws IOException {
    MomentIndex index = new MomentIndex(state, 0, prefix, spoolDirectory, Clock.systemUTC());
    synchronized (index) {
      index.wantedUntil = Instant.MAX;
    }
    try {
      index.read(state);
      return index;
    } catch (IOException | RuntimeException e) {
      index.close();
      throw e;
    }
  }

  ByteString prefix() {
    return prefix;
  }

  /** Whether it can list these keys now. */
  synchronized boolean has(long revision, ByteString below) {
    return !closed
        && firstRevision <= revision
        && revision <= indexedRevision
        && below.startsWith(prefix);
  }

  /** Whether it can list these keys after {@link #extendTo}. */
  boolean canReach(BackupState state, ByteString below) {
    return state.baseSeq() == baseSeq
        && firstRevision <= state.revision()
        && state.revision() <= lastRevision
        && below.startsWith(prefix);
  }

  /**
   * Starts a pass up to a state, unless one is running, and lets it go on for {@code atLeast}.
   * Returns the pass, which may be one that ends before that state.
   */
  Future<?> extendTo(BackupState state, Duration atLeast, Executor thread) {
    FutureTask<?> started =
        new FutureTask<>(
            () -> {
              read(state);
              return state;
            });
    synchronized (this) {
      wantedUntil = Collections.max(List.of(wantedUntil, clock.instant().plus(atLeast)));
      // A pass that has failed stays, so that whoever asks next gets its failure.
      if (!pass.isDone() || hasFailed || state.revision() <= indexedRevision) {
        return pass;
      }
      pass = started;
    }
    thread.execute(started);
    return started;
  }

  private void read(BackupState state) throws IOException {
    try {
      state.changesAfter(resume(), KeyRange.prefix(prefix), this::add);
      Optional<VersionedKeys.Zoning> zoning = complete(state.revision());
      for (boolean more = zoning.isPresent(); more; ) {
        more = step(zoning.get());
        LockSupport.parkNanos(1); // the lock is not fair, and a reader may be waiting for it
      }
    } catch (Paused e) {
      LOG.atDebug().log("nobody waits for the keys of a moment any more");
    } catch (IOException | RuntimeException e) {
      fail();
      throw e;
    }
  }

  private synchronized long resume() throws Paused {
    pauseIfUnwanted();
    return indexedRevision;
  }

  private synchronized void add(RevisionRecord row) throws IOException {
    if (closed || row.main() > indexedRevision + 1) {
      indexedRevision = row.main() - 1;
      pauseIfUnwanted();
    }
    keys.add(row);
    changesRead++;
  }

  @GuardedBy("this")
  private void pauseIfUnwanted() throws Paused {
    if (closed || clock.instant().isAfter(wantedUntil)) {
      throw new Paused();
    }
  }

  private synchronized Optional<VersionedKeys.Zoning> complete(long revision) {
    indexedRevision = revision;
    return keys.zoningIfDue();
  }

  private synchronized boolean step(VersionedKeys.Zoning zoning) throws IOException {
    return !closed && zoning.step();
  }

  private synchronized void fail() {
    hasFailed = true;
  }

  /** A page of a level, or the progress if it does not have that revision yet. */
  synchronized IndexedLevel level(long revision, ByteString below, ByteString from, int size)
      throws IOException {
    Optional<TreeLevel> level =
        has(revision, below)
            ? Optional.of(
                TreeLevel.page(
                    revision,
                    keys.level(revision, below, from, (int) Math.min(Integer.MAX_VALUE, size + 1L)),
                    size))
            : Optional.empty();
    return new IndexedLevel(level, changesRead);
  }

  /** The first keys of a range below a prefix; empty if it does not have that revision yet. */
  synchronized Optional<List<IndexedKey>> keys(
      long revision, ByteString below, KeyRange range, int size) throws IOException {
    return has(revision, below) ? Optional.of(keys.keys(revision, range, size)) : Optional.empty();
  }

  /** Breaks the pass off, and deletes the temporary files. */
  @Override
  public synchronized void close() {
    closed = true;
    pass.cancel(true);
    try {
      keys.close();
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("temporary files cannot be deleted");
    }
  }
}
