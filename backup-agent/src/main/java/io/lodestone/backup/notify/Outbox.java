package io.lodestone.backup.notify;

import dev.failsafe.RetryPolicyBuilder;
import io.lodestone.concurrent.Retries;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers notifications to one receiver, in order, on a thread of its own. Tries each until it is
 * taken, or until too many wait behind it. Thread-safe.
 */
final class Outbox implements AutoCloseable {
  static final int CAPACITY = 100;

  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  /** So that a message that is never taken does not hold back the others for long. */
  private static final int ATTEMPTS_WHILE_OTHERS_WAIT = 12;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final Receiver receiver;
  private final Duration firstPause;
  private final BlockingQueue<Runnable> waiting = new ArrayBlockingQueue<>(CAPACITY);
  private final ThreadPoolExecutor thread;

  Outbox(Receiver receiver, String cluster, Duration firstPause) {
    this.receiver = receiver;
    this.firstPause = firstPause;
    this.thread =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            waiting,
            Threads.daemons("agent-" + cluster + "-notify"),
            new ThreadPoolExecutor.DiscardOldestPolicy());
  }

  /** Returns at once. If the outbox is full, its oldest notification is dropped. */
  void add(Notification notification) {
    thread.execute(() -> deliver(notification));
  }

  /** Delivers on the caller's thread, and returns false after so many failed attempts. */
  boolean sendNow(Notification notification, int attempts) throws InterruptedException {
    return Retries.get(
        Retries.<Boolean>upTo(attempts).handleResult(false).withDelay(firstPause),
        () -> trySend(notification));
  }

  private void deliver(Notification notification) {
    AtomicInteger attempts = new AtomicInteger(1);
    RetryPolicyBuilder<Boolean> policy =
        Retries.<Boolean>upTo(Retries.UNLIMITED)
            .handleResult(false)
            .abortIf(any -> attempts.get() >= ATTEMPTS_WHILE_OTHERS_WAIT && !waiting.isEmpty())
            .onRetry(any -> attempts.incrementAndGet())
            .withBackoff(firstPause, LONGEST_PAUSE);
    try {
      if (!Retries.get(policy, () -> trySend(notification))) {
        LOG.atError()
            .addKeyValue("receiver", receiver.name())
            .addKeyValue("text", notification.summary())
            .log("giving up on a notification");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean trySend(Notification notification) throws InterruptedException {
    try {
      receiver.send(notification);
      return true;
    } catch (DeliveryException e) {
      LOG.atWarn()
          .addKeyValue("cluster", notification.cluster())
          .addKeyValue("receiver", receiver.name())
          .addKeyValue("reason", e.reason())
          .log("a notification was not delivered");
      return false;
    }
  }

  /** Waits briefly for what is not delivered yet. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      boolean unused = thread.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      thread.shutdownNow();
    }
  }
}
