package io.lodestone.inspect.space;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the members of a cluster, and asks each for its size and quota. Used once. */
final class MemberSurvey {
  private final EtcdConnection cluster;
  private final Optional<Long> fallbackQuotaBytes;
  private final List<Member> listed;
  private final Map<Long, MemberSpace> found = new LinkedHashMap<>();
  private final List<LodestoneException> failures = new ArrayList<>();

  MemberSurvey(EtcdConnection cluster, Optional<Long> fallbackQuotaBytes) {
    this.cluster = cluster;
    this.fallbackQuotaBytes = fallbackQuotaBytes;
    this.listed = cluster.memberList();
    cluster.endpoints().forEach(endpoint -> ask(cluster, endpoint));
  }

  /** The voters among the endpoints, the leader last. Fails if an endpoint does not answer. */
  List<MemberSpace> named() {
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
    return leaderLast();
  }

  /** The voters among the endpoints that answer. Fails if there is none. */
  List<MemberSpace> answering() {
    return found.isEmpty() ? named() : leaderLast();
  }

  /** All voters, the leader last. Those that no endpoint names are asked where they advertise. */
  List<MemberSpace> all() {
    for (Member member : listed) {
      if (!member.getIsLearner()) {
        find(member);
      }
    }
    return leaderLast();
  }

  List<String> learners() {
    return listed.stream().filter(Member::getIsLearner).map(MemberSurvey::name).toList();
  }

  private List<MemberSpace> leaderLast() {
    return found.values().stream().sorted(Comparator.comparing(MemberSpace::leader)).toList();
  }

  private void find(Member member) {
    for (String url : member.getClientURLsList()) {
      if (!found.containsKey(member.getID()) && mayAsk(url)) {
        Endpoint advertised = Endpoint.parse(url);
        try (EtcdConnection alone = cluster.alone(advertised)) {
          ask(alone, advertised);
        }
      }
    }
    if (!found.containsKey(member.getID())) {
      String reasons =
          failures.stream()
              .map(e -> "; " + e.getMessage())
              .distinct()
              .collect(Collectors.joining());
      throw new LodestoneException(
              "member "
                  + name(member)
                  + " does not report its status, so it is not safe to pause another member"
                  + reasons,
              "start it or remove it from the cluster; if it is running, provide the endpoints"
                  + " of all members, and a user with the root role")
          .remediedBy(ReclaimRemedy.NAME_ENDPOINTS);
    }
  }

  /** A password that was meant for TLS is never sent in the clear. */
  private boolean mayAsk(String url) {
    return url.startsWith("https://")
        || (url.startsWith("http://") && cluster.endpoints().stream().noneMatch(Endpoint::tls));
  }

  private void ask(EtcdConnection connection, Endpoint endpoint) {
    try {
      StatusResponse status = connection.status(endpoint);
      long id = status.getHeader().getMemberId();
      for (Member member : listed) {
        if (member.getID() == id && !member.getIsLearner() && !found.containsKey(id)) {
          Optional<Long> quota =
              MemberQuota.of(connection, endpoint, status).or(() -> fallbackQuotaBytes);
          found.put(
              id, new MemberSpace(id, name(member), endpoint, false, 0, 0, quota).with(status));
        }
      }
    } catch (UnavailableException e) {
      failures.add(e);
    }
  }

  private static String name(Member member) {
    return member.getName().isEmpty()
        ? Long.toHexString(member.getID())
        : KeyText.visible(member.getName());
  }
}
