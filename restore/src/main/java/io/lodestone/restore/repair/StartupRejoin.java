package io.lodestone.restore.repair;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.member.Membership;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.rejoin.RemainingCluster;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.RejoinJournal;
import io.lodestone.restore.swap.DataReplacement;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Replaces a lost member in its cluster before etcd starts. Nobody is left to promote a learner
 * then, so the successor is a voter at once. That risks no quorum: it takes the place of a voter
 * that was down, and those that run are a majority without it. Its new id keeps Raft from counting
 * on the lost log. Used once.
 */
record StartupRejoin(RepairFindings found, RepairThrottle throttle, RepairListener listener) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * Returns false if nothing was lost: the member was just added, with settings that would not let
   * etcd join.
   */
  boolean run() throws IOException, InterruptedException {
    RemainingCluster cluster = findCluster();
    try (Membership members = found.member().membership(cluster.id(), cluster.voters(), TIMEOUT)) {
      if (members.hasCorruptAlarm()) {
        throw refusal("the cluster has a CORRUPT alarm, or a migration has fenced it");
      }
      if (!cluster.absent().isEmpty() && !members.addsWhileVoterIsDown()) {
        // It would remove the member, and then refuse its successor.
        cluster.requireAllVoters(
            "etcd before 3.5.30 and 3.6.11 adds no member while a voter is down");
      }
      members.requireJoinableRelease();
      Optional<String> shortage =
          members.checkQuota(found.starting().quota().orElse(BackendQuota.ASSUMED));
      throttle.beginCostlyWork();
      members.requireEqualVoters();
      // The comparison can take minutes.
      if (!findCluster().hasMembersOf(cluster)) {
        throw refusal("the cluster's members have just changed");
      }
      found.requireStopped();
      boolean isNew = isNewPod(cluster);
      replace(cluster, members, shortage);
      return !isNew;
    }
  }

  /** A member gets its name and client URLs when it first runs. */
  private boolean isNewPod(RemainingCluster cluster) {
    return found.site().isContainer()
        && found.data().state() == DataCondition.State.MISSING
        && !found.hadData()
        && cluster
            .own()
            .filter(own -> own.name().isEmpty() && own.clientUrls().isEmpty())
            .isPresent();
  }

  private RemainingCluster findCluster() throws IOException, InterruptedException {
    RemainingCluster cluster =
        RemainingCluster.findQuorum(
            found.installation(),
            found.member().peers(),
            List.of(),
            found.otherMembers(),
            HostMap.NONE);

    if (found.clusterId().contradicts(cluster.id())) {
      throw refusal(
          "the member belonged to cluster "
              + found.clusterId()
              + ", but the others belong to "
              + cluster.id());
    }
    if (cluster.revision() < found.revision()) {
      throw RepairFindings.doubt(
          "the member had revision "
              + found.revision()
              + ", but the others have only "
              + cluster.revision());
    }
    // Under Bitnami's scripts, every pod is meant to be a member, and their hook removes it at a
    // stop.
    boolean mayBeUnlisted =
        found.starting().scripts().isPresent()
            || found.site().journal().attemptedClusterIds().contains(cluster.id().value());
    if (!cluster
        .own()
        .map(own -> RemainingCluster.isAt(found.installation(), own) && !own.learner())
        .orElse(mayBeUnlisted)) {
      throw refusal("cluster " + cluster.id() + " has no voter at this member's address");
    }
    if (cluster.voters().size() < 2) {
      throw refusal("the cluster has only one other voter");
    }
    return cluster;
  }

  private void replace(RemainingCluster cluster, Membership members, Optional<String> shortage)
      throws IOException, InterruptedException {
    RepairSite site = found.site();
    DataReplacement swap =
        site.begin(
            found.data(),
            cluster.id(),
            "It has rejoined cluster " + cluster.id() + ", and no write was lost");
    if (shortage.isPresent()) {
      site.addToReport(cluster.id(), shortage.get());
    }
    Optional<String> oldId = cluster.own().map(MemberList.Entry::id);
    AtomicLong newId = new AtomicLong();
    // The staging folders exist before the cluster is changed, which shows that the volumes take
    // writes.
    swap.stage(
        found.installation().user(),
        staged -> {
          if (oldId.isPresent()) {
            listener.rejoinStep(RejoinStep.REMOVE);
            members.remove(Membership.parseId(oldId.get()));
          }
          newId.set(members.addVoter());
          members.writeEmptyLog(staged, newId.get());
          if (found.starting().scripts().isPresent()) {
            BitnamiScripts.writeMemberId(staged.data(), newId.get());
          }
        });
    listener.rejoinStep(RejoinStep.REPLACE);
    swap.install();
    if (found.state().isPresent()) {
      // An undo must know that the last recovery's member is gone.
      found
          .state()
          .get()
          .write(
              new RejoinJournal(
                  RejoinJournal.VERSION,
                  found.installation(),
                  cluster.id().toString(),
                  cluster.voters(),
                  oldId,
                  Optional.of(Long.toHexString(newId.get())),
                  site.journal().attempt().orElseThrow().aside(),
                  Optional.empty(),
                  RejoinJournal.Stage.DONE,
                  Optional.empty(),
                  site.now()));
    }
  }

  private static LodestoneException refusal(String reason) {
    return new LodestoneException(
            reason, "if the member belongs in that cluster, rejoin it by hand")
        .remediedBy(RecoveryRemedy.REJOIN);
  }
}
