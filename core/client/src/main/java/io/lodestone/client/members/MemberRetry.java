package io.lodestone.client.members;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Repeats a step of a change of members until the cluster is ready for it. Immutable.
 *
 * @param waiting is told the step and the reason before each pause; ends the wait by failing
 * @param timedOut adds the job's hint to the message about a step that has not succeeded in time
 */
public record MemberRetry(
    Scheduler scheduler,
    Duration timeout,
    Consumer<String> waiting,
    Function<String, LodestoneException> timedOut) {
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** etcd says these for some seconds after a member has started, joined or been removed. */
  private static final Set<ErrorCode> TOO_EARLY =
      EnumSet.of(
          ErrorCode.NOT_ENOUGH_STARTED_MEMBERS,
          ErrorCode.LEARNER_NOT_READY,
          ErrorCode.PEER_URL_EXISTS);

  /** One try, which returns empty if it has to be repeated. */
  public interface Attempt<T, E extends Exception> {
    Optional<T> run() throws E, InterruptedException;
  }

  /** Waits silently, by the system's clock. */
  public static MemberRetry within(Duration timeout, String hint) {
    return new MemberRetry(
        Scheduler.system(),
        timeout,
        reason -> {},
        message -> new LodestoneException(message, hint));
  }

  /** Repeats a step while a member is away, or etcd finds it too early. */
  public void run(String what, Runnable step) throws InterruptedException {
    until(
        what,
        () -> {
          step.run();
          return Optional.of(true);
        });
  }

  /** The same, and also while the attempt has no result. */
  @CanIgnoreReturnValue
  public <T, E extends Exception> T until(String what, Attempt<T, E> attempt)
      throws E, InterruptedException {
    Deadline deadline = scheduler.deadlineAfter(timeout);
    String reason = "it has not completed yet";
    do {
      try {
        Optional<T> result = attempt.run();
        if (result.isPresent()) {
          return result.get();
        }
      } catch (LodestoneException e) {
        if (!isTemporary(e)) {
          throw e;
        }
        reason = String.valueOf(e.getMessage());
      }
      waiting.accept(what + ": " + reason);
      scheduler.sleep(PAUSE);
    } while (!deadline.hasPassed());
    throw timedOut.apply(what + " did not succeed within " + timeout.toSeconds() + " s: " + reason);
  }

  private static boolean isTemporary(LodestoneException failure) {
    return UnavailableException.isAbsence(failure)
        || (failure instanceof StoreException refused && TOO_EARLY.contains(refused.code()));
  }
}
