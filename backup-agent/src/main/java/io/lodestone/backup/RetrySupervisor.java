package io.lodestone.backup;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Backoff;
import io.lodestone.repository.FencedException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.write.StoreRetry;
import io.lodestone.revisions.files.DiskReserveException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a backup tries again, and after which pause. There are two kinds of retries:
 *
 * <ul>
 *   <li>A failed write is repeated {@linkplain #inPlace in place}. The stream stays open, so
 *       changes collect in its spool, where the cluster's compaction cannot reach them.
 *   <li>Any other failure ends the attempt, and {@link #run} begins the next one as its {@link
 *       Restarts} allow.
 * </ul>
 *
 * <p>Confined to the backup's thread, except for {@link #stop}, {@link #isStopped} and the result
 * of {@link #inPlace}.
 */
@NullMarked
public final class RetrySupervisor {
  private static final Logger LOG = LoggerFactory.getLogger(RetrySupervisor.class);

  /**
   * Short and constant, so that the agent with the spool is back before one that would take over.
   */
  private static final Duration SHORT_PAUSE = Duration.ofSeconds(1);

  private static final int WRITES_PER_WARNING = 30;
  private static final int MOST_REPAIRS = 3;

  /** The failures after which another attempt begins. */
  public enum Restarts {
    NONE,
    /** An unreachable repository, and damage three times: for a run that has a goal. */
    LIMITED,
    /** An unreachable repository, a disk at its reserve, and damage. */
    TRANSIENT,
    /** Every failure: for a service, which nobody would start again. */
    ALL
  }

  /** One attempt at a backup, from opening its writer to closing it. */
  public interface Attempt {
    void run() throws IOException, InterruptedException;
  }

  private final Backoff backoff;
  private final RepairPauses repairPauses = new RepairPauses();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private int repairs;

  /**
   * @param longestPause between two attempts, unless the backup was damaged
   */
  public RetrySupervisor(Duration longestPause) {
    this.backoff = Backoff.doubling(SHORT_PAUSE, longestPause);
  }

  /**
   * Repeats {@code attempt} until it returns, fails for good, or this supervisor is stopped. Damage
   * that a stop leaves unrepaired is thrown, except under {@link Restarts#ALL}.
   *
   * @param onRestart gets each failure that is followed by a pause
   */
  public void run(Restarts restarts, Attempt attempt, BiConsumer<Exception, Duration> onRestart)
      throws IOException, InterruptedException {
    while (true) {
      try {
        attempt.run();
        return;
      } catch (IOException | RuntimeException e) {
        Optional<Duration> pause = nextPause(restarts, e);
        if (pause.isEmpty()) {
          throw e;
        }
        onRestart.accept(e, pause.get());
        pause(pause.get());
        if (isStopped() && e instanceof BackupDamagedException && restarts != Restarts.ALL) {
          throw e;
        }
        if (isStopped()) {
          return;
        }
      }
    }
  }

  /** Empty if the failure ends the run. */
  private Optional<Duration> nextPause(Restarts restarts, Exception failure) {
    if (restarts == Restarts.NONE) {
      return Optional.empty();
    }
    if (failure instanceof BackupDamagedException) {
      boolean givesUp = restarts == Restarts.LIMITED && ++repairs > MOST_REPAIRS;
      return givesUp ? Optional.empty() : Optional.of(repairPauses.next());
    }
    if (!isWaitedOut(restarts, failure)) {
      return Optional.empty();
    }
    return Optional.of(failure instanceof FencedException ? SHORT_PAUSE : backoff.next());
  }

  /**
   * Returns what keeps a writer trying while its repository fails.
   *
   * @param waitedOut {@link Restarts#ALL} for every failure, {@link Restarts#NONE} for none, and
   *     else for those that it names, except damage
   */
  public StoreRetry inPlace(
      Restarts waitedOut, BooleanSupplier mustEnd, Consumer<Exception> onFailure) {
    return (failure, attempt) -> {
      if (!isWaitedOut(waitedOut, failure) || mustEnd.getAsBoolean()) {
        return false;
      }
      if (attempt % WRITES_PER_WARNING == 1) {
        warnOfOutage(failure);
      }
      onFailure.accept(failure);
      pause(SHORT_PAUSE);
      return true;
    };
  }

  private static boolean isWaitedOut(Restarts restarts, Exception failure) {
    return switch (restarts) {
      case NONE -> false;
      case LIMITED -> failure instanceof UnreachableStoreException;
      case TRANSIENT ->
          failure instanceof UnreachableStoreException || DiskReserveException.isCauseOf(failure);
      case ALL -> true;
    };
  }

  private static void warnOfOutage(Exception failure) {
    LOG.atWarn()
        .addKeyValue("reason", FailureText.reason(failure))
        .addKeyValue(
            "hint",
            failure instanceof LodestoneException known
                ? known.hint()
                : "check the repository's disk")
        .log(
            isOverload(failure)
                ? "the repository is overloaded, or limits requests; changes wait in the spool"
                : "the repository cannot be reached or written; changes wait in the spool");
  }

  static boolean isOverload(Exception failure) {
    return failure instanceof UnreachableStoreException store && store.isOverload();
  }

  /** Makes the next pause short again, since the attempt has achieved something. */
  public void progressed() {
    backoff.reset();
  }

  /** Waits, but not beyond a {@link #stop}. */
  public void pause(Duration time) throws InterruptedException {
    boolean unused = stopped.await(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Ends the present pause and all later ones. */
  public void stop() {
    stopped.countDown();
  }

  public boolean isStopped() {
    return stopped.getCount() == 0;
  }
}
