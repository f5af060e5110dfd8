package io.lodestone.inspect.space;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.CompactionResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.members.RemoteMemberCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Compacts and defragments members one at a time. A member pauses only while all are well, and not
 * while it leads. Confined to one thread.
 */
final class RollingDefragmentation {
  /** A member answers a physical compaction only when it has deleted the old versions. */
  private static final Duration LONGEST_COMPACTION = Duration.ofMinutes(30);

  /** How long members may take to catch up after a pause or an election. */
  private static final Duration LONGEST_RECOVERY = Duration.ofSeconds(60);

  private static final Duration POLL = Duration.ofMillis(200);

  private final ClientOptions options;
  private final EtcdConnection cluster;
  private final List<MemberSpace> members;
  private final Consumer<String> progress;

  /** {@code cluster} expects each of {@code members} at its endpoint. */
  RollingDefragmentation(
      ClientOptions options,
      EtcdConnection cluster,
      List<MemberSpace> members,
      Consumer<String> progress) {
    this.options = options;
    this.cluster = cluster;
    this.members = members;
    this.progress = progress;
  }

  /** Opens a connection whose endpoints each reach only their member. */
  static EtcdConnection connect(ClientOptions options, List<MemberSpace> members) {
    EtcdConnection cluster =
        EtcdConnection.open(
            options.withEndpoints(members.stream().map(MemberSpace::endpoint).toList()));
    members.forEach(member -> cluster.expectMember(member.endpoint(), member.id()));
    return cluster;
  }

  /**
   * Returns when every member has deleted the versions before {@code revision}. If the cluster is
   * compacted already, etcd refuses the request, but only after the member has finished that
   * compaction.
   */
  void compact(long revision) throws InterruptedException {
    awaitAllWell();
    progress.accept("compacting at revision " + revision);
    CompactionRequest request =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    ClientOptions patient = options.withTimeouts(options.connectTimeout(), LONGEST_COMPACTION);

    try (EtcdConnection connection = connect(patient, members)) {
      for (MemberSpace member : members) {
        try {
          CompactionResponse unused =
              connection.ask(member.endpoint(), KVGrpc.getCompactMethod(), request);
        } catch (StoreException e) {
          if (e.code() != ErrorCode.COMPACTED) {
            throw e;
          }
        }
      }
    }
  }

  /** Returns the members' sizes afterwards. */
  List<MemberSpace> defragment() throws InterruptedException {
    List<MemberSpace> done = new ArrayList<>();
    for (MemberSpace member : members) {
      awaitAllWell();
      if (members.size() > 1 && refreshed(member).leader()) {
        handOver(member, done.isEmpty() ? members.get(1) : done.get(0));
      }
      progress.accept("defragmenting " + member.name());
      cluster.defragment(member.endpoint());
      done.add(refreshed(member));
    }
    awaitAllWell();
    return done;
  }

  private void handOver(MemberSpace leader, MemberSpace successor) throws InterruptedException {
    progress.accept("transferring leadership from " + leader.name() + " to " + successor.name());

    try {
      new RemoteMemberCalls(cluster).moveLeader(leader.endpoint(), successor.id());
    } catch (LodestoneException e) {
      // An election may have had the same effect.
      if (refreshed(leader).leader()) {
        throw e;
      }
    }
    awaitAllWell();
  }

  private MemberSpace refreshed(MemberSpace member) {
    return member.with(cluster.status(member.endpoint()));
  }

  /** A linearizable read shows that a member has a leader and has caught up. */
  private void awaitAllWell() throws InterruptedException {
    long deadline = System.nanoTime() + LONGEST_RECOVERY.toNanos();
    for (MemberSpace member : members) {
      while (!answers(member, deadline)) {
        Thread.sleep(POLL.toMillis());
      }
    }
  }

  private boolean answers(MemberSpace member, long deadlineNanos) {
    try {
      long unused = cluster.revision(member.endpoint());
      return true;
    } catch (LodestoneException e) {
      if (!(e instanceof UnavailableException
          || (e instanceof StoreException refusal && refusal.code().isTransient()))) {
        throw e;
      }
      if (System.nanoTime() - deadlineNanos < 0) {
        return false;
      }
      throw new LodestoneException(
          "member "
              + member.name()
              + " is unhealthy, so it is not safe to pause another member: "
              + e.getMessage(),
          e.hint().equals(ClusterSurvey.USE_OWN_ENDPOINTS)
              ? e.hint()
              : "repair the cluster, then run this again",
          e);
    }
  }
}
