package io.lodestone.server.warmup;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.lodestone.concurrent.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to a scratch store in the background, so that the JVM compiles their code before
 * clients need it. It ends after a fixed number of requests, or as soon as the real store gets
 * work. It delays nothing, and its failure is harmless. Thread-safe.
 */
public final class WarmUp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

  /** A store that is restarted under load has its clients back within this time. */
  private static final Duration DELAY = Duration.ofMillis(200);

  private static final Duration LONGEST = Duration.ofSeconds(20);

  /** Enough for the second compiler to take on what runs once for each batch. */
  private static final int SESSIONS = 100;

  /** Each session connects anew, or the first real client would invalidate compiled code. */
  private static final int ROUNDS_PER_SESSION = 30;

  /** More calls and log entries than a start and some health checks cause. */
  private static final long IDLE_WORK = 100;

  private final Starter starter;
  private final LongSupplier work;
  private final long workAtStart;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final Thread thread = Threads.named("store-warm-up", this::run);

  /** A store whose data are deleted when it is closed. */
  public interface Target extends Closeable {
    SocketAddress address();
  }

  /** Starts the scratch store. */
  @FunctionalInterface
  public interface Starter {
    Target start() throws IOException;
  }

  /**
   * @param work counts the calls and log entries of the real store
   */
  public WarmUp(Starter starter, LongSupplier work) {
    this.starter = starter;
    this.work = work;
    this.workAtStart = work.getAsLong();
  }

  public void start() {
    thread.start();
  }

  private void run() {
    Stopwatch watch = Stopwatch.createStarted();
    if (Uninterruptibles.awaitUninterruptibly(stop, DELAY) || !isWanted(watch)) {
      return;
    }

    try (Target target = starter.start()) {
      long answered = 0;
      for (int i = 0; i < SESSIONS && isWanted(watch); i++) {
        answered += session(target, watch);
      }
      LOG.atInfo()
          .addKeyValue("requests", answered)
          .addKeyValue("took", watch.toString())
          .log("ended the warm-up");
    } catch (IOException | RuntimeException e) {
      LOG.atInfo()
          .addKeyValue("why", e.toString())
          .log("gave up the warm-up; the first requests will be slower");
    }
  }

  /** Returns the number of requests. */
  private long session(Target target, Stopwatch watch) throws IOException {
    try (WarmUpRequests requests = new WarmUpRequests(target.address())) {
      for (int round = 0; round < ROUNDS_PER_SESSION && isWanted(watch); round++) {
        requests.sendRound();
      }
      return requests.answered();
    }
  }

  private boolean isWanted(Stopwatch watch) {
    return stop.getCount() > 0
        && work.getAsLong() - workAtStart < IDLE_WORK
        && watch.elapsed().compareTo(LONGEST) < 0;
  }

  /** Ends the warm-up, and waits until the scratch store is deleted. */
  @Override
  public void close() {
    stop.countDown();
    Uninterruptibles.joinUninterruptibly(thread);
  }
}
