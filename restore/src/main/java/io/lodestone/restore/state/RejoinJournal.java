package io.lodestone.restore.state;

import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.swap.DataReplacement;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How far a rejoin has come. Ids are in hex. Immutable.
 *
 * @param voters the client URLs of the other voters
 * @param oldId the member that is removed; empty if the cluster no longer listed it
 * @param newId present from {@link Stage#ADDED} on
 * @param hashKv present at {@link Stage#DONE}, unless a repair did the rejoin
 */
public record RejoinJournal(
    int version,
    Installation installation,
    String clusterId,
    List<String> voters,
    Optional<String> oldId,
    Optional<String> newId,
    String aside,
    Optional<DataReplacement.Progress> swapInVersion1,
    Stage stage,
    Optional<Long> hashKv,
    Instant changedAt)
    implements StepJournal<RejoinJournal.Stage, RejoinJournal> {
  public static final int VERSION = 2;

  /** What is done for certain, in order. */
  public enum Stage {
    /** Services may have been stopped, the old member removed, and the learner added. */
    BEGUN,
    /** The learner is added. Data may have been moved. */
    ADDED,
    /** The empty log is in place. The member may have been started and promoted. */
    STARTING,
    DONE
  }

  public RejoinJournal {
    Stream.of(installation, clusterId, aside, stage, changedAt).forEach(Objects::requireNonNull);
    voters = List.copyOf(voters);
  }

  public boolean underWay() {
    return stage != Stage.DONE;
  }

  /** Whether the member still has its old data. */
  public boolean canBeCancelled() {
    return stage == Stage.BEGUN;
  }

  @Override
  public RejoinJournal at(Stage next, Instant now) {
    return with(newId, next, hashKv, now);
  }

  public RejoinJournal withNewId(String id) {
    return with(Optional.of(id), stage, hashKv, changedAt);
  }

  public RejoinJournal withHashKv(long hash) {
    return with(newId, stage, Optional.of(hash), changedAt);
  }

  private RejoinJournal with(Optional<String> id, Stage next, Optional<Long> hash, Instant now) {
    return new RejoinJournal(
        version,
        installation,
        clusterId,
        voters,
        oldId,
        id,
        aside,
        swapInVersion1,
        next,
        hash,
        now);
  }
}
