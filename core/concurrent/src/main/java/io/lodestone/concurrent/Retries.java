package io.lodestone.concurrent;

import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeException;
import dev.failsafe.RetryPolicy;
import dev.failsafe.RetryPolicyBuilder;
import org.jspecify.annotations.NullMarked;

/** Repeats a call on the caller's thread, by a policy of Failsafe. Stateless. */
@NullMarked
public final class Retries {
  public static final int UNLIMITED = -1;

  private Retries() {}

  /** A call that is safe to repeat. */
  public interface Attempt<T, E extends Exception> {
    T run() throws E, InterruptedException;
  }

  /** Begins a policy that repeats only the failures and results that the caller adds to it. */
  public static <T> RetryPolicyBuilder<T> upTo(int attempts) {
    return RetryPolicy.<T>builder().withMaxAttempts(attempts).handleIf(failure -> false);
  }

  /** Returns the result of the last attempt, or throws its failure unwrapped. */
  @SuppressWarnings("unchecked") // An attempt throws no other checked exception.
  public static <T, E extends Exception> T get(RetryPolicyBuilder<T> policy, Attempt<T, E> attempt)
      throws E, InterruptedException {
    try {
      return Failsafe.with(policy.build()).get(attempt::run);
    } catch (FailsafeException e) {
      if (e.getCause() instanceof InterruptedException interrupt) {
        Thread.interrupted(); // Failsafe sets the flag, and the exception takes its place.
        throw interrupt;
      }
      throw e.getCause() instanceof Exception checked ? (E) checked : (E) e;
    }
  }
}
