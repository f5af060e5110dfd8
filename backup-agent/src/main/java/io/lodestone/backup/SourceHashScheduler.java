package io.lodestone.backup;

import io.grpc.Status;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.SourceHash;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to ask the source cluster for its HashKV: after each base (full snapshot), and once
 * per interval for the newest stored revision. The requests run on a thread of their own, so
 * backups never wait for them. A failed request is repeated a little later, unless it failed
 * because the user lacks the permission. Confined to the agent's thread, except for the requests.
 */
final class SourceHashScheduler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SourceHashScheduler.class);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);
  private static final Duration LONGEST_QUESTION = Duration.ofMinutes(5);

  private final SourceHashRecorder witness;
  private final Optional<Duration> interval;
  private final ExecutorService thread;
  private boolean baseWaits;

  /** The revision of the last hash that the source returned. */
  private volatile long answered;

  /** When the next hash is due, by {@code nanoTime}. */
  private volatile long nextNanos;

  private volatile boolean busy;
  private volatile boolean forbidden;
  private volatile boolean closed;

  /**
   * @param interval between two requests; empty for never
   * @param sinceLast how long ago the source last returned a hash
   */
  SourceHashScheduler(
      SourceHashRecorder witness, Optional<Duration> interval, Optional<Duration> sinceLast) {
    this.witness = witness;
    this.interval = interval;
    this.nextNanos =
        System.nanoTime()
            + sinceLast
                .flatMap(since -> interval.map(every -> every.minus(since)))
                .orElse(Duration.ZERO)
                .toNanos();
    this.thread =
        Executors.newSingleThreadExecutor(
            work -> Threads.daemon(Thread.currentThread().getName() + "-source-hash", work));
  }

  /**
   * Requests the hash of {@code revision}, the last durable one, if a hash is due. Returns at once.
   *
   * @param base whether a base has become durable with it
   */
  void durable(Lineage lineage, long revision, boolean base) {
    baseWaits |= base;
    boolean due = baseWaits || System.nanoTime() - nextNanos >= 0;
    if (interval.isEmpty() || forbidden || busy || !due || revision == answered) {
      return;
    }
    baseWaits = false;
    busy = true;
    thread.execute(() -> ask(lineage, revision));
  }

  private void ask(Lineage lineage, long revision) {
    Duration pause = PAUSE_AFTER_FAILURE;
    try {
      Optional<SourceHash> hash = witness.attest(lineage, revision);
      answered = hash.map(SourceHash::revision).orElse(answered);
      pause = hash.isPresent() ? interval.orElseThrow() : pause;
    } catch (TooLargeToHashException e) {
      pause = interval.orElseThrow();
      LOG.atInfo()
          .addKeyValue("reason", FailureText.reason(e))
          .log("not asking the source for its hash");
    } catch (IOException | LodestoneException e) {
      forbidden = isForbidden(e);
      if (!closed) {
        LOG.atWarn()
            .setCause(e)
            .addKeyValue("revision", revision)
            .addKeyValue("tryAgain", !forbidden)
            .log("cannot get the source's hash; continuing without it");
      }
    } finally {
      nextNanos = System.nanoTime() + pause.toNanos();
      busy = false;
    }
  }

  private static boolean isForbidden(Exception failure) {
    return failure instanceof StoreException refused
        && refused.code().status() == Status.Code.PERMISSION_DENIED;
  }

  /** Waits for the response to the last request. */
  void finish() throws InterruptedException {
    thread.shutdown();
    boolean unused = thread.awaitTermination(LONGEST_QUESTION.toSeconds(), TimeUnit.SECONDS);
  }

  /** Makes no more requests, and waits for no response. */
  @Override
  public void close() {
    closed = true;
    thread.shutdownNow();
  }
}
