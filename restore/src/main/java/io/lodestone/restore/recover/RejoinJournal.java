package io.lodestone.restore.recover;

import io.lodestone.restore.machine.Installation;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How far a {@link Rejoin} has come. Ids are in hex. Immutable.
 *
 * @param voters the client URLs of the other voters
 * @param oldId the member that is removed; empty if the cluster no longer listed it
 * @param newId present from {@link Stage#ADDED} on
 * @param aside the name of the directory, inside the data directory, that has the old data
 * @param hashKv present at {@link Stage#DONE}
 */
record RejoinJournal(
    int version,
    Installation installation,
    String clusterId,
    List<String> voters,
    Optional<String> oldId,
    Optional<String> newId,
    String aside,
    Stage stage,
    Optional<Long> hashKv,
    Instant changedAt) {
  static final int VERSION = 1;

  /** What is done for certain, in order. */
  enum Stage {
    /** Services may have been stopped, the old member removed, and the learner added. */
    BEGUN,
    /** The learner is added, and its empty log is beside the old data. */
    ADDED,
    OLD_SET_ASIDE,
    /** The log is in place. The member may have been started and promoted. */
    REPLACED,
    DONE
  }

  RejoinJournal {
    Stream.of(installation, clusterId, aside, stage, changedAt).forEach(Objects::requireNonNull);
    voters = List.copyOf(voters);
  }

  boolean underWay() {
    return stage != Stage.DONE;
  }

  boolean reached(Stage other) {
    return stage.compareTo(other) >= 0;
  }

  RejoinJournal at(Stage next, Instant now) {
    return new RejoinJournal(
        version, installation, clusterId, voters, oldId, newId, aside, next, hashKv, now);
  }

  RejoinJournal withNewId(String id) {
    return new RejoinJournal(
        version,
        installation,
        clusterId,
        voters,
        oldId,
        Optional.of(id),
        aside,
        stage,
        hashKv,
        changedAt);
  }

  RejoinJournal withHashKv(long hash) {
    return new RejoinJournal(
        version,
        installation,
        clusterId,
        voters,
        oldId,
        newId,
        aside,
        stage,
        Optional.of(hash),
        changedAt);
  }
}
