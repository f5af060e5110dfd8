package io.lodestone.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who the members of a cluster are, who answers, and who leads. Immutable.
 *
 * <p>A member is known by the id in its answer, since an address may lead to any member, and to
 * another one with each connection. So calls that are meant for a member that was found here still
 * need {@link EtcdConnection#pinned}.
 *
 * @param members the member list; empty if only the endpoints were asked
 * @param answers one for each address that has answered, in the order in which they were asked
 * @param failures why the other addresses have not answered, in the same order
 */
@NullMarked
public record ClusterSurvey(
    List<Member> members, List<MemberStatus> answers, Map<Endpoint, LodestoneException> failures) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSurvey.class);

  /** The hint for an endpoint that leads to several members. */
  public static final String USE_OWN_ENDPOINTS =
      "use the members' own endpoints, not a Service or a load balancer";

  public ClusterSurvey {
    members = List.copyOf(members);
    answers = List.copyOf(answers);
    failures = Collections.unmodifiableMap(new LinkedHashMap<>(failures));
  }

  /**
   * Reads the member list, and asks each endpoint for its status. Fails if no member lists them.
   */
  public static ClusterSurvey of(EtcdConnection cluster) {
    return of(cluster.memberList(), cluster.endpoints(), cluster::status);
  }

  /** Asks each endpoint for its status, and nothing else. */
  public static ClusterSurvey ofEndpoints(EtcdConnection cluster) {
    return of(List.of(), cluster.endpoints(), cluster::status);
  }

  /** Asks these endpoints, one after the other, which of {@code members} they lead to. */
  public static ClusterSurvey of(
      List<Member> members, List<Endpoint> endpoints, Function<Endpoint, StatusResponse> ask) {
    List<MemberStatus> answers = new ArrayList<>();
    Map<Endpoint, LodestoneException> failures = new LinkedHashMap<>();
    for (Endpoint endpoint : endpoints) {
      try {
        StatusResponse status = ask.apply(endpoint);
        String name =
            find(members, status.getHeader().getMemberId()).map(Member::getName).orElse("");
        answers.add(new MemberStatus(name, endpoint, status));
      } catch (LodestoneException e) {
        LOG.atDebug().setCause(e).addKeyValue("endpoint", endpoint).log("a member does not answer");
        failures.put(endpoint, e);
      }
    }
    return new ClusterSurvey(members, answers, failures);
  }

  /**
   * Also asks the voters at the URLs that they advertise, unless the endpoints lead to one voter
   * each. A password that is meant for TLS is never sent without it.
   *
   * @param timeout for each URL, which may be unreachable from here
   */
  public ClusterSurvey withAdvertisedUrls(EtcdConnection cluster, Duration timeout) {
    boolean complete = reachable().size() == voters().size();
    ClusterSurvey extended = this;
    for (Member voter : voters()) {
      boolean settled =
          reachable().stream()
              .filter(known -> known.id() == voter.getID() && !isAmbiguous(known))
              .anyMatch(known -> complete || isDirect(known));
      List<Endpoint> urls =
          AdvertisedUrls.ownOf(voter, members).stream()
              .filter(url -> url.tls() || !cluster.options().usesTls())
              .filter(url -> !cluster.endpoints().contains(url))
              .sorted(Comparator.comparing(Endpoint::tls))
              .toList();
      if (!settled) {
        extended = extended.search(voter, urls, url -> statusAt(url, cluster, timeout));
      }
    }
    return extended;
  }

  private static StatusResponse statusAt(Endpoint url, EtcdConnection cluster, Duration timeout) {
    try (EtcdConnection alone = cluster.at(url, timeout)) {
      return alone.status(url);
    }
  }

  /**
   * Also reconnects to the endpoints in search of the voters that have not answered, as behind a
   * Service. Several voters may then have the same endpoint.
   */
  public ClusterSurvey withSharedAddresses(EtcdConnection cluster) {
    ClusterSurvey extended = this;
    for (Member voter : unreachable()) {
      extended = extended.search(voter, cluster.endpoints(), at -> statusOf(voter, at, cluster));
    }
    return extended;
  }

  private static StatusResponse statusOf(Member member, Endpoint endpoint, EtcdConnection cluster) {
    try (EtcdConnection pinned = cluster.pinned(endpoint, member.getID())) {
      return pinned.status(endpoint);
    }
  }

  /** Adds the first answer of this member, and the failures before it. */
  private ClusterSurvey search(
      Member member, List<Endpoint> addresses, Function<Endpoint, StatusResponse> ask) {
    List<MemberStatus> found = new ArrayList<>(answers);
    Map<Endpoint, LodestoneException> failed = new LinkedHashMap<>(failures);
    for (Endpoint address : addresses) {
      ClusterSurvey there = of(members, List.of(address), ask);
      failed.putAll(there.failures);
      if (there.reaches(member.getID())) {
        found.addAll(there.answers);
        break;
      }
    }
    return new ClusterSurvey(members, found, failed);
  }

  public List<Member> voters() {
    return members.stream().filter(member -> !member.getIsLearner()).toList();
  }

  public Set<Long> voterIds() {
    return voters().stream().map(Member::getID).collect(Collectors.toUnmodifiableSet());
  }

  /** The voters that have answered, each once, at an address of its own if there is one. */
  public List<MemberStatus> reachable() {
    Map<Long, MemberStatus> best = new LinkedHashMap<>();
    for (MemberStatus answer : answers) {
      best.merge(
          answer.id(),
          answer,
          (first, next) -> isAmbiguous(first) || isDirect(next) ? next : first);
    }
    best.keySet().retainAll(voterIds());
    return List.copyOf(best.values());
  }

  /** The voters that have not answered. */
  public List<Member> unreachable() {
    return voters().stream().filter(voter -> !reaches(voter.getID())).toList();
  }

  /** The voters that have answered, and know a leader. */
  public List<MemberStatus> withLeader() {
    return reachable().stream().filter(MemberStatus::hasLeader).toList();
  }

  public boolean reaches(long memberId) {
    return answers.stream().anyMatch(answer -> answer.id() == memberId);
  }

  public boolean reachesMajority() {
    return 2 * reachable().size() > voters().size();
  }

  /** The leader, if it has answered. A deposed one may not know yet, so the highest term wins. */
  public Optional<MemberStatus> leader() {
    return answers.stream()
        .filter(MemberStatus::leads)
        .max(Comparator.comparingLong(answer -> answer.status().getRaftTerm()));
  }

  /** The alarms that any member knows of. */
  public List<AlarmMember> alarms() {
    return answers.stream().flatMap(answer -> answer.alarms().stream()).distinct().toList();
  }

  /** Fails with the reason of the first address that has not answered. */
  @CanIgnoreReturnValue
  public ClusterSurvey requireAll() {
    return failIf(failure -> true);
  }

  /** Fails if a member has refused to answer, as for a wrong password. One that is away passes. */
  @CanIgnoreReturnValue
  public ClusterSurvey requireNoRefusal() {
    return failIf(failure -> !UnavailableException.isAbsence(failure));
  }

  private ClusterSurvey failIf(Predicate<LodestoneException> fatal) {
    for (LodestoneException failure : failures.values()) {
      if (fatal.test(failure)) {
        throw failure;
      }
    }
    return this;
  }

  private boolean isAmbiguous(MemberStatus answer) {
    return AdvertisedUrls.isAmbiguous(answer.endpoint(), members);
  }

  /** Whether the answer came from the member's own URL, or from that port of this machine. */
  private boolean isDirect(MemberStatus answer) {
    Endpoint used = answer.endpoint();
    return find(members, answer.id()).stream()
        .flatMap(member -> AdvertisedUrls.ownOf(member, members).stream())
        .anyMatch(url -> url.equals(used) || (used.isLocal() && url.port() == used.port()));
  }

  private static Optional<Member> find(List<Member> members, long id) {
    return members.stream().filter(member -> member.getID() == id).findFirst();
  }
}
