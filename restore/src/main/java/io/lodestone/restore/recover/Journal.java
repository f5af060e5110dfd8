package io.lodestone.restore.recover;

import io.lodestone.restore.machine.Installation;
import java.time.Instant;
import java.util.Optional;

/**
 * How far a recovery has come on one machine. Immutable.
 *
 * @param member the name of this machine's member in the plan
 * @param aside the name of the directory, inside the data directory, that has new and old data
 * @param proof present from {@link Stage#PROVED} on
 */
record Journal(
    int version,
    RecoveryPlan plan,
    Installation installation,
    String member,
    String aside,
    Stage stage,
    Optional<HashProof> proof,
    Instant changedAt) {
  static final int VERSION = 1;

  /** What is done for certain, in order. */
  enum Stage {
    BEGUN,
    /** The new data are complete, beside the old ones. */
    STAGED,
    /** Services may have been stopped, and old data moved. */
    STOPPING,
    OLD_SET_ASIDE,
    /** The new data are in place, and the member may have been started. */
    REPLACED,
    PROVED,
    DONE,
    /** An undo may have stopped services, and moved the new data. */
    UNDOING,
    /** The place is free for the old data. */
    NEW_SET_ASIDE,
    OLD_BACK,
    UNDONE;

    boolean isBefore(Stage other) {
      return compareTo(other) < 0;
    }
  }

  Journal at(Stage next, Instant now) {
    return new Journal(version, plan, installation, member, aside, next, proof, now);
  }

  Journal proved(HashProof found, Instant now) {
    return new Journal(
        version, plan, installation, member, aside, Stage.PROVED, Optional.of(found), now);
  }

  boolean underWay() {
    return stage != Stage.DONE && stage != Stage.UNDONE;
  }

  boolean hasStoppedServices() {
    return underWay() && !stage.isBefore(Stage.STOPPING);
  }
}
