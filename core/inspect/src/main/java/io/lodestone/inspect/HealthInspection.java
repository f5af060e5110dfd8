package io.lodestone.inspect;

import com.google.common.base.Stopwatch;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.inspect.InspectionFinding.Kind;
import io.lodestone.inspect.InspectionFinding.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks whether each member answers, knows the same leader, and keeps up with the others. Also
 * checks whether all members of the cluster were asked, and whether the cluster answers a
 * linearizable read.
 */
public final class HealthInspection implements Inspection {
  private static final long FAR_BEHIND = 1000;
  private static final long SLOW_MILLIS = 100;
  private static final Pattern MEMBER_ID = Pattern.compile("memberID:([0-9]+)");

  private final EtcdConnection cluster;
  private final Optional<KeyRange> readable;

  /**
   * @param cluster all of its endpoints are checked; the caller closes it
   */
  public HealthInspection(EtcdConnection cluster) {
    this(cluster, Optional.empty());
  }

  /**
   * @param readable present if the user may read these keys only; the member list is not checked
   *     then, and a member may deny its status
   */
  HealthInspection(EtcdConnection cluster, Optional<KeyRange> readable) {
    this.cluster = cluster;
    this.readable = readable;
  }

  @Override
  public String name() {
    return "health";
  }

  @Override
  public List<InspectionFinding> inspect() {
    List<InspectionFinding> seen = new ArrayList<>();
    ClusterSurvey survey = ClusterSurvey.ofEndpoints(cluster);
    survey.failures().forEach((endpoint, failure) -> seen.add(withoutStatus(endpoint, failure)));
    List<MemberStatus> answers = survey.answers();
    boolean anyAnswers =
        !answers.isEmpty() || seen.stream().anyMatch(one -> one.verdict() == Verdict.FINE);
    if (!answers.isEmpty() && isKine(cluster, answers.get(0).status())) {
      seen.add(
          InspectionFinding.fine("cluster", "kine serves reads at revision " + cluster.revision()));
      return seen;
    }
    long head =
        answers.stream().mapToLong(answer -> answer.status().getRaftIndex()).max().orElse(0);
    answers.forEach(answer -> seen.add(timed(answer, head)));
    if (answers.stream().map(answer -> answer.status().getLeader()).distinct().count() > 1) {
      seen.add(
          InspectionFinding.problem(
                  "cluster",
                  "the members do not agree on the leader",
                  "check again in a moment; if it persists, check the network between the members")
              .as(Kind.NO_LEADER));
    }
    seen.add(
        anyAnswers
            ? quorum(
                survey.failures().size()
                    + answers.stream().map(MemberStatus::id).distinct().count())
            : InspectionFinding.problem(
                    "cluster",
                    "none of the given members responds",
                    "start them, or check their endpoints and the network")
                .remediedBy(List.of(InspectionRemedy.NAME_ENDPOINTS))
                .as(Kind.NO_QUORUM));
    return seen;
  }

  /**
   * Kine has no leader, alarms or quota. Only a server without a cluster id is asked whether it is
   * kine.
   */
  static boolean isKine(EtcdConnection cluster, StatusResponse status) {
    return status.getHeader().getClusterId() == 0 && cluster.isKine();
  }

  private InspectionFinding withoutStatus(Endpoint endpoint, LodestoneException failure) {
    return readable.isPresent() && Kind.of(failure) == Kind.PERMISSION_DENIED
        ? InspectionFinding.fine(
            endpoint.toString(), "responds, but this user may not read its status")
        : InspectionFinding.failed(endpoint.toString(), failure);
  }

  /**
   * Times a second request, since the first also waits for the connection and for our own start.
   */
  private InspectionFinding timed(MemberStatus answer, long head) {
    Stopwatch watch = Stopwatch.createStarted();
    try {
      StatusResponse unused = cluster.status(answer.endpoint());
      return member(answer, head, watch.elapsed().toMillis());
    } catch (LodestoneException e) {
      return withoutStatus(answer.endpoint(), e);
    }
  }

  private static InspectionFinding member(MemberStatus answer, long head, long millis) {
    StatusResponse status = answer.status();
    String who = answer.endpoint().toString();
    String what =
        String.format(
            Locale.ROOT,
            "etcd %s%s%s, revision %d, raft index %d, %s of %s in use, %d ms",
            status.getVersion(),
            answer.leads() ? ", leads" : "",
            status.getIsLearner() ? ", learner" : "",
            status.getHeader().getRevision(),
            status.getRaftIndex(),
            Quantities.bytes(status.getDbSizeInUse()),
            Quantities.bytes(status.getDbSize()),
            millis);
    if (!answer.hasLeader()) {
      return InspectionFinding.problem(who, "has no leader: " + what, "check the other members")
          .as(Kind.NO_LEADER);
    }
    if (!status.getErrorsList().isEmpty()) {
      return InspectionFinding.problem(
              who, errors(status.getErrorsList()) + ": " + what, "check its log")
          .as(Kind.MEMBER_ERRORS);
    }
    if (head - status.getRaftIndex() > FAR_BEHIND) {
      return InspectionFinding.warning(
              who,
              "is " + (head - status.getRaftIndex()) + " entries behind: " + what,
              "check its disk and its network")
          .as(Kind.MEMBER_BEHIND);
    }
    if (millis > SLOW_MILLIS) {
      return InspectionFinding.warning(
              who, "responds slowly: " + what, "check its disk and its network")
          .as(Kind.MEMBER_SLOW);
    }
    return InspectionFinding.fine(who, what);
  }

  /**
   * Formats etcd's messages, and turns their decimal member ids into hexadecimal ones, as used
   * everywhere else.
   */
  private static String errors(List<String> told) {
    return MEMBER_ID
        .matcher(String.join("; ", told))
        .replaceAll(id -> "member " + Long.toHexString(Long.parseUnsignedLong(id.group(1))))
        .strip();
  }

  private InspectionFinding quorum(long inspected) {
    try {
      if (readable.isPresent()) {
        cluster.revision(readable.get());
        return InspectionFinding.fine("cluster", "serves linearizable reads");
      }
      List<Member> members = cluster.memberList();
      cluster.revision();
      return membership(members, inspected);
    } catch (LodestoneException e) {
      InspectionFinding failed = InspectionFinding.failed("cluster", e);
      return failed.kind() == Kind.UNREACHABLE ? failed.as(Kind.NO_QUORUM) : failed;
    }
  }

  private static InspectionFinding membership(List<Member> members, long inspected) {
    Set<String> started =
        members.stream()
            .filter(member -> member.getClientURLsCount() == 0)
            .map(member -> Long.toHexString(member.getID()))
            .collect(Collectors.toSet());
    if (!started.isEmpty()) {
      return InspectionFinding.warning(
              "cluster",
              "members that never started: " + String.join(", ", started),
              "start them, or remove them")
          .as(Kind.MEMBERSHIP);
    }
    if (members.size() > inspected) {
      return InspectionFinding.warning(
              "cluster",
              "has " + members.size() + " members, but only " + inspected + " could be inspected",
              "list the endpoints of all members")
          .remediedBy(List.of(InspectionRemedy.NAME_ENDPOINTS))
          .as(Kind.MEMBERSHIP);
    }
    return members.size() % 2 == 0
        ? InspectionFinding.warning(
                "cluster",
                "has "
                    + members.size()
                    + " members, which tolerate no more failures than one member fewer",
                "use an odd number of members")
            .as(Kind.MEMBERSHIP)
        : InspectionFinding.fine(
            "cluster", "serves linearizable reads; " + Quantities.count(members.size(), "member"));
  }
}
