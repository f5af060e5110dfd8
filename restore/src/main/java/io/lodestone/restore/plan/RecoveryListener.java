package io.lodestone.restore.plan;

import io.lodestone.api.Quantities;
import io.lodestone.api.Remedy;
import io.lodestone.api.Shortfall;
import io.lodestone.restore.RestoreListener;
import java.util.List;

/** Receives the progress of a recovery, on its thread. */
public interface RecoveryListener extends RestoreListener {
  /** The steps of a recovery or an undo, in order. */
  enum Step {
    SEND,
    RESTORE,
    STOP,
    REPLACE,
    START,
    AWAIT_QUORUM,
    PROVE,
    FINISH,
    BRING_BACK
  }

  /** Reports what the planning or the run waits for, since that can take minutes. */
  default void planning(String activity) {}

  /** Reports that a step begins on a machine. */
  default void step(Step step, String host) {}

  /** Reports that the member on this host or endpoint has revisions that the plan would lose. */
  default void newerSurvivor(String where, long revisionsAhead) {
    warning(
        "the member on "
            + where
            + " is "
            + Quantities.count(revisionsAhead, "revision")
            + " ahead of the backup");
  }

  /** Reports that the member on this host has the plan's revision, but later users or roles. */
  default void newerUsers(String host) {
    warning(
        "the member on "
            + host
            + " has changes of users, roles or authentication that the backup lacks");
  }

  /** Does nothing, since a recovery warns of them in its plan. */
  @Override
  default void v2KeysLeftOut() {}

  /** Reports members of the old cluster, by name or peer URL, that the new one does not have. */
  default void membersLeftOut(List<String> names) {
    warning(
        "these members of the source are not in the new cluster, and must stay stopped: "
            + String.join(", ", names));
  }

  /** Reports that a step of a rejoin begins. */
  default void rejoinStep(RejoinStep step) {}

  /** Reports a warning that ends with a hint. */
  default void advice(String text, List<? extends Remedy> remedies) {
    warning(text);
  }

  /** Reports that the backup agent was started on this host. */
  default void agentStarted(String host) {}

  /** Reports that automatic repair was installed again on this host. */
  default void repairInstalled(String host) {}

  /** Reports what a run has left undone or unproved, at its end. Its outcome lists this too. */
  default void fellShort(Shortfall shortfall) {
    advice(shortfall.description() + "; " + shortfall.hint(), shortfall.remedies());
  }

  /** Reports that an agent has backed up the recovered cluster. */
  default void backupResumed(long revision) {}
}
