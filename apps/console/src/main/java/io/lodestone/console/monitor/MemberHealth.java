package io.lodestone.console.monitor;

import io.lodestone.console.request.Failure;
import java.util.List;
import java.util.Optional;

/**
 * What a member or a replica has answered to the last poll. All numbers are 0 if it has not.
 *
 * @param id the member id in hex; empty if the endpoint has never answered
 * @param lagEntries the Raft entries of the leader that the member has not applied
 * @param latencyMillis how long the answer took
 * @param sizeBytes the database file, which counts against the quota
 * @param alarms the alarms that this member has raised
 */
public record MemberHealth(
    String name,
    String id,
    String endpoint,
    MemberState state,
    String version,
    long revision,
    long lagEntries,
    double latencyMillis,
    long sizeBytes,
    long inUseBytes,
    long quotaBytes,
    List<String> alarms,
    Optional<Failure> failure) {
  public MemberHealth {
    alarms = List.copyOf(alarms);
  }

  /** The member's part in its cluster. */
  public enum MemberState {
    LEADER,
    FOLLOWER,
    LEARNER,
    NO_LEADER,
    /** It answers, but tells its status only to users with the role root. */
    RESTRICTED,
    UNREACHABLE,
    /** The cluster lists the member, but none of the endpoints has answered as it. */
    NOT_ASKED
  }

  static MemberHealth silent(String name, String id, String endpoint, Optional<Failure> failure) {
    MemberState state = failure.isPresent() ? MemberState.UNREACHABLE : MemberState.NOT_ASKED;
    return new MemberHealth(name, id, endpoint, state, "", 0, 0, 0, 0, 0, 0, List.of(), failure);
  }

  public boolean answers() {
    return state != MemberState.UNREACHABLE && state != MemberState.NOT_ASKED;
  }
}
