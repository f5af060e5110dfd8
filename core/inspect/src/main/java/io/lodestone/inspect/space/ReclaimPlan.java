package io.lodestone.inspect.space;

import io.lodestone.api.Harm;
import io.lodestone.api.Plan;
import io.lodestone.api.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What {@link Reclaim#run} will do. Immutable.
 *
 * @param cluster the only one that may be changed
 * @param revision the cluster's revision when the plan was made
 * @param compactedRevision where the cluster's history begins; 1 if it was never compacted
 * @param compactAt empty if the history stays as it is
 * @param backupRevision the last revision that the backup has; empty if no backup is known
 * @param members in the order in which they are defragmented, the leader last
 * @param learners the names of members that refuse a defragmentation
 * @param noSpace whether the NOSPACE alarm is raised
 * @param needed false if every member is below the threshold; then nothing is done
 * @param harms the gap of a backup that is ignored
 */
public record ReclaimPlan(
    Target.Cluster cluster,
    long revision,
    long compactedRevision,
    Optional<Long> compactAt,
    Optional<Long> backupRevision,
    List<MemberSpace> members,
    List<String> learners,
    boolean noSpace,
    boolean needed,
    List<Harm> harms)
    implements Plan {

  public ReclaimPlan {
    members = List.copyOf(members);
    learners = List.copyOf(learners);
    harms = List.copyOf(harms);
  }

  @Override
  public List<Target> targets() {
    return needed ? List.of(cluster) : List.of();
  }

  /** The steps and their costs, in sentences. */
  public List<String> steps() {
    return List.of(
        compaction(),
        defragmentation(),
        "Finally, disarm NOSPACE if it is raised and every member is below its quota. No"
            + " current key or value is deleted.");
  }

  /** What a person should know before agreeing, in sentences. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (compactAt.isPresent() && backupRevision.isEmpty() && harms.isEmpty()) {
      warnings.add(
          "No backup of this cluster is known, so the compaction does not wait for one. A"
              + " lagging backup will have a gap.");
    }
    if (isHeldBackByBackup()) {
      warnings.add(
          "The backup ends at revision "
              + backupRevision.orElseThrow()
              + " and the cluster is at "
              + revision
              + ". The history in between is kept.");
    }
    members.stream()
        .filter(member -> member.quotaBytes().isEmpty())
        .forEach(
            member ->
                warnings.add(
                    member.name()
                        + " does not report its quota. If it is still full afterwards, the next write raises the alarm again."));
    if (!learners.isEmpty()) {
      warnings.add("Learners are not defragmented: " + String.join(", ", learners) + ".");
    }
    return warnings;
  }

  /** Where the cluster's history begins afterwards. */
  long historyStart() {
    return compactAt.orElse(compactedRevision);
  }

  boolean isHeldBackByBackup() {
    return backupRevision.filter(end -> end < revision && end <= historyStart()).isPresent();
  }

  private String compaction() {
    return compactAt
        .map(
            at ->
                "First, compact at revision "
                    + at
                    + ". The history from revision "
                    + compactedRevision
                    + " up to there is deleted for good, and clients that watch from there must list"
                    + " their keys again.")
        .orElse(
            "Nothing is compacted: the history still begins at revision "
                + compactedRevision
                + ".");
  }

  private String defragmentation() {
    return "Then defragment "
        + members.stream().map(MemberSpace::name).collect(Collectors.joining(", "))
        + (members.size() > 1
            ? ". Members pause one at a time; the leader transfers leadership before its turn."
            : ". It serves no requests meanwhile.")
        + " A member's disk needs room for a copy of the data in use.";
  }
}
