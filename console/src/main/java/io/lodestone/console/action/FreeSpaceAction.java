package io.lodestone.console.action;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.CompactionResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MemberHealth;
import io.lodestone.console.monitor.MemberHealth.MemberState;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Takes a full cluster back to accepting writes: compacts at a revision, defragments one member
 * after another, and disarms NOSPACE. May be run again after a failure.
 */
record FreeSpaceAction(Cluster cluster, long revision) implements Action {
  /** A member answers a physical compaction only when it has deleted the old versions. */
  private static final Duration LONGEST_COMPACTION = Duration.ofMinutes(30);

  @Override
  public String title() {
    return "Free space";
  }

  @Override
  public String subject() {
    return "revision " + revision;
  }

  @Override
  public Map<String, String> chosenParameters() {
    return Map.of("revision", Long.toString(revision));
  }

  @Override
  public List<Condition> conditions() {
    List<Condition> conditions = new ArrayList<>(new CompactAction(cluster, revision).conditions());
    conditions.add(
        new Condition(
            cluster.health().members().stream()
                .allMatch(member -> member.answers() && member.state() != MemberState.RESTRICTED),
            "Every member reports its status",
            "start the members that are down, name all of them as endpoints, and use a user with the role root"));
    conditions.add(
        new Condition(
            !cluster.health().alarms().contains(AlarmType.CORRUPT.name()),
            "There is no CORRUPT alarm",
            "the cluster refuses a compaction while it has one"));
    return conditions;
  }

  /** The members that can be defragmented, the leader last. A learner refuses the request. */
  private List<MemberHealth> members() {
    return cluster.health().answering().stream()
        .filter(member -> member.state() != MemberState.LEARNER)
        .sorted(Comparator.comparing(member -> member.state() == MemberState.LEADER))
        .toList();
  }

  @Override
  public ActionPlan plan() throws InterruptedException {
    return ActionPlan.of(
            "First, compact at revision " + Formats.number(revision) + ". " + compactionEffect(),
            "Then defragment "
                + members().stream().map(MemberHealth::name).collect(Collectors.joining(", "))
                + ". One member at a time answers no requests, and its disk needs room for a copy of the data in use.",
            "Last, disarm NOSPACE if every member is below its quota. No current key or value is deleted.")
        .withCommands(
            CommandLines.withCluster(
                new ShellCommand("etcdctl compact --physical").words(Long.toString(revision)),
                cluster),
            CommandLines.withCluster(new ShellCommand("etcdctl defrag"), cluster),
            CommandLines.withCluster(new ShellCommand("etcdctl alarm disarm"), cluster));
  }

  private String compactionEffect() throws InterruptedException {
    long compacted = Math.max(1, new CompactionProbe(cluster.connection()).compactRevision());
    String effect =
        revision <= compacted
            ? "That frees nothing, since the history begins at revision "
                + Formats.number(compacted)
                + " already."
            : "The cluster forgets the history of "
                + Formats.count(revision - compacted, "revision")
                + " for good, and clients that watch from before it must list their keys again.";
    long later = cluster.health().revision() - revision;
    return later > 0
        ? effect + " It keeps the history of the " + Formats.count(later, "later revision") + "."
        : effect;
  }

  @Override
  public String run(Consumer<String> progress) {
    List<MemberHealth> members = members();
    List<String> sizes = new ArrayList<>();
    boolean full = false;
    for (MemberHealth member : members) {
      requireAllWell(members);
      long size = shrink(member, progress);
      full |= size >= member.quotaBytes();
      sizes.add(
          member.name()
              + " from "
              + Formats.bytes((double) member.sizeBytes())
              + " to "
              + Formats.bytes((double) size));
    }
    String result = "Shrank " + String.join(", ", sizes);
    if (full) {
      throw new LodestoneException(
          result + ", which is not below the quota",
          "find large keys under Usage and delete them, then free space again; or raise --quota-backend-bytes");
    }
    return result + ". " + new DisarmAction(cluster, AlarmType.NOSPACE.name()).run(progress);
  }

  /** The next member may pause only while the others can form a quorum without it. */
  private void requireAllWell(List<MemberHealth> members) {
    for (MemberHealth member : members) {
      long unused = cluster.connection().revision(Endpoint.parse(member.endpoint()));
    }
  }

  /** Compacts and defragments one member, and returns the size of its database afterwards. */
  private long shrink(MemberHealth member, Consumer<String> progress) {
    Endpoint endpoint = Endpoint.parse(member.endpoint());
    progress.accept("compacting " + member.name());
    compact(endpoint);
    progress.accept("defragmenting " + member.name());
    try (EtcdConnection alone = cluster.connection().alone(endpoint)) {
      alone.defragment(endpoint);
      return alone.status(endpoint).getDbSize();
    }
  }

  /**
   * Returns when this member has deleted the old versions. If the cluster is compacted already,
   * etcd refuses the request, but only after the member has finished that compaction.
   */
  private void compact(Endpoint endpoint) {
    ClientOptions source = cluster.config().source().withEndpoints(List.of(endpoint));
    CompactionRequest request =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    try (EtcdConnection patient =
        EtcdConnection.open(source.withTimeouts(source.connectTimeout(), LONGEST_COMPACTION))) {
      CompactionResponse unused = patient.ask(endpoint, KVGrpc.getCompactMethod(), request);
    } catch (StoreException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
    }
  }
}
