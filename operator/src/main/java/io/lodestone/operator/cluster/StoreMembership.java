package io.lodestone.operator.cluster;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.members.MemberChanges;
import io.lodestone.operator.access.DataVolume;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.access.References;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.ConditionException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Takes one step from the members that the chart's store has towards those that it should have.
 * Each step follows from what the cluster and its pods are now, so any operator can take the next
 * one.
 *
 * <p>Two orders of reading make that safe. Pods are read after the members: a member that has
 * started is never mistaken for the lost predecessor of its own pod. A claim is read before the
 * members: it is deleted only if it was there when its member was gone already. Used once.
 */
final class StoreMembership {
  private final KubernetesClient client;
  private final References references;
  private final ClusterResource resource;
  private final int wanted;
  private final MemberPods pods;
  private final DataVolume volume;

  StoreMembership(
      KubernetesClient client, References references, ClusterResource resource, int wanted) {
    this.client = client;
    this.references = references;
    this.resource = resource;
    this.wanted = wanted;
    this.pods = references.memberPods(resource).orElseThrow();
    this.volume = DataVolume.of(pods, Optional.empty());
  }

  /** Returns what was done or is waited for. The assessment holds once nothing is left to do. */
  Assessment step() throws IOException {
    if (pods.set().getSpec().getTemplate().getSpec().getInitContainers().stream()
        .noneMatch(one -> one.getName().equals(StorePod.PROBE))) {
      throw new ConditionException(
          "InvalidSpec",
          "the StatefulSet " + pods.spec().name() + " is not the store from Lodestone's chart",
          "omit members");
    }
    if (wanted == 0) {
      return pods.replicas() == 0 ? Assessment.yes("Stopped", "no pod is running") : stop();
    }
    if (pods.replicas() == 0) {
      return scaleTo(Math.max(1, claimedOrdinals()));
    }
    Optional<StorePod> founder = pod(0).filter(StorePod::awaitsAdmission);
    if (founder.isPresent() && pods.replicas() == 1 && claimedOrdinals() <= 1) {
      founder.get().admit("new", List.of(entry(0)));
      return scaling(pods.name(0) + " is starting a new cluster");
    }
    Optional<PersistentVolumeClaim> spare = claim(pods.replicas());
    try (EtcdConnection cluster = EtcdConnection.open(references.connection(resource))) {
      List<Member> members;
      try {
        members =
            cluster
                .read(
                    ClusterGrpc.getMemberListMethod(),
                    MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
      } catch (LodestoneException e) {
        return withoutQuorum(e);
      }
      return change(MemberChanges.of(cluster), members, spare);
    }
  }

  /**
   * Starts the pods of all volumes, since a majority may need them: after a new installation, for
   * example.
   */
  private Assessment withoutQuorum(LodestoneException cause) {
    int claimed = claimedOrdinals();
    if (claimed > pods.replicas()) {
      return scaleTo(claimed);
    }
    long empty =
        IntStream.range(0, pods.replicas())
            .filter(ordinal -> pod(ordinal).filter(StorePod::awaitsAdmission).isPresent())
            .count();
    return pods.replicas() > 1 && 2 * empty > pods.replicas()
        ? Assessment.no(
            "QuorumLost",
            empty
                + " of "
                + pods.replicas()
                + " members have lost their volumes; create an EtcdRestore with"
                + " volumes.replace: ifLost")
        : Assessment.failure("Starting", cause);
  }

  private Assessment change(
      MemberChanges cluster, List<Member> members, Optional<PersistentVolumeClaim> spare) {
    int replicas = pods.replicas();
    if (IntStream.range(replicas, MemberPods.MAX_MEMBERS)
        .anyMatch(ordinal -> member(members, ordinal).isPresent())) {
      return scaleTo(replicas + 1); // somebody has scaled the StatefulSet itself
    }
    if (IntStream.range(0, replicas).allMatch(ordinal -> member(members, ordinal).isEmpty())) {
      throw new ConditionException(
          "InvalidSpec", "no member has a peer URL like " + pods.peerUrl(0), "correct peerUrl");
    }
    if (spare.isPresent()) {
      // A pod that another operator has started meanwhile would have changed the StatefulSet.
      if (references.memberPods(resource).orElseThrow().replicas() == replicas) {
        client
            .resource(spare.get())
            .lockResourceVersion(spare.get().getMetadata().getResourceVersion())
            .delete();
      }
      return scaling("deleting the claim of the removed member " + pods.name(replicas));
    }
    Optional<Member> last = member(members, replicas - 1);
    if (last.isEmpty()
        && (replicas > wanted || pod(replicas - 1).filter(StorePod::hasData).isPresent())) {
      return scaleTo(replicas - 1);
    }
    Optional<Assessment> joining = join(cluster, members, Math.min(replicas, wanted));
    if (joining.isPresent()) {
      return joining.get();
    }
    if (replicas > wanted) {
      cluster.remove(last.orElseThrow().getID());
      return scaleTo(replicas - 1);
    }
    return replicas < wanted
        ? scaleTo(replicas + 1)
        : Assessment.yes("Scaled", "has " + Quantities.count(wanted, "member"));
  }

  /** Brings the first {@code count} pods closer to being voters; empty if they all are. */
  private Optional<Assessment> join(MemberChanges cluster, List<Member> members, int count) {
    List<Optional<StorePod>> all = IntStream.range(0, pods.replicas()).mapToObj(this::pod).toList();
    // A cluster takes no new member while it waits for lost ones.
    for (int ordinal = 0; ordinal < all.size(); ordinal++) {
      Optional<Member> started =
          member(members, ordinal)
              .filter(member -> !member.getIsLearner() || member.getClientURLsCount() > 0);
      if (started.isPresent() && all.get(ordinal).filter(StorePod::awaitsAdmission).isPresent()) {
        cluster.remove(started.get().getID());
        return Optional.of(
            Assessment.no(
                "VolumeLost", "replacing " + pods.name(ordinal) + ", whose volume is empty"));
      }
      all.get(ordinal).ifPresent(StorePod::withdrawFlags);
    }
    // A cluster has one learner at a time, so that one comes first.
    return IntStream.range(0, count)
        .boxed()
        .filter(ordinal -> member(members, ordinal).map(Member::getIsLearner).orElse(true))
        .min(Comparator.comparing(ordinal -> member(members, ordinal).isEmpty()))
        .map(ordinal -> advance(cluster, members, ordinal, all.get(ordinal)));
  }

  private Assessment advance(
      MemberChanges cluster, List<Member> members, int ordinal, Optional<StorePod> pod) {
    String name = pods.name(ordinal);
    Optional<Member> learner = member(members, ordinal);
    if (pod.filter(StorePod::awaitsAdmission).isPresent()) {
      if (learner.isEmpty()) {
        Member unused = cluster.addLearner(List.of(pods.peerUrl(ordinal)));
      }
      pod.get()
          .admit(
              "existing",
              IntStream.range(0, MemberPods.MAX_MEMBERS)
                  .filter(one -> one == ordinal || member(members, one).isPresent())
                  .mapToObj(this::entry)
                  .toList());
      return scaling(name + " is joining as a learner");
    }
    if (learner.isEmpty() && pod.filter(StorePod::hasData).isPresent()) {
      return Assessment.no(
          "MemberRemoved",
          name
              + " has data, but is not a member; delete its claim and the pod, and it will rejoin");
    }
    if (learner.filter(member -> member.getClientURLsCount() > 0).isEmpty()) {
      return scaling("waiting for the pod " + name + " to start");
    }
    cluster.promote(learner.get().getID());
    return scaling(name + " has become a voter");
  }

  private Optional<Member> member(List<Member> members, int ordinal) {
    return members.stream()
        .filter(member -> member.getPeerURLsList().contains(pods.peerUrl(ordinal)))
        .findFirst();
  }

  private Optional<StorePod> pod(int ordinal) {
    return references.find(Pod.class, pods.name(ordinal)).map(pod -> new StorePod(client, pod));
  }

  private Optional<PersistentVolumeClaim> claim(int ordinal) {
    return references.find(PersistentVolumeClaim.class, volume.claimName(ordinal));
  }

  /** How many pods it takes to use every claim that there is. */
  private int claimedOrdinals() {
    return IntStream.range(0, MemberPods.MAX_MEMBERS)
            .filter(ordinal -> claim(ordinal).filter(one -> !one.isMarkedForDeletion()).isPresent())
            .max()
            .orElse(-1)
        + 1;
  }

  private String entry(int ordinal) {
    return pods.name(ordinal) + "=" + pods.peerUrl(ordinal);
  }

  private Assessment stop() {
    pods.stop(client);
    return scaling("running 0 pods, scaling to 0");
  }

  private Assessment scaleTo(int replicas) {
    pods.scale(client, replicas);
    return scaling("running " + Quantities.count(replicas, "pod") + ", scaling to " + wanted);
  }

  private static Assessment scaling(String message) {
    return Assessment.no("Scaling", message);
  }
}
