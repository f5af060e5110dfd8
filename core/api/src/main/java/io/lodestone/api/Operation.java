package io.lodestone.api;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A change of a cluster, a backup or a machine, in four steps: look, plan, act, prove. Every front
 * end calls {@link #plan}, shows the plan if it likes, and passes it to {@link #run}.
 *
 * @param <P> what it would do
 * @param <R> what it did
 */
@NullMarked
public interface Operation<P extends Plan, R> {
  /** Looks at the world, and returns what would be done. Changes nothing. */
  P plan() throws IOException, InterruptedException;

  /**
   * Changes the plan's targets, and nothing else. Only {@link #run} calls this.
   *
   * @param consent covers the plan's harms. A harm that has arisen since must be checked against it
   */
  R act(P plan, Consent consent) throws IOException, InterruptedException;

  /** Returns what keeps the result from being the state that was asked for. Changes nothing. */
  List<Shortfall> prove(P plan, R result) throws IOException, InterruptedException;

  /**
   * Carries out a plan of this operation, and proves the result.
   *
   * @throws HarmNotAcceptedException before any change, if the consent lacks one of its harms
   */
  default Outcome<R> run(P plan, Consent consent) throws IOException, InterruptedException {
    consent.require(plan.harms());
    R result = act(plan, consent);
    return new Outcome<>(result, prove(plan, result));
  }

  /** Plans the operation and runs it, for callers that show no plan. */
  default Outcome<R> run(Consent consent) throws IOException, InterruptedException {
    return run(plan(), consent);
  }

  /** Returns an operation that can do no harm, and that fails unless its whole work is done. */
  static <R> Operation<Plan, R> atomic(Target target, Action<R> action) {
    return new Operation<>() {
      @Override
      public Plan plan() {
        return new Plan.Simple(target);
      }

      @Override
      public R act(Plan plan, Consent consent) throws IOException, InterruptedException {
        return action.perform();
      }

      @Override
      public List<Shortfall> prove(Plan plan, R result) {
        return List.of();
      }
    };
  }

  /** The work of an {@link #atomic} operation, such as storing a mark. */
  @FunctionalInterface
  interface Action<R> {
    R perform() throws IOException, InterruptedException;
  }
}
