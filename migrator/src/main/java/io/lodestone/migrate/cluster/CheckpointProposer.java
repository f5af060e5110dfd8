package io.lodestone.migrate.cluster;

import com.google.common.collect.Lists;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmResponse;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.client.TlsOptions;
import io.lodestone.etcdfile.wal.LeaseCheckpoints;
import java.util.List;
import java.util.Optional;

/** Proposes lease checkpoints through the leader's peer port. Confined to one thread. */
final class CheckpointProposer {
  /** So many fit into the 12 KiB that a proposal may have. */
  private static final int LEASES_PER_ENTRY = 500;

  private static final AlarmRequest LIST_ALARMS =
      AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build();

  private final EtcdConnection cluster;
  private final LeaderSearch leader;
  private final PeerPorts ports;

  /** Is kept until a request fails or the leader changes. */
  private Optional<Route> lastRoute = Optional.empty();

  /** The client port and the peer port of one member. */
  record Route(Endpoint member, PeerPorts.Port port) {}

  CheckpointProposer(EtcdConnection cluster, LeaderSearch leader, List<TlsOptions> peerTls) {
    this.cluster = cluster;
    this.leader = leader;
    this.ports = new PeerPorts(cluster, peerTls);
  }

  /** When this returns, the member has applied the checkpoints, unless Raft has dropped them. */
  void propose(List<LeaseId> leases, long remainingSeconds) throws InterruptedException {
    Optional<Route> known = lastRoute.filter(route -> route.member().equals(leader.member()));
    lastRoute = Optional.empty();
    Route route = known.isPresent() ? known.get() : findRoute();
    for (List<LeaseId> part : Lists.partition(leases, LEASES_PER_ENTRY)) {
      route.port().propose(LeaseCheckpoints.entry(part, remainingSeconds));
    }
    // This request follows the checkpoints in the log, and no alarm stops it.
    AlarmResponse unused =
        cluster.ask(
            route.member(), MaintenanceGrpc.getAlarmMethod(), LIST_ALARMS, LeaseCalls.TIMEOUT);
    lastRoute = Optional.of(route);
  }

  Route findRoute() throws InterruptedException {
    MemberStatus answer = PeerPorts.answerOf(leader.search());
    ports.requireNoKine();
    PeerPorts.requireNoStore(answer.status());
    List<Member> members =
        cluster
            .ask(
                answer.endpoint(),
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.getDefaultInstance(),
                LeaseCalls.TIMEOUT)
            .getMembersList();
    // A member without a leader would keep the proposal, and apply it after later ones.
    if (!answer.hasLeader()
        || members.stream()
            .anyMatch(
                member ->
                    member.getID() == answer.status().getLeader()
                        && RemoteCluster.isPlaceholder(member))) {
      throw new LodestoneException("the cluster has no leader of its own", "check its members");
    }
    Member member =
        members.stream()
            .filter(listed -> listed.getID() == answer.id())
            .findFirst()
            .orElseThrow(
                () ->
                    new LodestoneException(
                        answer.endpoint() + " is not in its cluster's member list",
                        "list only current members as endpoints"));
    return new Route(answer.endpoint(), ports.open(member));
  }
}
