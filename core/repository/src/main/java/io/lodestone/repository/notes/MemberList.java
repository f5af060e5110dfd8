package io.lodestone.repository.notes;

import io.lodestone.api.etcdserverpb.Member;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The members that a running cluster reported at one time. A snapshot is no substitute: etcd 3.5.1
 * to 3.5.19 never update the row of a member that joined. Immutable.
 */
@NullMarked
public record MemberList(Instant at, List<Entry> members) {
  /** The name of the series in {@link LineageNotes}. */
  public static final String SERIES = "members";

  public MemberList {
    Objects.requireNonNull(at);
    members = List.copyOf(members);
  }

  /**
   * One member.
   *
   * @param id in hex
   * @param name empty if the member has not started yet, or if its row is stale
   */
  public record Entry(
      String id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
    public Entry {
      peerUrls = List.copyOf(peerUrls);
      clientUrls = List.copyOf(clientUrls);
    }

    public static Entry of(Member member) {
      return new Entry(
          Long.toHexString(member.getID()),
          member.getName(),
          member.getPeerURLsList(),
          member.getClientURLsList(),
          member.getIsLearner());
    }
  }
}
