package io.lodestone.client.members;

import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberAddRequest;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.MemberPromoteRequest;
import io.lodestone.api.etcdserverpb.MemberRemoveRequest;
import io.lodestone.api.etcdserverpb.MoveLeaderRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import java.util.List;

/** Makes membership calls over a connection, which the caller closes. Thread-safe. */
public record RemoteMemberCalls(EtcdConnection cluster) implements MemberCalls {
  @Override
  public List<Endpoint> endpoints() {
    return cluster.endpoints();
  }

  @Override
  public StatusResponse status(Endpoint member) {
    return cluster.status(member);
  }

  @Override
  public long revision(Endpoint member) {
    return cluster.revision(member);
  }

  @Override
  public List<Member> list(Endpoint member) {
    return cluster
        .ask(member, ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
        .getMembersList();
  }

  @Override
  public Member addLearner(Endpoint leader, List<String> peerUrls) {
    return add(
        leader, MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(true).build());
  }

  @Override
  public Member addVoter(Endpoint leader, List<String> peerUrls) {
    return add(leader, MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).build());
  }

  private Member add(Endpoint leader, MemberAddRequest request) {
    return cluster.ask(leader, ClusterGrpc.getMemberAddMethod(), request).getMember();
  }

  @Override
  public void promote(Endpoint leader, long id) {
    cluster.ask(
        leader,
        ClusterGrpc.getMemberPromoteMethod(),
        MemberPromoteRequest.newBuilder().setID(id).build());
  }

  @Override
  public void remove(Endpoint leader, long id) {
    cluster.ask(
        leader,
        ClusterGrpc.getMemberRemoveMethod(),
        MemberRemoveRequest.newBuilder().setID(id).build());
  }

  @Override
  public void moveLeader(Endpoint leader, long successor) {
    cluster.ask(
        leader,
        MaintenanceGrpc.getMoveLeaderMethod(),
        MoveLeaderRequest.newBuilder().setTargetID(successor).build());
  }
}
