package io.lodestone.console.action;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One change that a user has asked for, with its parameters. */
public interface Action {
  /** What will be done, such as {@code Defragment m1}. */
  String title();

  /** The key, prefix, object or member that the audit log names. */
  String subject();

  /** What must hold before the action may run. Quick, since it is checked again at the start. */
  List<Condition> conditions() throws IOException;

  /** What the action will do and cost. Changes nothing, but may read a whole backup. */
  ActionPlan plan() throws IOException, InterruptedException;

  /** Passes its operation to the runner, and says what was done. Fails with a reason and a hint. */
  String run(JobRunner runner) throws IOException, InterruptedException;

  /**
   * The parameters that {@link #plan} has chosen, so that the start does what the plan says. An
   * empty value removes one.
   */
  default Map<String, String> chosenParameters() {
    return Map.of();
  }

  /** The revision of the one key that the action replaces; empty if it is not about one key. */
  default Optional<Long> replacedRevision() {
    return Optional.empty();
  }
}
