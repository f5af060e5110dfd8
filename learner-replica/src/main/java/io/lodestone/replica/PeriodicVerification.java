package io.lodestone.replica;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.MemberHash;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineView;
import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the HashKV of the replica and its source at regular intervals, at the replica's
 * revision. A difference counts only if it is found twice in a row. Thread-safe; the engine must
 * stay open until this is closed.
 */
final class PeriodicVerification implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicVerification.class);
  private static final int ATTEMPTS = 5;
  private static final long PAUSE_MILLIS = 1000;

  private final Engine engine;
  private final EtcdConnection source;
  private final VerificationMetrics record;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(BulkWork.threads("replica-verify"));
  private volatile boolean closed;

  /**
   * @param source only its first endpoint is compared, which reads its complete keyspace
   * @param record receives the results
   */
  PeriodicVerification(Engine engine, EtcdConnection source, VerificationMetrics record) {
    this.engine = engine;
    this.source = source;
    this.record = record;
  }

  void start(Duration interval) {
    PeriodicTasks.withFixedDelay(thread, interval, this::verify);
  }

  /** Compares the replica with its source. If that fails, the next interval tries again. */
  private void verify() {
    try {
      verifyUntilComparable();
    } catch (LodestoneException | IOException e) {
      LOG.atWarn().setCause(e).log("the copy could not be compared with its source");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void verifyUntilComparable() throws IOException, InterruptedException {
    boolean differed = false;
    for (int attempt = 0; attempt < ATTEMPTS && !closed; attempt++) {
      Optional<Boolean> equal = compare(differed);
      if (equal.isPresent() && (equal.get() || differed)) {
        return;
      }
      differed |= equal.isPresent();
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  /**
   * Whether both hashes are equal; empty if they cannot be compared at the moment. A difference is
   * reported only if {@code again} is true.
   */
  private Optional<Boolean> compare(boolean again) throws IOException {
    try (EngineView view = engine.view()) {
      long revision = view.revision();
      Optional<HashKv> theirs = ask(revision);
      if (theirs.isEmpty()
          || theirs.get().compactRevision() < view.compactRevision()
          || revision == view.compactRevision()) {
        return Optional.empty();
      }
      HashKv ours = HashKv.of(guarded(view.rows()), theirs.get().compactRevision(), revision);
      if (closed) {
        return Optional.empty();
      }
      logOutcome(ours, theirs.get(), again);
      return Optional.of(ours.equals(theirs.get()));
    }
  }

  private Optional<HashKv> ask(long revision) {
    try {
      return MemberHash.ask(source, source.endpoints().get(0), revision);
    } catch (StoreException e) {
      if (e.code() != ErrorCode.FUTURE_REVISION) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Stops reading when this is closed, so that closing does not wait for a complete pass. */
  private RowScan guarded(RowScan rows) {
    return visitor -> rows.scan(row -> !closed && visitor.row(row));
  }

  private void logOutcome(HashKv ours, HashKv theirs, boolean again) {
    if (ours.equals(theirs)) {
      record.proved(ours.revision());
      LOG.atInfo().addKeyValue("revision", ours.revision()).log("the copy equals its source");
    } else if (again) {
      record.differed();
      LOG.atError()
          .addKeyValue("ours", ours)
          .addKeyValue("source", theirs)
          .addKeyValue(
              "hint",
              "verify the replica to find the keys; check the source's members,"
                  + " then start again with an empty data directory")
          .log("the copy is not what its source is");
    }
  }

  /** Ends a comparison in progress, and waits for its end. */
  @Override
  public void close() {
    closed = true;
    thread.shutdownNow();
    try {
      if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
        LOG.atWarn().log("a comparison with the source does not end");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
