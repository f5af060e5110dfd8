package io.lodestone.console.action;

import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MemberHealth;
import io.lodestone.console.monitor.MemberHealth.MemberState;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import java.io.IOException;
import java.util.List;

/** Gives one member's free pages back to its disk. */
record DefragmentAction(Cluster cluster, MemberHealth member) implements Action {
  /** A cautious guess at how fast a member rewrites the data in use. */
  private static final double BYTES_PER_SECOND = 50 << 20;

  @Override
  public String title() {
    return "Defragment " + member.name();
  }

  @Override
  public String subject() {
    return member.name();
  }

  @Override
  public List<Condition> conditions() {
    return List.of(
        Condition.hasLeader(cluster),
        new Condition(
            cluster.health().members().stream()
                .noneMatch(other -> other.state() == MemberState.UNREACHABLE),
            "All other members are responding",
            "bring them back first, or the cluster may lose its quorum"));
  }

  @Override
  public ActionPlan plan() {
    return ActionPlan.of(
            "Frees about "
                + Formats.bytes((double) (member.sizeBytes() - member.inUseBytes()))
                + " of "
                + Formats.bytes((double) member.sizeBytes())
                + ", plus anything compacted since the last write.",
            "The member serves no requests until it is done: about "
                + Formats.seconds(Math.max(1, member.inUseBytes() / BYTES_PER_SECOND))
                + " on a disk that writes 50 MiB/s.",
            "Its disk temporarily needs another "
                + Formats.bytes((double) member.inUseBytes())
                + " of free space.",
            member.state() == MemberState.LEADER
                ? "This member is the leader. If the cluster has other members, make one of them the leader first."
                : "Its clients can use the other members.")
        .withCommand(
            CommandLines.withEndpoints(
                new ShellCommand("etcdctl defrag"), cluster, member.endpoint()));
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    return runner.runAtomic(cluster, this::defragment);
  }

  private String defragment(EtcdConnection connection) {
    Endpoint endpoint = Endpoint.parse(member.endpoint());
    try (EtcdConnection alone =
        connection.pinned(endpoint, Long.parseUnsignedLong(member.id(), 16))) {
      alone.defragment(endpoint);
      return "The database went from "
          + Formats.bytes((double) member.sizeBytes())
          + " to "
          + Formats.bytes((double) alone.status(endpoint).getDbSize())
          + ".";
    }
  }
}
