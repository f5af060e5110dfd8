package io.lodestone.backup;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.backup.MemberSurvey.Voter;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.MemberList;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
record ClusterSplit(Voter alone, MemberSurvey peers) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSplit.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int RECORDED_LISTS = 16;

  private record Answer(Voter voter, List<Long> listed) {}

  /** Asks at the recorded members' URLs and the endpoints. Empty if no member runs alone. */
  static Optional<ClusterSplit> find(EtcdConnection cluster, LineageNotes notes)
      throws IOException {
    Map<Long, Answer> answers = new LinkedHashMap<>();
    for (Endpoint endpoint : addresses(cluster, notes)) {
      ask(cluster, endpoint).ifPresent(one -> answers.putIfAbsent(one.voter().id(), one));
    }
    List<Answer> others = answers.values().stream().filter(one -> one.listed().size() > 1).toList();
    Set<Long> ids = new HashSet<>();
    others.forEach(one -> ids.addAll(one.listed()));
    MemberSurvey peers = new MemberSurvey(ids, others.stream().map(Answer::voter).toList());
    return answers.values().stream()
        .filter(one -> one.listed().size() == 1)
        .findFirst()
        .map(one -> new ClusterSplit(one.voter(), peers));
  }

  /**
   * Whether the peers have a quorum and the backup's last change. Fails if enough peers for a
   * quorum answer, but serve no read now.
   */
  boolean continuesOnPeers(EtcdConnection cluster, LogEnd end) throws InterruptedException {
    boolean electing =
        peers.withLeader().isEmpty() && 2 * peers.reachable().size() > peers.ids().size();
    for (Voter peer : electing ? peers.reachable() : peers.withLeader()) {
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

  private static boolean continuesOn(Voter voter, EtcdConnection cluster, LogEnd end)
      throws InterruptedException {
    try (EtcdConnection member = cluster.pinned(voter.endpoint(), voter.id())) {
      return end.isContinuedBy(member);
    }
  }

  boolean hasPeers() {
    return !peers.reachable().isEmpty();
  }

  /** The single member counts as a voter even after its removal, so that it stays excluded. */
  MemberSurvey survey() {
    Set<Long> ids = new HashSet<>(peers.ids());
    ids.add(alone.id());
    return new MemberSurvey(ids, peers.reachable());
  }

  /** Keeps to the configured scheme, so that a password meant for TLS is never sent without it. */
  private static Set<Endpoint> addresses(EtcdConnection cluster, LineageNotes notes)
      throws IOException {
    String scheme = cluster.endpoints().stream().anyMatch(Endpoint::tls) ? "https://" : "http://";
    // The newest list may already be the single member's.
    List<String> urls =
        notes.newest(MemberList.SERIES, MemberList.class, RECORDED_LISTS).stream()
            .filter(list -> list.members().size() > 1)
            .limit(1)
            .flatMap(list -> list.members().stream())
            .flatMap(member -> member.clientUrls().stream())
            .filter(url -> url.startsWith(scheme))
            .toList();
    Set<Endpoint> addresses = new LinkedHashSet<>();
    for (String url : urls) {
      try {
        if (urls.indexOf(url) == urls.lastIndexOf(url)) { // Otherwise members share it.
          addresses.add(Endpoint.parse(url));
        }
      } catch (LodestoneException e) {
        LOG.atDebug().setCause(e).log("a member advertises an unusable URL");
      }
    }
    addresses.addAll(cluster.endpoints());
    return addresses;
  }

  private static Optional<Answer> ask(EtcdConnection cluster, Endpoint endpoint) {
    try (EtcdConnection member =
        EtcdConnection.open(
            cluster.options().withTimeouts(TIMEOUT, TIMEOUT).withEndpoints(List.of(endpoint)))) {
      member.expectCluster(cluster.clusterId());
      StatusResponse status = member.status(endpoint);
      long id = status.getHeader().getMemberId();
      member.expectMember(endpoint, id);
      List<Member> voters =
          member.memberList().stream().filter(one -> !one.getIsLearner()).toList();
      List<Long> listed = voters.stream().map(Member::getID).toList();
      return voters.stream()
          .filter(one -> one.getID() == id)
          .findFirst()
          .map(one -> new Answer(new Voter(one.getName(), endpoint, status), listed));
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).addKeyValue("member", endpoint).log("a member does not answer");
      return Optional.empty();
    }
  }
}
