package io.lodestone.console.action;

import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.members.RemoteMemberCalls;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MemberHealth;
import io.lodestone.console.monitor.MemberHealth.MemberState;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import java.io.IOException;
import java.util.List;

/** Hands the leadership over to another member. */
record MoveLeaderAction(Cluster cluster, MemberHealth member) implements Action {
  @Override
  public String title() {
    return "Make " + member.name() + " the leader";
  }

  @Override
  public String subject() {
    return member.name();
  }

  @Override
  public List<Condition> conditions() {
    return List.of(
        new Condition(
            cluster.health().leader().isPresent(),
            "The leader is among the endpoints",
            "list every member as an endpoint"),
        new Condition(
            member.state() == MemberState.FOLLOWER,
            member.name() + " is a voting follower",
            "choose another member"));
  }

  @Override
  public ActionPlan plan() {
    return ActionPlan.of(
            "Writes pause until the member has caught up and been elected, usually for less than a second. It is "
                + Formats.number(member.lagEntries())
                + (member.lagEntries() == 1 ? " entry behind." : " entries behind."),
            "In-flight requests may fail with “leader changed”. All leases are reset to their full TTL.")
        .withCommand(
            CommandLines.withCluster(
                new ShellCommand("etcdctl move-leader").words(member.id()), cluster));
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    return runner.runAtomic(cluster, this::moveLeader);
  }

  private String moveLeader(EtcdConnection connection) {
    MemberHealth leader =
        cluster
            .health()
            .leader()
            .orElseThrow(() -> RequestException.conflict("the cluster has no leader", "try again"));

    Endpoint endpoint = Endpoint.parse(leader.endpoint());
    try (EtcdConnection alone =
        connection.pinned(endpoint, Long.parseUnsignedLong(leader.id(), 16))) {
      new RemoteMemberCalls(alone).moveLeader(endpoint, Long.parseUnsignedLong(member.id(), 16));
    }
    return member.name() + " has taken over as leader from " + leader.name() + ".";
  }
}
