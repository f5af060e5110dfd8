package io.lodestone.repository.copy;

import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.ObjectPrefetcher;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.write.FencedLogWriter;
import io.lodestone.repository.write.Heartbeat;
import io.lodestone.repository.write.PartUploader;
import io.lodestone.repository.write.SpanReservation;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Copies one lineage to another repository: its backup log, the revisions that users have marked,
 * and the hashes that the source cluster has reported. Fails if another process is writing the
 * copy. While it copies entries, it sends heartbeats, so that no backup agent takes the copy over.
 */
final class RepositoryCopyRun {
  private RepositoryCopyRun() {}

  /**
   * Writes what the copy needs before its entries. It runs once the copy's log has proved to be a
   * copy, since another cluster with the same id has a lineage of the same name.
   */
  @FunctionalInterface
  public interface Preparation {
    void run() throws IOException, InterruptedException;
  }

  public static RepositoryCopyReport copy(
      EntryLog from,
      EntryLog to,
      RepositoryCopySettings settings,
      DamageListener listener,
      Preparation preparation)
      throws IOException, InterruptedException {
    if (from.lastSeq().isEmpty()) {
      if (to.lastSeq().isEmpty()) {
        preparation.run();
      }
      return new RepositoryCopyReport(0, 0, 0, 0, 0, 0);
    }
    WriterSettings writer = settings.writer();
    FencedLogWriter.checkFree(to, settings.holder(), TakeoverTimeout.WHEN_SILENT, writer.clock());
    ScheduledExecutorService beats =
        Executors.newSingleThreadScheduledExecutor(Threads.daemons("repository-heartbeat"));
    try (PartUploader uploader = new PartUploader(to.store(), writer.uploads());
        ObjectPrefetcher ahead = new ObjectPrefetcher(from, settings.parallel())) {
      ObjectCopier copies = new ObjectCopier(from, to, ahead, settings.progress());
      SpanEndCopier slices = new SpanEndCopier(from, to, writer, uploader);
      LogCopy copy = new LogCopy(from, to, ahead, copies, slices, settings, listener);
      copy.begin();
      preparation.run();
      // Asked only now, so that a span across the copy's end is copied, which compares the two.
      long target = lastToCopy(from);
      if (copy.lastSeq() < target) {
        copy(copy, target, beats, settings);
      }
      copy.copyMarks();
      copy.copySourceHashes();
      new LineageNotes(from).copyTo(to);
      return new RepositoryCopyReport(
          copy.entries(),
          copies.objects(),
          copies.bytes(),
          copies.present(),
          copy.lastSeq(),
          copy.revision());
    } finally {
      beats.shutdownNow();
    }
  }

  /** The end of the original; 0 if empty. If it is a copy itself, a reservation is left out. */
  private static long lastToCopy(EntryLog from) throws IOException {
    long last = from.lastSeq().orElse(0);
    return last > 0 && SpanReservation.isReservation(from.header(last)) ? last - 1 : last;
  }

  private static void copy(
      LogCopy copy, long target, ScheduledExecutorService beats, RepositoryCopySettings settings)
      throws IOException, InterruptedException {
    WriterSettings writer = settings.writer();
    Heartbeat heartbeat = new Heartbeat(settings.holder(), writer.clock(), copy.place());
    heartbeat.beat();
    heartbeat.start(beats, writer.heartbeatEvery());
    try {
      copy.copyTo(target, heartbeat);
      copy.checkNotFenced();
      SpanReservation.deleteStaged(copy.place().log(), copy.lastSeq());
    } finally {
      beats.shutdownNow();
      heartbeat.release();
    }
  }
}
