package io.lodestone.client.follow;

import io.lodestone.api.LeaseId;
import io.lodestone.client.SnapshotDecoder;
import io.lodestone.client.spool.PendingSnapshot;
import io.lodestone.revisions.BrokenStreamException;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.files.BulkFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Hands a snapshot to the reader of the stream: waits for the download, then reads the file, and
 * adds what only the running cluster knows (origin, time, reason). Confined to the reader's thread;
 * {@link #close} may come from any.
 */
final class SnapshotDelivery implements AutoCloseable {
  private final PendingSnapshot base;
  private final SnapshotDecoder decoder;
  private final List<LeaseId> leases = new ArrayList<>();
  private Compaction compaction = Compaction.NEVER;
  private PendingSnapshot.Captured captured;
  private volatile RevisionStream file;
  private Complete end;
  private boolean abandoned;

  public SnapshotDelivery(PendingSnapshot base, SnapshotDecoder decoder) {
    this.base = base;
    this.decoder = decoder;
  }

  /** The next item; empty if the snapshot did not come in time or {@link #isAbandoned}. */
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    if (file == null && !opened(maxWait)) {
      return Optional.empty();
    }
    return Optional.of(deliver(file.next()));
  }

  private boolean opened(Duration maxWait) throws IOException, InterruptedException {
    try {
      Optional<PendingSnapshot.Captured> result =
          base.captured().get(maxWait.toNanos(), TimeUnit.NANOSECONDS);
      abandoned = result.isEmpty();
      if (abandoned) {
        return false;
      }
      captured = result.get();
      file = decoder.open(captured.file()).openAtBase(base.reason());
      return true;
    } catch (TimeoutException e) {
      return false; // the reader's timeout ended before the snapshot did; it will ask again
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IOException("the snapshot failed", e.getCause());
    }
  }

  private StreamItem deliver(StreamItem item) {
    if (item instanceof BaseStart) {
      return new BaseStart(base.origin(), captured.capturedAt(), base.reason());
    }
    if (item instanceof LeaseState lease) {
      leases.add(lease.id());
    } else if (item instanceof Compaction told) {
      compaction = told;
    } else if (item instanceof Complete mark) {
      return complete(mark.revision());
    }
    return item;
  }

  private Complete complete(long revision) {
    if (revision < base.armedRevision()) {
      throw new BrokenStreamException(
          "the snapshot is at revision "
              + revision
              + ", older than the watch, which starts after "
              + base.armedRevision());
    }
    end = new Complete(revision, captured.capturedAt());
    return end;
  }

  /** The mark that ended the base, once it was delivered. */
  public Optional<Complete> end() {
    return Optional.ofNullable(end);
  }

  /** True if this base was given up; another follows in the spool. */
  public boolean isAbandoned() {
    return abandoned;
  }

  List<LeaseId> leases() {
    return leases;
  }

  Compaction compaction() {
    return compaction;
  }

  long epoch() {
    return base.epoch();
  }

  /** Makes a waiting {@link #poll} return, and removes the file. */
  @Override
  public void close() throws IOException {
    base.captured().complete(Optional.empty());
    RevisionStream open = file;
    if (open != null) {
      open.close();
    }
    if (captured != null) {
      BulkFiles.delete(captured.file());
    }
  }
}
