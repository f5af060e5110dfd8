package io.lodestone.restore.peers;

import io.lodestone.api.ClusterId;
import io.lodestone.repository.notes.MemberList;
import java.util.Collections;
import java.util.List;

/**
 * What a running member of the old cluster tells about itself. Immutable.
 *
 * @param endpoint the client or peer URL that responded
 * @param clusterId may be {@link ClusterId#UNKNOWN}
 * @param revision 0 if unknown
 * @param members its member list; empty if unknown
 * @param memberId of the member that has answered, in hex; empty if unknown
 */
public record PeerStatus(
    String endpoint,
    State state,
    ClusterId clusterId,
    long revision,
    List<MemberList.Entry> members,
    String memberId) {
  public PeerStatus(
      String endpoint,
      State state,
      ClusterId clusterId,
      long revision,
      List<MemberList.Entry> members) {
    this(endpoint, state, clusterId, revision, members, "");
  }

  /**
   * Whether another member than this one has answered, as happens at a shared URL. A successor at
   * the member's peer URL counts as the member, since recorded ids may be outdated.
   */
  public boolean isFromOtherThan(MemberList.Entry member) {
    if (memberId.isEmpty() || memberId.equals(member.id())) {
      return false;
    }
    if (members.isEmpty()) {
      return !member.id().isEmpty();
    }
    List<String> ids =
        members.stream()
            .filter(
                listed ->
                    listed.id().equals(member.id())
                        || !Collections.disjoint(listed.peerUrls(), member.peerUrls()))
            .map(MemberList.Entry::id)
            .toList();
    return !ids.isEmpty() && !ids.contains(memberId);
  }

  /** Whether several members advertise the URL that has responded. */
  boolean isAtSharedUrl() {
    return members.stream().filter(listed -> listed.clientUrls().contains(endpoint)).count() > 1;
  }

  public enum State {
    HAS_LEADER,
    NO_LEADER,
    /** One of its ports is open, but it does not tell whether it has a leader. */
    RUNNING
  }
}
