package io.lodestone.restore.recover;

import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What all members of one recovery agree on. Immutable.
 *
 * @param askedAs the point as a person has named it, by which the same command is recognized
 * @param newRevision the revision at which the cluster continues
 */
public record RecoveryPlan(
    Instant madeAt, String askedAs, Point point, long newRevision, List<MemberSpec> members) {
  public RecoveryPlan {
    members = List.copyOf(members);
  }

  /**
   * The state that comes back.
   *
   * @param lineage present for a repository
   * @param stateAt a time at which the cluster had that state
   * @param lostRevisions how many later revisions the source has
   * @param knownUntil the time of the source's newest revision; nothing is known of later writes
   */
  public record Point(
      String source,
      Optional<String> lineage,
      long revision,
      Instant stateAt,
      long lostRevisions,
      Instant knownUntil) {}

  /**
   * The token depends on the point, and so does the cluster's id. Members that were recovered to
   * different points, or not at all, therefore refuse each other.
   */
  ClusterSpec cluster() {
    String lineage = point.lineage().orElse("snapshot");
    return new ClusterSpec(
        "recovered-" + lineage + "-" + point.revision() + "-" + newRevision, members);
  }

  long bump() {
    return newRevision - point.revision();
  }
}
