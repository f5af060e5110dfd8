package io.lodestone.restore.member;

import io.lodestone.api.ClusterId;

/**
 * A copy of a member's data.
 *
 * @param revision that of its database, which its log may exceed; 0 if it is lost or damaged
 */
public record MemberData(ClusterId clusterId, LogEnd logEnd, long revision) {
  /** The last entry of a member's Raft log. */
  public record LogEnd(long term, long index) {}
}
