package io.lodestone.backup;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.StoreRetry;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log's writer trying while the repository fails. The stream stays open meanwhile, so
 * changes collect in its spool, where the cluster's compaction cannot reach them. Thread-safe.
 *
 * @param outlasts which failures are waited out
 * @param stopped ends a pause
 */
@NullMarked
record OutageRetry(
    Predicate<Exception> outlasts,
    BooleanSupplier mustEnd,
    CountDownLatch stopped,
    Consumer<Exception> onFailure)
    implements StoreRetry {
  private static final Logger LOG = LoggerFactory.getLogger(OutageRetry.class);

  /**
   * Short and constant, so that the agent with the spool is back before one that would take over.
   */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final int ATTEMPTS_PER_WARNING = 30;

  @Override
  public boolean awaitRetry(Exception failure, int attempt) throws InterruptedException {
    if (!outlasts.test(failure) || mustEnd.getAsBoolean()) {
      return false;
    }
    if (attempt % ATTEMPTS_PER_WARNING == 1) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(failure))
          .addKeyValue(
              "hint",
              failure instanceof LodestoneException known
                  ? known.hint()
                  : "check the repository's disk")
          .log("the repository cannot be reached or written; changes wait in the spool");
    }
    onFailure.accept(failure);
    boolean unused = stopped.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    return true;
  }
}
