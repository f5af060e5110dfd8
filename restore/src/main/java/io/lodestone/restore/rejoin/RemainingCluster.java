package io.lodestone.restore.rejoin;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.peers.Peers;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The cluster that a member rejoins, as its other voters report it. Immutable.
 *
 * @param own the cluster's entry for this machine; empty if it was removed
 * @param voters the client URLs of the other voters that have a leader
 * @param absent the rest of the other voters
 */
public record RemainingCluster(
    ClusterId id,
    long revision,
    Optional<MemberList.Entry> own,
    List<String> voters,
    List<MemberList.Entry> absent) {
  private static final String NEEDS_ALL = "a rejoin needs all other voters";

  /** Like {@link #findQuorum}, but also fails unless all other voters serve. */
  static RemainingCluster find(
      Installation installation,
      Peers probe,
      List<String> clientUrls,
      List<MemberList.Entry> known,
      HostMap map)
      throws IOException, InterruptedException {
    RemainingCluster cluster = findQuorum(installation, probe, clientUrls, known, map);
    cluster.requireAllVoters(NEEDS_ALL);
    return cluster;
  }

  /**
   * Fails with a hint unless the member can be replaced without risk to the quorum.
   *
   * @param clientUrls members to ask first
   * @param known members to ask if those do not respond; may be outdated
   */
  public static RemainingCluster findQuorum(
      Installation installation,
      Peers probe,
      List<String> clientUrls,
      List<MemberList.Entry> known,
      HostMap map)
      throws IOException, InterruptedException {
    PeerStatus contact = contact(installation, probe, clientUrls, known);
    Optional<MemberList.Entry> own = ownEntry(installation, probe, contact.members(), map);
    List<String> voters = new ArrayList<>();
    List<MemberList.Entry> absent = new ArrayList<>();
    for (MemberList.Entry member : contact.members()) {
      if (!own.equals(Optional.of(member))) {
        servingUrl(member, probe, contact.clusterId())
            .ifPresentOrElse(voters::add, () -> absent.add(member));
      }
    }
    // The successor counts as down until it has started.
    if (!absent.isEmpty() && voters.size() <= absent.size() + 1) {
      throw notServing(absent.get(0), absent.size() == 1 ? NEEDS_ALL : "the rest are no quorum");
    }
    if (voters.size() < 2 && own.filter(member -> !member.learner()).isPresent()) {
      throw new LodestoneException(
              "the cluster would lose its quorum when this member, " + own.get().id() + ", stops",
              "remove it while it still runs, then rejoin")
          .remediedBy(RecoveryRemedy.REMOVE_MEMBER);
    }
    return new RemainingCluster(contact.clusterId(), contact.revision(), own, voters, absent);
  }

  private static PeerStatus contact(
      Installation installation, Peers probe, List<String> clientUrls, List<MemberList.Entry> known)
      throws IOException, InterruptedException {
    // A founding member that has lost its data leads an empty cluster of its own.
    Predicate<PeerStatus> usable =
        status ->
            status.state() == PeerStatus.State.HAS_LEADER
                && (status.members().isEmpty()
                    || !status.members().stream().allMatch(member -> isAt(installation, member)));
    List<PeerStatus> found =
        clientUrls.stream()
            .flatMap(url -> probe.askClientPort(url).stream())
            .filter(usable)
            .toList();
    if (found.isEmpty()) {
      found =
          probe
              .probe(
                  known.stream().filter(member -> !isAt(installation, member)).distinct().toList())
              .stream()
              .filter(usable)
              .toList();
    }
    List<PeerStatus> listing =
        found.stream().filter(status -> !status.members().isEmpty()).toList();
    if (listing.isEmpty()) {
      throw new LodestoneException(
              found.isEmpty()
                  ? "found no other member that has a leader"
                  : found.get(0).endpoint() + " does not list its members",
              "a rejoin needs a cluster with a quorum, and a root login if authentication is on")
          .remediedBy(
              clientUrls.isEmpty() && known.stream().allMatch(member -> isAt(installation, member))
                  ? RecoveryRemedy.NAME_HEALTHY_MEMBER
                  : RecoveryRemedy.RECOVER_CLUSTER);
    }
    if (listing.stream().map(PeerStatus::clusterId).distinct().count() > 1) {
      throw new LodestoneException(
              "the other members belong to different clusters: "
                  + listing.stream()
                      .map(status -> status.endpoint() + " to " + status.clusterId())
                      .distinct()
                      .collect(Collectors.joining(", ")),
              "choose the cluster to join")
          .remediedBy(RecoveryRemedy.NAME_HEALTHY_MEMBER);
    }
    return listing.get(0);
  }

  public static boolean isAt(Installation installation, MemberList.Entry member) {
    return !Collections.disjoint(installation.peerUrls(), member.peerUrls());
  }

  /** Matches by peer URL. A machine with a new address replaces the stopped member of its name. */
  private static Optional<MemberList.Entry> ownEntry(
      Installation installation, Peers probe, List<MemberList.Entry> members, HostMap map)
      throws IOException, InterruptedException {
    Optional<MemberList.Entry> byUrl =
        members.stream().filter(member -> isAt(installation, member)).findFirst();
    List<MemberList.Entry> byName =
        members.stream()
            .filter(member -> installation.name().equals(Optional.of(map.newOf(member.name()))))
            .toList();
    if (byUrl.isPresent() || byName.size() != 1) {
      return byUrl;
    }
    if (probe.probe(byName).stream().anyMatch(status -> !status.isFromOtherThan(byName.get(0)))) {
      throw new LodestoneException(
          describe(byName.get(0)) + " has this member's name, and still runs",
          "stop it, or give this member another name");
    }
    return Optional.of(byName.get(0));
  }

  /** Empty if the voter is down or has no leader. Fails for a learner, or in another cluster. */
  private static Optional<String> servingUrl(
      MemberList.Entry member, Peers probe, ClusterId clusterId)
      throws IOException, InterruptedException {
    if (member.learner()) {
      throw new LodestoneException(
              describe(member) + " is a learner, and etcd allows only one",
              "promote or remove it first")
          .remediedBy(RecoveryRemedy.REMOVE_MEMBER);
    }
    Optional<PeerStatus> led =
        probe.probe(List.of(member)).stream()
            .filter(status -> !status.isFromOtherThan(member))
            .filter(status -> status.state() == PeerStatus.State.HAS_LEADER)
            .findFirst();
    if (led.filter(status -> !status.clusterId().equals(clusterId)).isPresent()) {
      throw notServing(member, NEEDS_ALL);
    }
    return led.map(PeerStatus::endpoint);
  }

  /** Whether the same members serve, and as many are absent. */
  public boolean hasMembersOf(RemainingCluster earlier) {
    return own.equals(earlier.own)
        && Set.copyOf(voters).equals(Set.copyOf(earlier.voters))
        && absent.size() == earlier.absent.size();
  }

  /** Fails if a voter is absent, and gives the reason why that matters. */
  public void requireAllVoters(String reason) {
    if (!absent.isEmpty()) {
      throw notServing(absent.get(0), reason);
    }
  }

  private static LodestoneException notServing(MemberList.Entry member, String reason) {
    return new LodestoneException(
            describe(member) + " does not serve this cluster's clients, and " + reason,
            "start it; if it is lost too, remove it, and rejoin it after this one")
        .remediedBy(RecoveryRemedy.REMOVE_MEMBER);
  }

  private static String describe(MemberList.Entry member) {
    return "member "
        + member.id()
        + " ("
        + member.name()
        + ") at "
        + String.join(" and ", member.peerUrls());
  }
}
