package io.lodestone.backup;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.AdvertisedUrls;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.MemberList;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member that runs as a cluster of one, and its former peers. A founder that restarts empty has
 * the old cluster id but lists only itself, so its member list does not lead to them. Immutable.
 *
 * @param peers the voters that the other members list, and those of the others that answer
 */
@NullMarked
record ClusterSplit(MemberStatus alone, ClusterSurvey peers) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSplit.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int RECORDED_LISTS = 16;

  /** Asks at the recorded members' URLs and the endpoints. Empty if no member runs alone. */
  static Optional<ClusterSplit> find(EtcdConnection cluster, LineageNotes notes)
      throws IOException {
    Map<Long, ClusterSurvey> views = new LinkedHashMap<>();
    for (Endpoint endpoint : addresses(cluster, notes)) {
      ask(cluster, endpoint).ifPresent(view -> views.putIfAbsent(view.answers().get(0).id(), view));
    }
    List<ClusterSurvey> others =
        views.values().stream().filter(view -> view.voters().size() > 1).toList();
    ClusterSurvey peers =
        withVoters(
            others.stream().flatMap(view -> view.voters().stream()),
            others.stream().flatMap(view -> view.answers().stream()).toList());
    return views.values().stream()
        .filter(view -> view.voters().size() == 1)
        .findFirst()
        .map(view -> new ClusterSplit(view.answers().get(0), peers));
  }

  private static ClusterSurvey withVoters(Stream<Member> voters, List<MemberStatus> answers) {
    Map<Long, Member> byId = new LinkedHashMap<>();
    voters.forEach(voter -> byId.putIfAbsent(voter.getID(), voter));
    return new ClusterSurvey(List.copyOf(byId.values()), answers, Map.of());
  }

  /**
   * Whether the peers have a quorum and the backup's last change. Fails if enough peers for a
   * quorum answer, but serve no read now.
   */
  boolean continuesOnPeers(EtcdConnection cluster, LogEnd end) throws InterruptedException {
    boolean electing = peers.withLeader().isEmpty() && peers.reachesMajority();
    for (MemberStatus peer : electing ? peers.reachable() : peers.withLeader()) {
      if (continuesOn(peer, cluster, end)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the single member lacks the backup's last change, which its peers have. */
  boolean hasEmptiedMember(EtcdConnection cluster, LogEnd end) throws InterruptedException {
    return continuesOnPeers(cluster, end) && !continuesOn(alone, cluster, end);
  }

  private static boolean continuesOn(MemberStatus voter, EtcdConnection cluster, LogEnd end)
      throws InterruptedException {
    try (EtcdConnection member = cluster.pinned(voter.endpoint(), voter.id())) {
      return end.isContinuedBy(member);
    }
  }

  boolean hasPeers() {
    return !peers.reachable().isEmpty();
  }

  /** The single member counts as a voter even after its removal, so that it stays excluded. */
  ClusterSurvey survey() {
    Member single = Member.newBuilder().setID(alone.id()).build();
    return withVoters(Stream.concat(peers.members().stream(), Stream.of(single)), peers.answers());
  }

  private static Set<Endpoint> addresses(EtcdConnection cluster, LineageNotes notes)
      throws IOException {
    // The newest list may already be the single member's.
    List<Endpoint> urls =
        notes.newest(MemberList.SERIES, MemberList.class, RECORDED_LISTS).stream()
            .filter(list -> list.members().size() > 1)
            .limit(1)
            .flatMap(list -> list.members().stream())
            .flatMap(one -> AdvertisedUrls.usableWith(cluster.options(), one.clientUrls()).stream())
            .toList();
    Set<Endpoint> addresses = new LinkedHashSet<>(urls);
    addresses.removeIf(url -> Collections.frequency(urls, url) > 1); // Members share it.
    addresses.addAll(cluster.endpoints());
    return addresses;
  }

  /** Returns the member at this endpoint with its own member list; empty unless it is a voter. */
  private static Optional<ClusterSurvey> ask(EtcdConnection cluster, Endpoint endpoint) {
    try (EtcdConnection member = cluster.at(endpoint, TIMEOUT)) {
      StatusResponse status = member.status(endpoint);
      member.expectMember(endpoint, status.getHeader().getMemberId());
      return Optional.of(ClusterSurvey.of(member.memberList(), List.of(endpoint), any -> status))
          .filter(view -> !view.reachable().isEmpty());
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).addKeyValue("member", endpoint).log("a member does not answer");
      return Optional.empty();
    }
  }
}
