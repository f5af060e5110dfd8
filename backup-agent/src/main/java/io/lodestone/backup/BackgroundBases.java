package io.lodestone.backup;

import com.google.common.util.concurrent.Futures;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.FailureText;
import io.lodestone.backup.BaseQueue.Job;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.concurrent.Interrupts;
import io.lodestone.repository.write.BaseDraft;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the bases of a {@link BaseQueue} on a thread of its own, while the log continues. The
 * agent's thread only begins and publishes each {@link BaseDraft}, between two revisions. A failure
 * is reported, and never reaches the log. Confined to the agent's thread, except for {@link
 * #refuse}.
 */
@NullMarked
final class BackgroundBases implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundBases.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final RepositoryWriter writer;
  private final BaseQueue queue;
  private final Supplier<Optional<RevisionSource>> snapshots;
  private final double bytesPerSecond;
  private final BiConsumer<Job, Exception> onFailure;

  /** One thread, so that each draft is closed before the next is filled. */
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(BulkWork.threads("agent-base"));

  private volatile Optional<Running> running = Optional.empty();

  /** Requests that the next commit of a base answers. */
  private final List<Job> committing = new ArrayList<>();

  /**
   * @param filled whether the draft is ready; false once its job has ended without a base
   * @param settled set by whoever answers the job or queues it again: a failure and a cancellation
   *     may meet, and exactly one of them must do that
   */
  private record Running(Job job, BaseDraft draft, Future<Boolean> filled, AtomicBoolean settled) {
    boolean isReady() {
      return Boolean.TRUE.equals(Futures.getUnchecked(filled));
    }
  }

  /**
   * @param snapshots empty while snapshots have to come through the stream
   * @param onFailure called on the thread of the bases
   */
  BackgroundBases(
      RepositoryWriter writer,
      BaseQueue queue,
      Supplier<Optional<RevisionSource>> snapshots,
      double bytesPerSecond,
      BiConsumer<Job, Exception> onFailure) {
    this.writer = writer;
    this.queue = queue;
    this.snapshots = snapshots;
    this.bytesPerSecond = bytesPerSecond;
    this.onFailure = onFailure;
  }

  /** Whether {@link #step} has something to do. */
  boolean hasWork() {
    return running
        .map(one -> one.filled().isDone() && (!one.isReady() || writer.canPublish(one.draft())))
        .orElseGet(
            () -> queue.isSynthesisDue() || (queue.isSnapshotDue() && snapshots.get().isPresent()));
  }

  /**
   * Begins or publishes a base, directly after a commit. Returns whether one waits for the next
   * commit.
   */
  boolean step() throws InterruptedException {
    if (running.isEmpty()) {
      Optional<RevisionSource> source = snapshots.get();
      (queue.isSnapshotDue() && source.isPresent() ? queue.takeSnapshot() : queue.takeSynthesis())
          .ifPresent(job -> begin(job, source));
      return false;
    }
    Running done = running.get();
    boolean published = done.isReady() && publish(done);
    running = Optional.empty();
    thread.execute(() -> closeDraft(done.draft()));
    return published;
  }

  private void begin(Job job, Optional<RevisionSource> source) {
    LOG.atInfo()
        .addKeyValue("reason", job.reason())
        .addKeyValue("lineage", writer.lineage())
        .log(job.synthesisDirectory().isPresent() ? "synthesizing a base" : "capturing a base");
    BaseDraft draft = writer.beginDraft(bytesPerSecond);
    AtomicBoolean settled = new AtomicBoolean();
    Future<Boolean> filled = thread.submit(() -> fill(job, draft, source, settled));
    running = Optional.of(new Running(job, draft, filled, settled));
  }

  private boolean fill(
      Job job, BaseDraft draft, Optional<RevisionSource> source, AtomicBoolean settled)
      throws InterruptedException {
    try {
      if (job.synthesisDirectory().isEmpty()) {
        try (RevisionStream snapshot = source.orElseThrow().openAtBase(job.reason())) {
          draft.fill(snapshot);
        }
      } else if (!synthesize(draft, job.synthesisDirectory().get())) {
        settled.set(true);
        job.result().complete(false);
        return false;
      }
      return true;
    } catch (IOException | RuntimeException e) {
      // If the parts have filled the repository, the log is waiting for their space.
      closeDraft(draft);
      if (!settled.getAndSet(true)) {
        failed(job, e);
      }
      return false;
    }
  }

  private static boolean synthesize(BaseDraft draft, Path directory)
      throws IOException, InterruptedException {
    HeapShares.Claim memory = HeapShares.PROCESS.awaitTaskTurn();
    try (memory) {
      return draft.synthesize(directory);
    }
  }

  private boolean publish(Running done) throws InterruptedException {
    try {
      writer.publish(done.draft());
      committing.add(done.job());
      return true;
    } catch (IOException | RuntimeException e) {
      Interrupts.throwIfInterrupted(e);
      thread.execute(() -> failed(done.job(), e));
      return false;
    }
  }

  private void failed(Job job, Exception failure) {
    LOG.atWarn()
        .addKeyValue("lineage", writer.lineage())
        .addKeyValue("reason", FailureText.reason(failure))
        .log("a base has failed; the log continues");
    try {
      onFailure.accept(job, failure);
    } finally {
      queue.failed(job, failure);
    }
  }

  /**
   * Lets the base with which the next stream begins answer the requests so far. Returns their
   * reason.
   */
  @CanIgnoreReturnValue
  Reason yieldToStream() {
    cancel();
    Optional<Job> job = queue.takeSnapshot();
    job.ifPresent(committing::add);
    return job.map(Job::reason).orElse(Reason.REQUESTED);
  }

  /** Gives the running base up, and queues it again. */
  void cancel() {
    Optional<Running> cancelled = running;
    running = Optional.empty();
    cancelled.ifPresent(
        one -> {
          if (!one.settled().getAndSet(true)) {
            queue.putBack(one.job());
          }
          boolean unused = one.filled().cancel(true);
          thread.execute(() -> closeDraft(one.draft()));
        });
  }

  /** Called when a base has become durable. */
  void committed() {
    committing.forEach(queue::succeeded);
    committing.clear();
  }

  /** Fails the callers that wait, since the log is stuck. Their bases follow later. */
  void refuse(Exception reason) {
    queue.refuse(reason);
    running.ifPresent(one -> one.job().result().completeExceptionally(reason));
  }

  private static void closeDraft(BaseDraft draft) {
    try {
      draft.close();
    } catch (IOException | RuntimeException e) {
      LOG.atDebug().setCause(e).log("leaving the parts of an unfinished base to the next one");
    }
  }

  @Override
  public void close() {
    cancel();
    committing.forEach(queue::putBack);
    thread.shutdown();
    try {
      boolean unused = thread.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
