package io.lodestone.console.action;

import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.MoveLeaderRequest;
import io.lodestone.api.etcdserverpb.MoveLeaderResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MemberHealth;
import io.lodestone.console.monitor.MemberHealth.MemberState;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import java.util.List;
import java.util.function.Consumer;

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
            "name all members as endpoints"),
        new Condition(
            member.state() == MemberState.FOLLOWER,
            member.name() + " is a follower with a vote",
            "choose another member"));
  }

  @Override
  public ActionPlan plan() {
    return ActionPlan.of(
            "Writes pause until it has caught up and has been elected, usually for less than a second. It is "
                + Formats.number(member.lagEntries())
                + " entries behind.",
            "Requests under way may fail with “leader changed”. All leases begin their full TTL again.")
        .withCommand(
            CommandLines.withCluster(
                new ShellCommand("etcdctl move-leader").words(member.id()), cluster));
  }

  @Override
  public String run(Consumer<String> progress) {
    MemberHealth leader =
        cluster
            .health()
            .leader()
            .orElseThrow(() -> RequestException.conflict("the leader is gone", "try again"));
    MoveLeaderRequest request =
        MoveLeaderRequest.newBuilder().setTargetID(Long.parseUnsignedLong(member.id(), 16)).build();
    MoveLeaderResponse unused =
        cluster
            .connection()
            .ask(Endpoint.parse(leader.endpoint()), MaintenanceGrpc.getMoveLeaderMethod(), request);
    return member.name() + " leads in place of " + leader.name() + ".";
  }
}
