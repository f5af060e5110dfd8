package io.lodestone.backup;

import io.lodestone.concurrent.Backoff;
import io.lodestone.revisions.StreamItem.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * The bases that an agent has been asked for. Requests that arrive before a base begins share it. A
 * snapshot that has failed becomes due again after a growing pause. Thread-safe.
 */
@NullMarked
final class BaseQueue {
  /**
   * One base to make.
   *
   * @param synthesisDirectory empty for a snapshot of the cluster
   * @param result completes when the base is durable; false if a synthesis had nothing to add
   */
  record Job(Reason reason, Optional<Path> synthesisDirectory, CompletableFuture<Boolean> result) {}

  private final Backoff pauses = Backoff.doubling(Duration.ofSeconds(10), Duration.ofMinutes(30));

  // Changed under this object's lock. The agent reads them without it, for each revision.
  private volatile Optional<Job> snapshot = Optional.empty();
  private volatile Optional<Job> synthesis = Optional.empty();
  private volatile long snapshotDueNanos;

  synchronized CompletableFuture<Boolean> requestSnapshot(Reason reason) {
    return queueSnapshot(reason, Duration.ZERO);
  }

  /**
   * Readers skip a REQUESTED base that has no new revision, so any other reason takes precedence.
   */
  private CompletableFuture<Boolean> queueSnapshot(Reason reason, Duration delay) {
    Job job =
        new Job(
            snapshot.map(Job::reason).filter(earlier -> earlier != Reason.REQUESTED).orElse(reason),
            Optional.empty(),
            snapshot
                .map(Job::result)
                .filter(result -> !result.isDone())
                .orElseGet(CompletableFuture::new));
    snapshotDueNanos = System.nanoTime() + delay.toNanos();
    snapshot = Optional.of(job);
    return job.result();
  }

  synchronized CompletableFuture<Boolean> requestSynthesis(Path directory) {
    Job job =
        synthesis
            .filter(waiting -> !waiting.result().isDone())
            .orElseGet(
                () -> new Job(Reason.REQUESTED, Optional.of(directory), new CompletableFuture<>()));
    synthesis = Optional.of(job);
    return job.result();
  }

  boolean isSnapshotDue() {
    return snapshot.isPresent() && System.nanoTime() - snapshotDueNanos >= 0;
  }

  boolean isSynthesisDue() {
    return synthesis.isPresent();
  }

  /** Removes the snapshot that waits, even if it is not due yet. */
  synchronized Optional<Job> takeSnapshot() {
    Optional<Job> taken = snapshot;
    snapshot = Optional.empty();
    return taken;
  }

  synchronized Optional<Job> takeSynthesis() {
    Optional<Job> taken = synthesis;
    synthesis = Optional.empty();
    return taken;
  }

  /** Queues a job again that was interrupted. */
  void putBack(Job job) {
    CompletableFuture<Boolean> unused =
        job.synthesisDirectory()
            .map(this::requestSynthesis)
            .orElseGet(() -> requestSnapshot(job.reason()))
            .whenComplete(
                (made, failure) -> {
                  if (failure == null) {
                    job.result().complete(made);
                  } else {
                    job.result().completeExceptionally(failure);
                  }
                });
  }

  void succeeded(Job job) {
    synchronized (this) {
      pauses.reset();
    }
    job.result().complete(true);
  }

  void failed(Job job, Exception failure) {
    if (job.synthesisDirectory().isEmpty()) {
      synchronized (this) {
        CompletableFuture<Boolean> unused =
            queueSnapshot(job.reason(), snapshot.isPresent() ? Duration.ZERO : pauses.next());
      }
    }
    job.result().completeExceptionally(failure);
  }

  /** Fails the callers that wait. Their bases stay queued. */
  void refuse(Exception reason) {
    snapshot.ifPresent(job -> job.result().completeExceptionally(reason));
    synthesis.ifPresent(job -> job.result().completeExceptionally(reason));
  }
}
