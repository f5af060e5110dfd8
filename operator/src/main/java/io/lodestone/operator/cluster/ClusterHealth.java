package io.lodestone.operator.cluster;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdClusterStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What the members of a cluster have answered. Immutable.
 *
 * @param answers the status of each member that has answered, by its id
 */
record ClusterHealth(
    List<Member> members,
    Map<Long, StatusResponse> answers,
    List<String> alarms,
    Assessment ready) {
  private static final Pattern ALARM = Pattern.compile("alarm:(\\w+)");

  /** Asks every endpoint. Fails if none answers. */
  static ClusterHealth read(ClientOptions options) {
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      List<Member> members = cluster.memberList();
      Map<Long, StatusResponse> answers = new HashMap<>();
      List<String> failures = new ArrayList<>();
      for (Endpoint endpoint : cluster.endpoints()) {
        try {
          StatusResponse status = cluster.status(endpoint);
          answers.put(status.getHeader().getMemberId(), status);
        } catch (LodestoneException e) {
          failures.add(e.getMessage());
        }
      }
      List<String> alarms =
          answers.values().stream()
              .flatMap(status -> status.getErrorsList().stream())
              .flatMap(error -> ALARM.matcher(error).results())
              .map(alarm -> alarm.group(1))
              .distinct()
              .sorted()
              .toList();
      return new ClusterHealth(
          members, answers, alarms, assess(answers.values(), alarms, failures));
    }
  }

  private static Assessment assess(
      Collection<StatusResponse> answers, List<String> alarms, List<String> failures) {
    String silent = String.join("; ", failures);
    if (answers.isEmpty()) {
      return Assessment.no("Unreachable", silent);
    }
    if (answers.stream().allMatch(status -> status.getLeader() == 0)) {
      return Assessment.no("NoLeader", "the cluster has no leader. " + silent);
    }
    if (!alarms.isEmpty()) {
      return Assessment.no(
          "Alarm",
          "the cluster refuses writes because of "
              + alarms
              + "; a migration raises CORRUPT on the side that it has left");
    }
    return failures.isEmpty()
        ? Assessment.yes("Healthy", "all endpoints respond")
        : Assessment.no("Degraded", silent);
  }

  void showIn(EtcdClusterStatus status) {
    Collection<StatusResponse> all = answers.values();
    status.clusterId = all.stream().findAny().map(one -> ClusterId.of(one.getHeader()).toString());
    status.readyMembers = Optional.of(answers.size() + "/" + members.size());
    status.leader =
        members.stream()
            .filter(member -> all.stream().anyMatch(one -> one.getLeader() == member.getID()))
            .findFirst()
            .map(Member::getName);
    status.version =
        all.stream()
            .map(StatusResponse::getVersion)
            .distinct()
            .sorted()
            .reduce((one, other) -> one + "," + other);
    status.revision = all.stream().map(one -> one.getHeader().getRevision()).max(Long::compare);
    status.sizeBytes = all.stream().map(StatusResponse::getDbSize).max(Long::compare);
    status.alarms = alarms;
    status.members =
        members.stream()
            .sorted(Comparator.comparing(Member::getName))
            .map(
                member ->
                    new EtcdClusterStatus.MemberEntry(
                        member.getName(),
                        Long.toHexString(member.getID()),
                        member.getIsLearner(),
                        answers.containsKey(member.getID()),
                        List.copyOf(member.getPeerURLsList())))
            .toList();
  }
}
