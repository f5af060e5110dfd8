package io.lodestone.operator.restore;

import io.lodestone.api.Harm;
import io.lodestone.api.Quantities;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePhase;
import io.lodestone.operator.crd.RestoreResource;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A member with writes that a restore would drop although nobody has agreed to that. Immutable.
 *
 * @param revisions how far it is ahead of the point
 */
@NullMarked
record MemberAhead(String pod, long revisions) {
  /**
   * Empty if no member is ahead, if a point was chosen, or if the loss is accepted.
   *
   * @param byOrdinal the revisions that members are known to have
   */
  static Optional<MemberAhead> among(Map<Integer, Long> byOrdinal, VolumeJobs volumes) {
    EtcdRestoreSpec spec = volumes.resource().getSpec();
    if (spec.toRevision().isPresent()
        || spec.toTime().isPresent()
        || !volumes.spec().replace().equals(Optional.of(EtcdRestoreSpec.ReplacePolicy.IF_LOST))
        || volumes.spec().accept().contains(Harm.Kind.LOST_WRITES.label())) {
      return Optional.empty();
    }
    long point = volumes.resource().getStatus().point.orElseThrow().revision();
    return byOrdinal.entrySet().stream()
        .filter(member -> member.getValue() > point)
        .max(Comparator.comparing(Map.Entry::getValue))
        .map(
            member ->
                new MemberAhead(
                    volumes.volume().pods().name(member.getKey()), member.getValue() - point));
  }

  /** Ends the restore. Call it before any data are moved. */
  void refuse(RestoreResource resource) {
    EtcdRestoreStatus status = resource.getStatus();
    boolean stopped = status.stopsMembers.isPresent();
    status.phase = RestorePhase.FAILED;
    status.stopsMembers = status.stopsMembers.map(any -> false);
    status.oldData = Optional.empty();
    resource.setReady(
        Assessment.no(
            EtcdRestoreStatus.MEMBER_IS_AHEAD,
            "the restore would drop "
                + Quantities.count(revisions, "revision")
                + " that "
                + pod
                + " still has, so no data was replaced"
                + (stopped ? ", but the StatefulSet is scaled to 0" : "")
                + "; to keep them, bring a quorum back, or copy that member's data first."
                + " Otherwise create the restore again with volumes.accept: [lost-writes]"));
  }
}
