package io.lodestone.cli.run;

import io.lodestone.api.Outcome;
import io.lodestone.api.Plan;
import java.io.IOException;

/** Prints the plan and the outcome of one kind of operation. It decides nothing. */
@FunctionalInterface
public interface Presenter<P extends Plan, R> {
  /** Describes the plan to people, before any question. The runner adds its harms. */
  default void showPlan(P plan) throws IOException, InterruptedException {}

  /** Prints the result of a dry run. */
  default void printDryRun(P plan) throws IOException, InterruptedException {}

  /** Prints the result. The program prints the shortfalls for people afterwards. */
  void printOutcome(P plan, Outcome<R> outcome) throws IOException, InterruptedException;
}
