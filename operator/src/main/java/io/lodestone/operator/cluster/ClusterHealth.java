package io.lodestone.operator.cluster;

import io.lodestone.api.ClusterId;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdClusterStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What the members of a cluster have answered. Immutable. */
record ClusterHealth(ClusterSurvey survey) {

  /** Asks every endpoint. Fails if none answers. */
  static ClusterHealth read(ClientOptions options) {
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      return new ClusterHealth(ClusterSurvey.of(cluster));
    }
  }

  private List<String> alarms() {
    return survey.alarms().stream().map(one -> one.getAlarm().name()).distinct().sorted().toList();
  }

  Assessment ready() {
    String silent =
        survey.failures().values().stream()
            .map(Exception::getMessage)
            .collect(Collectors.joining("; "));
    if (survey.answers().isEmpty()) {
      return Assessment.no("Unreachable", silent);
    }
    if (survey.answers().stream().noneMatch(MemberStatus::hasLeader)) {
      return Assessment.no("NoLeader", "the cluster has no leader. " + silent);
    }
    if (!alarms().isEmpty()) {
      return Assessment.no(
          "Alarm",
          "the cluster refuses writes because of "
              + alarms()
              + "; a migration raises CORRUPT on the side that it has left");
    }
    return survey.failures().isEmpty()
        ? Assessment.yes("Healthy", "all endpoints respond")
        : Assessment.no("Degraded", silent);
  }

  void showIn(EtcdClusterStatus status) {
    List<Member> members = survey.members();
    List<StatusResponse> all = survey.answers().stream().map(MemberStatus::status).toList();
    long ready = survey.answers().stream().map(MemberStatus::id).distinct().count();
    status.clusterId = all.stream().findAny().map(one -> ClusterId.of(one.getHeader()).toString());
    status.readyMembers = Optional.of(ready + "/" + members.size());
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
    status.alarms = alarms();
    status.members =
        members.stream()
            .sorted(Comparator.comparing(Member::getName))
            .map(
                member ->
                    new EtcdClusterStatus.MemberEntry(
                        member.getName(),
                        Long.toHexString(member.getID()),
                        member.getIsLearner(),
                        survey.reaches(member.getID()),
                        List.copyOf(member.getPeerURLsList())))
            .toList();
  }
}
