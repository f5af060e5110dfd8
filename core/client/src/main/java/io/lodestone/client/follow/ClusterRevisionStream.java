package io.lodestone.client.follow;

import io.lodestone.api.LeaseId;
import io.lodestone.client.SnapshotDecoder;
import io.lodestone.client.spool.Spool;
import io.lodestone.client.spool.SpooledItem;
import io.lodestone.concurrent.Threads;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Delivers the changes of a running cluster to the reader of the stream. Takes items from the
 * {@link Spool}, reads snapshots from their files, and skips changes that a snapshot already
 * contains. Confined to the reader's thread; {@link #close} may be called from any thread.
 */
final class ClusterRevisionStream implements RevisionStream {
  private static final long STOP_MILLIS = TimeUnit.SECONDS.toMillis(5);

  private final ScratchDirectory directory;
  private final Spool spool;
  private final SnapshotDecoder decoder;
  private final ResumingWatcher watcher;
  private final ClusterStatePoller side;
  private final List<Thread> threads;

  private volatile SnapshotDelivery base;
  private volatile boolean closed;
  private boolean awaitingBase;
  private Complete last;
  private Compaction compaction = Compaction.NEVER;

  /**
   * @param directory closed with the stream
   * @param position the revision after which the stream continues, 0 if it begins with a base
   */
  public ClusterRevisionStream(
      ScratchDirectory directory,
      Spool spool,
      SnapshotDecoder decoder,
      ResumingWatcher watcher,
      ClusterStatePoller side,
      String name,
      long position) {
    this.directory = directory;
    this.spool = spool;
    this.decoder = decoder;
    this.watcher = watcher;
    this.side = side;
    this.last = new Complete(position, Instant.MIN);
    this.threads =
        List.of(Threads.daemon(name + "-tail", watcher), Threads.daemon(name + "-side", side));
  }

  public void start() {
    for (Thread thread : threads) {
      thread.start();
    }
  }

  @Override
  public void trackLeases(Collection<LeaseId> leases) {
    side.trackLeases(leases);
  }

  @Override
  public long waitingBytes() {
    return spool.diskBytes();
  }

  @Override
  public long receivedRevision() {
    return spool.newestRevision();
  }

  @Override
  public Optional<RuntimeException> pendingFailure() {
    return spool.failure();
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    try {
      Optional<StreamItem> item = take(System.nanoTime() + maxWait.toNanos());
      return closed ? Optional.of(new End()) : item;
    } catch (IOException | RuntimeException e) {
      if (closed) {
        return Optional.of(new End()); // the files were closed under the reader, as it asked for
      }
      throw e;
    }
  }

  private Optional<StreamItem> take(long deadline) throws IOException, InterruptedException {
    if (base != null && base.end().isPresent()) {
      // Deletes the base's file only now, since it may be large: the reader could use the base
      // before.
      base.close();
      base = null;
    }
    while (!closed) {
      Duration timeout = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
      if (base != null) {
        Optional<StreamItem> item = base.poll(timeout);
        if (item.isPresent() || !base.isAbandoned()) {
          base.end().ifPresent(this::finishBase);
          return item;
        }
        base = null;
        awaitingBase = true;
        continue;
      }
      Optional<SpooledItem> entry = spool.poll(timeout);
      if (entry.isEmpty()) {
        return Optional.empty();
      }
      Optional<StreamItem> kept = keep(entry.get());
      if (kept.isPresent()) {
        return kept;
      }
    }
    return Optional.empty();
  }

  private void finishBase(Complete end) {
    last = end;
    compaction = base.compaction();
    side.followLeases(base.epoch(), base.leases());
  }

  private Optional<StreamItem> keep(SpooledItem entry) {
    if (entry instanceof SpooledItem.Base begun) {
      awaitingBase = false;
      base = new SnapshotDelivery(begun.base(), decoder);
      return Optional.empty();
    }
    StreamItem item = ((SpooledItem.Item) entry).item();
    return awaitingBase ? Optional.empty() : keep(item);
  }

  private Optional<StreamItem> keep(StreamItem item) {
    if (item instanceof RevisionRecord row && row.main() <= last.revision()) {
      return Optional.empty();
    }
    if (item instanceof Complete mark) {
      return keep(mark);
    }
    if (item instanceof Compaction told) {
      return keep(told);
    }
    return Optional.of(item);
  }

  private Optional<StreamItem> keep(Complete mark) {
    boolean older =
        mark.revision() < last.revision()
            || (mark.revision() == last.revision() && !mark.at().isAfter(last.at()));
    if (older) {
      return Optional.empty();
    }
    last = mark;
    return Optional.of(mark);
  }

  private Optional<StreamItem> keep(Compaction told) {
    if (told.scheduled() <= compaction.scheduled()) {
      return Optional.empty();
    }
    compaction = new Compaction(told.scheduled(), compaction.finished());
    return Optional.of(compaction);
  }

  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    watcher.stop();
    side.stop();
    spool.end();
    threads.forEach(Thread::interrupt);
    threads.forEach(ClusterRevisionStream::await);
    SnapshotDelivery open = base;
    try (directory;
        spool) {
      if (open != null) {
        open.close();
      }
    }
  }

  private static void await(Thread thread) {
    try {
      thread.join(STOP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
