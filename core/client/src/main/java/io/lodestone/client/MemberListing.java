package io.lodestone.client;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member list as one endpoint reports it. Every user may ask for that, while a {@link
 * ClusterSurvey} needs the members' status, which etcd 3.5 tells only to root. Immutable.
 *
 * @param memberId of the member that has answered
 */
@NullMarked
public record MemberListing(
    Endpoint endpoint, ClusterId clusterId, long memberId, List<Member> members) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberListing.class);

  public MemberListing {
    members = List.copyOf(members);
  }

  /** Asks through a new connection, so any cluster may answer. Empty if none does. */
  public static Optional<MemberListing> at(Endpoint endpoint, ClientOptions options) {
    try (EtcdConnection member = EtcdConnection.open(options.withEndpoints(List.of(endpoint)))) {
      MemberListResponse list =
          member.ask(
              endpoint, ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
      return Optional.of(
          new MemberListing(
              endpoint,
              ClusterId.of(list.getHeader()),
              list.getHeader().getMemberId(),
              list.getMembersList()));
    } catch (LodestoneException e) {
      LOG.atDebug()
          .setCause(e)
          .addKeyValue("endpoint", endpoint)
          .log("an endpoint does not answer");
      return Optional.empty();
    }
  }

  public List<Member> voters() {
    return members.stream().filter(member -> !member.getIsLearner()).toList();
  }

  private boolean lists(long id) {
    return members.stream().anyMatch(member -> member.getID() == id);
  }

  /** A founder that restarts empty has the old cluster id, but lists only itself. */
  public boolean agreesWith(MemberListing other) {
    return clusterId.equals(other.clusterId)
        && (Set.copyOf(members).equals(Set.copyOf(other.members))
            || (lists(other.memberId) && other.lists(memberId)));
  }
}
