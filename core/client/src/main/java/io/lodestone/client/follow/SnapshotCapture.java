package io.lodestone.client.follow;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.client.SnapshotDownload;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.spool.PendingSnapshot;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Downloads a snapshot on a thread of its own, while the watch continues. If a failure may be
 * temporary, the snapshot is abandoned and another one is taken; other failures end the stream.
 */
final class SnapshotCapture implements Runnable {
  private final PendingSnapshot base;
  private final SnapshotDownload download;
  private final Path file;
  private final boolean lastAttempt;
  private volatile boolean abandoned;

  public SnapshotCapture(
      PendingSnapshot base, SnapshotDownload download, Path file, boolean lastAttempt) {
    this.base = base;
    this.download = download;
    this.file = file;
    this.lastAttempt = lastAttempt;
  }

  @Override
  public void run() {
    BulkWork.adoptCurrentThread();
    try {
      base.captured()
          .complete(Optional.of(new PendingSnapshot.Captured(file, download.into(file))));
    } catch (ClosedByInterruptException | InterruptedException e) {
      Thread.currentThread().interrupt();
      base.captured().complete(Optional.empty());
    } catch (UnavailableException | TruncatedDataException | CorruptDataException e) {
      giveUp(e);
    } catch (LodestoneException e) {
      if (UnavailableException.isAbsence(e)) {
        giveUp(e);
      } else {
        base.captured().completeExceptionally(e);
      }
    } catch (IOException e) {
      base.captured()
          .completeExceptionally(
              new LodestoneException(
                  "the snapshot cannot be stored in " + file + ": " + e.getMessage(),
                  "give the spool a directory with enough free space for the whole database",
                  e));
    }
  }

  private void giveUp(LodestoneException reason) {
    if (lastAttempt) {
      base.captured().completeExceptionally(reason);
      return;
    }
    abandoned = true;
    base.captured().complete(Optional.empty());
  }

  boolean isRunning() {
    return !base.captured().isDone();
  }

  /** True if the watching thread should begin this base again. */
  boolean isAbandoned() {
    return abandoned;
  }

  PendingSnapshot base() {
    return base;
  }
}
