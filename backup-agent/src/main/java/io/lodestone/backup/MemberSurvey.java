package io.lodestone.backup;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberLocator;
import io.lodestone.repository.divergence.DivergedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The voting members of a cluster, and where they answer. Immutable.
 *
 * @param ids those of all voters
 * @param reachable empty if there is only one voter, or if the endpoints lead only to a replica
 */
@NullMarked
record MemberSurvey(Set<Long> ids, List<Voter> reachable) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberSurvey.class);
  private static final Duration ADVERTISED_TIMEOUT = Duration.ofSeconds(2);

  record Voter(String name, Endpoint endpoint, StatusResponse status) {
    long id() {
      return status.getHeader().getMemberId();
    }

    DivergedMember asDiverged() {
      return new DivergedMember(Long.toHexString(id()), name, endpoint.toString());
    }
  }

  /** Asks at the connection's endpoints, and at the members' own URLs where those are better. */
  static MemberSurvey of(EtcdConnection cluster) {
    List<Member> members = cluster.memberList();
    Set<Long> ids =
        members.stream()
            .filter(one -> !one.getIsLearner())
            .map(Member::getID)
            .collect(Collectors.toSet());
    if (ids.size() < 2) {
      return new MemberSurvey(ids, List.of());
    }
    MemberLocator locator = MemberLocator.ask(cluster, members);
    List<MemberLocator.Located> found =
        locator.atEndpoints().isEmpty() ? List.of() : locator.findAll(ADVERTISED_TIMEOUT);
    locator.failures().forEach(e -> LOG.atDebug().setCause(e).log("a member does not answer"));
    return new MemberSurvey(
        ids,
        found.stream()
            .map(one -> new Voter(one.member().getName(), one.endpoint(), one.status()))
            .toList());
  }

  /**
   * Like {@link #of}, but if that finds only a minority, reconnects to the endpoints in search of
   * the others, as behind a Service. Several voters may then have the same endpoint.
   */
  static MemberSurvey includingSharedAddresses(EtcdConnection cluster) {
    MemberSurvey direct = of(cluster);
    if (direct.reachable.isEmpty() || 2 * direct.reachable.size() > direct.ids.size()) {
      return direct;
    }
    List<Voter> found = new ArrayList<>(direct.reachable);
    for (Member member : cluster.memberList()) {
      if (direct.ids.contains(member.getID()) && !direct.reaches(member.getID())) {
        findBehindEndpoints(cluster, member).ifPresent(found::add);
      }
    }
    return new MemberSurvey(direct.ids, List.copyOf(found));
  }

  private static Optional<Voter> findBehindEndpoints(EtcdConnection cluster, Member member) {
    for (Endpoint endpoint : cluster.endpoints()) {
      try (EtcdConnection pinned = cluster.pinned(endpoint, member.getID())) {
        return Optional.of(new Voter(member.getName(), endpoint, pinned.status(endpoint)));
      } catch (LodestoneException e) {
        LOG.atDebug().setCause(e).log("an endpoint does not lead to a member");
      }
    }
    return Optional.empty();
  }

  /** Whether all reachable members are small enough for HashKV. */
  boolean isHashable(SourceHashPolicy policy) {
    return reachable.stream().allMatch(one -> one.status().getDbSizeInUse() <= policy.maxBytes());
  }

  /**
   * How long a scan may take, with its retries: 15 minutes, and 2 s for each MiB. Empty if the
   * members need no scan, or too few of them have a leader.
   */
  Optional<Duration> scanTimeLimit(SourceHashPolicy policy) {
    if (policy.interval().isEmpty() || isHashable(policy) || withLeader().size() < 2) {
      return Optional.empty();
    }
    long bytes =
        reachable.stream().mapToLong(one -> one.status().getDbSizeInUse()).max().orElseThrow();
    return Optional.of(Duration.ofMinutes(15).plusSeconds(2 * (bytes >> 20)));
  }

  List<Voter> withLeader() {
    return reachable.stream().filter(one -> one.status().getLeader() != 0).toList();
  }

  /** Fails with the reason if no member told its status, which etcd may refuse to all but root. */
  void requireStatusAccess(EtcdConnection cluster) {
    if (ids.size() > 1 && reachable.isEmpty()) {
      StatusResponse unused = cluster.status(cluster.endpoints().get(0));
    }
  }

  boolean reaches(long id) {
    return reachable.stream().anyMatch(voter -> voter.id() == id);
  }

  /** Each member's status lists all alarms, as in {@code memberID:42 alarm:CORRUPT}. */
  boolean isNamedByCorruptAlarm(long id) {
    Pattern alarm =
        Pattern.compile("memberID: ?" + Long.toUnsignedString(id) + "\\s+alarm: ?CORRUPT");
    return reachable.stream()
        .flatMap(voter -> voter.status().getErrorsList().stream())
        .anyMatch(alarm.asPredicate());
  }
}
