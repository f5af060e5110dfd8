package io.lodestone.restore.state;

import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.restore.swap.DataReplacement.Progress;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How far a recovery has come on one machine. The swap of the data has its own record, in {@link
 * DataReplacement}. Immutable.
 *
 * @param member the name of this machine's member in the plan
 * @param replacesRunning whether a person has agreed to stop a cluster that has a quorum
 * @param undoneAside in an undo, the {@code aside} of the recovery that it takes back
 * @param proof present from {@link Stage#PROVED} on
 */
public record Journal(
    int version,
    RecoveryPlan plan,
    Installation installation,
    String member,
    String aside,
    boolean replacesRunning,
    Optional<String> undoneAside,
    Optional<Progress> swapInVersion1,
    Stage stage,
    Optional<HashProof> proof,
    Instant changedAt)
    implements StepJournal<Journal.Stage, Journal> {
  public static final int VERSION = 2;

  /** What is done for certain, in order. */
  public enum Stage {
    /** Nothing is stopped or moved. */
    BEGUN,
    /** Services may have been stopped, and data moved. */
    STOPPING,
    /** The new data are in place, and the member may have been started. */
    STARTING,
    PROVED,
    DONE,
    /** An undo may have stopped services, and moved data back. */
    UNDOING,
    UNDONE
  }

  public Journal {
    Stream.of(plan, installation, member, aside, stage, changedAt).forEach(Objects::requireNonNull);
  }

  @Override
  public Journal at(Stage next, Instant now) {
    return with(replacesRunning, next, proof, now);
  }

  public Journal withProof(HashProof found) {
    return with(replacesRunning, stage, Optional.of(found), changedAt);
  }

  public Journal replacingRunning() {
    return with(true, stage, proof, changedAt);
  }

  private Journal with(boolean agreed, Stage next, Optional<HashProof> found, Instant now) {
    return new Journal(
        version,
        plan,
        installation,
        member,
        aside,
        agreed,
        undoneAside,
        swapInVersion1,
        next,
        found,
        now);
  }

  /** Whether its member may have run on the new data, as far as the journal still shows. */
  public boolean mayHaveServed() {
    return proof.isPresent() || hasStoppedServices();
  }

  public boolean underWay() {
    return stage != Stage.DONE && stage != Stage.UNDONE;
  }

  public boolean hasStoppedServices() {
    return underWay() && reached(Stage.STOPPING);
  }

  /** Whether this run is one of that plan, or has changed the machine just as that would. */
  public boolean standsFor(RecoveryPlan other) {
    return plan.equals(other) || (reached(Stage.STOPPING) && plan.startsSameClusterAs(other));
  }

  /** Whether it has come so far with this plan, and has not turned back. */
  public boolean hasReached(RecoveryPlan other, Stage wanted) {
    return plan.equals(other) && reached(wanted) && !reached(Stage.UNDOING);
  }
}
