package io.lodestone.etcdfile.db;

import io.lodestone.api.etcdserverpb.Member;
import java.util.List;

/**
 * The position in Raft's log, and the members, that a newly written database records. Immutable.
 *
 * @param consistentIndex the index up to which Raft's log counts as applied to the database
 * @param members the cluster's members, all of them voters
 */
public record RecordedRaftState(long consistentIndex, long term, List<Member> members) {
  public RecordedRaftState {
    members = List.copyOf(members);
  }
}
