package io.lodestone.console.deletions;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.lodestone.concurrent.Threads;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Failure;
import io.lodestone.repository.chain.Lineage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Searches backups on one thread, and keeps the results for later requests. A search is repeated
 * only when it is asked for and its backup has grown. A slow one is followed by a pause.
 * Thread-safe.
 */
final class BackgroundSearch<T> implements AutoCloseable {
  /** A search that is quicker than this needs no pause. */
  private static final Duration QUICK = Duration.ofMillis(250);

  /** A slow search's result is kept for at least this long, however the backup grows. */
  private static final Duration KEPT_FOR = Duration.ofSeconds(2);

  private static final int PAUSE_FACTOR = 20;
  private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  private final Searcher<T> searcher;
  private final ExecutorService thread;
  private final Cache<Backup, State<T>> states = CacheBuilder.newBuilder().maximumSize(100).build();

  interface Searcher<T> {
    List<T> search(Cluster cluster, Lineage lineage, long newest)
        throws IOException, InterruptedException;

    /** Whether later revisions have something that must not wait for the end of a pause. */
    default boolean hasNews(Cluster cluster, Lineage lineage, long after)
        throws IOException, InterruptedException {
      return false;
    }
  }

  /**
   * @param complete false while a search runs; {@code found} is then the last one's result
   */
  record Answer<T>(List<T> found, boolean complete, Optional<Failure> failure) {}

  private record Backup(String cluster, Lineage lineage) {}

  /**
   * @param searched the newest revision that the last search has read
   * @param checked the same for the last look for news
   */
  private record Result<T>(
      List<T> found, Optional<Failure> failure, long searched, long checked, long pauseEndNanos) {
    boolean isPausing() {
      return System.nanoTime() - pauseEndNanos < 0;
    }

    boolean isOutdated(long newest) {
      return isPausing() ? failure.isEmpty() && newest > checked : newest > searched;
    }
  }

  private record Run<T>(Result<T> result, long keptUntilNanos) {
    static <T> Run<T> of(long askedNanos, Result<T> result) {
      long now = System.nanoTime();
      long took = now - askedNanos;
      return new Run<>(result, took < QUICK.toNanos() ? now : now + KEPT_FOR.toNanos() + took);
    }
  }

  /**
   * @param isOwed whether a request has waited for the latest search in vain, and will ask again
   */
  private record State<T>(
      Optional<Result<T>> previous, CompletableFuture<Run<T>> latest, AtomicBoolean isOwed) {
    /** A new request that can wait gets an answer that covers the newest revision. */
    boolean isOutdated(long newest, boolean canWait) {
      if (!latest.isDone()) {
        return false;
      }
      Run<T> run = latest.join();
      boolean isKept = System.nanoTime() - run.keptUntilNanos < 0 && (!canWait || isOwed.get());
      return !isKept && run.result.isOutdated(newest);
    }
  }

  BackgroundSearch(String threadName, Searcher<T> searcher) {
    this.searcher = searcher;
    this.thread = Executors.newSingleThreadExecutor(Threads.daemons(threadName));
  }

  /** Starts a search if one is due, and waits for it no longer than {@code patience}. */
  Answer<T> find(Cluster cluster, Lineage lineage, long newest, Duration patience) {
    boolean canWait = !patience.isZero();
    State<T> state =
        states
            .asMap()
            .compute(
                new Backup(cluster.name(), lineage),
                (backup, known) ->
                    known != null && !known.isOutdated(newest, canWait)
                        ? known
                        : start(Optional.ofNullable(known), cluster, lineage, newest));
    Optional<Result<T>> latest =
        state
            .latest
            .thenApply(run -> Optional.of(run.result))
            .completeOnTimeout(Optional.empty(), patience.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (canWait) {
      state.isOwed.set(latest.isEmpty());
    }
    Optional<Result<T>> shown = latest.or(state::previous);
    return new Answer<>(
        shown.map(Result::found).orElse(List.of()),
        latest.isPresent(),
        shown.flatMap(Result::failure));
  }

  private State<T> start(Optional<State<T>> known, Cluster cluster, Lineage lineage, long newest) {
    Optional<Result<T>> previous = known.map(state -> state.latest.join().result);
    long asked = System.nanoTime();
    return new State<>(
        previous,
        CompletableFuture.supplyAsync(
            () -> Run.of(asked, search(previous, cluster, lineage, newest)), thread),
        new AtomicBoolean());
  }

  private Result<T> search(
      Optional<Result<T>> previous, Cluster cluster, Lineage lineage, long newest) {
    long began = System.nanoTime();
    try {
      Optional<Result<T>> pausing = previous.filter(Result::isPausing);
      if (pausing.isPresent() && !searcher.hasNews(cluster, lineage, pausing.get().checked)) {
        Result<T> same = pausing.get();
        return new Result<>(same.found, same.failure, same.searched, newest, same.pauseEndNanos);
      }
      List<T> found = searcher.search(cluster, lineage, newest);
      return new Result<>(found, Optional.empty(), newest, newest, pauseEnd(began));
    } catch (IOException | InterruptedException | RuntimeException e) {
      return new Result<>(
          previous.map(Result::found).orElse(List.of()),
          Optional.of(Failure.of(e)),
          0,
          0,
          pauseEnd(began) + RETRY_AFTER.toNanos());
    }
  }

  private static long pauseEnd(long beganNanos) {
    long now = System.nanoTime();
    return now + Math.max(0, now - beganNanos - QUICK.toNanos()) * PAUSE_FACTOR;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
