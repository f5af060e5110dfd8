package io.lodestone.restore.recover;

import io.lodestone.repository.MemberList;
import java.util.List;

/**
 * What a running member of the old cluster tells about itself. Immutable.
 *
 * @param endpoint the client or peer URL that responded
 * @param clusterId in hex; empty if unknown
 * @param revision 0 if unknown
 * @param members its member list; empty if unknown
 */
record PeerStatus(
    String endpoint, State state, String clusterId, long revision, List<MemberList.Entry> members) {
  enum State {
    HAS_LEADER,
    NO_LEADER,
    /** One of its ports is open, but it does not tell whether it has a leader. */
    RUNNING
  }
}
