package io.lodestone.restore.repair;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;

/**
 * What happens before etcd starts. {@link #of} is the decision table: the first row that applies
 * wins, and any doubt is a failure, which keeps etcd from starting.
 */
public enum RepairDecision {
  /** etcd starts on the data that it has. */
  START,
  /** etcd starts without data, as a member that never had any. */
  FIRST_START,
  /** etcd starts without data, because a person has asked for that. */
  START_EMPTY,
  /** The member is replaced in its cluster, and gets the leader's data. */
  REJOIN,
  /** The only member of a cluster gets its salvaged data or the backup. */
  RESTORE;

  /** A file of this name in an empty data directory lets etcd start there once. */
  public static final String EMPTY_MARKER = "lodestone-start-empty";

  /** The most repairs in a day, and the most copies of old data that repairs leave. */
  public static final int LIMIT = 3;

  /** Fails with a hint if a person has to decide. */
  public static RepairDecision of(Findings found) throws IOException, InterruptedException {
    DataCondition data = found.data();
    if (!data.needsRepair()) {
      return START;
    }
    boolean missing = data.state() == DataCondition.State.MISSING;
    if (missing && found.hasEmptyMarker()) {
      return START_EMPTY;
    }
    found.requireNoOtherCause();

    Findings.Others others = found.others();
    if (others == Findings.Others.AWAIT_FIRST_START && missing) {
      return FIRST_START;
    }
    if (others == Findings.Others.HAVE_LEADER || others == Findings.Others.AWAIT_FIRST_START) {
      return withinLimits(REJOIN, found);
    }
    if (others == Findings.Others.LACK_QUORUM) {
      throw noQuorum();
    }

    boolean hasBackup = found.hasBackup(); // Fails if the repository cannot be read.
    if (!hasBackup && missing && !found.hadData()) {
      return FIRST_START;
    }
    if (!found.isOnlyMember()) {
      throw noQuorum();
    }
    if (!hasBackup && missing) {
      throw new LodestoneException(
          "the member had data, and the repository has no backup of them",
          "check the repository's address; to start empty, create "
              + EMPTY_MARKER
              + " in the data directory");
    }
    return withinLimits(RESTORE, found);
  }

  private static RepairDecision withinLimits(RepairDecision repair, Findings found)
      throws IOException {
    RecoveryRemedy byHand =
        repair == REJOIN ? RecoveryRemedy.REJOIN : RecoveryRemedy.RECOVER_BY_HAND;
    if (found.repairsInLastDay() >= LIMIT) {
      throw new LodestoneException(
              "the member was repaired " + LIMIT + " times within a day",
              "find out what destroys its data, then repair it by hand")
          .remediedBy(byHand);
    }
    if (found.keptCopies() >= LIMIT) {
      throw new LodestoneException(
              "earlier repairs have left " + LIMIT + " copies of old data",
              "check the disk, and move lodestone-recover-auto-* off the data's volume; or repair it by hand")
          .remediedBy(byHand);
    }
    return repair;
  }

  private static LodestoneException noQuorum() {
    return new LodestoneException(
            "the cluster has other members, and none that can be reached has a leader",
            "start or reconnect them, and the next start rejoins; if most of them are lost, recover the cluster")
        .remediedBy(RecoveryRemedy.RECOVER_BY_HAND);
  }
}
