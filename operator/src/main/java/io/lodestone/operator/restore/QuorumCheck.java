package io.lodestone.operator.restore;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ConditionException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the members of a StatefulSet say about their quorum. Immutable.
 *
 * @param byOrdinal the endpoint of each pod
 */
record QuorumCheck(List<Endpoint> byOrdinal, ClusterSurvey survey) {

  /** Asks every member. Fails if one refuses the question, as for a wrong password. */
  static QuorumCheck of(ClientOptions options) {
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      return new QuorumCheck(
          cluster.endpoints(), ClusterSurvey.ofEndpoints(cluster).requireNoRefusal());
    }
  }

  /** The newest revision among members that know a leader; empty if none does. */
  Optional<Long> revision() {
    return survey.answers().stream()
        .filter(MemberStatus::hasLeader)
        .map(MemberStatus::revision)
        .max(Long::compare);
  }

  /** The revisions of the members that have answered, by their ordinals. */
  Map<Integer, Long> revisions() {
    Map<Integer, Long> revisions = new TreeMap<>();
    survey
        .answers()
        .forEach(one -> revisions.put(byOrdinal.indexOf(one.endpoint()), one.revision()));
    return revisions;
  }

  /** Whether the cluster works, and has at least this revision. */
  boolean serves(long point) {
    return revision().filter(newest -> newest >= point).isPresent();
  }

  /** A release that was just installed is at revision 1. Any other may be the wrong cluster. */
  Assessment assessEmptiness() {
    return revision()
        .filter(newest -> newest > 1)
        .map(
            newest ->
                Assessment.no(
                    "MembersHaveData",
                    "the members have a quorum and data of their own, at revision " + newest))
        .orElseGet(() -> Assessment.yes("NoDataServed", "the members serve no data"));
  }

  /** Fails if the members that the operator cannot reach may well be a quorum. */
  void requireConclusive(MemberPods members, List<Pod> pods) {
    Set<String> ready =
        pods.stream()
            .filter(Readiness::isPodReady)
            .map(pod -> pod.getMetadata().getName())
            .collect(Collectors.toSet());
    List<String> reasons =
        IntStream.range(0, byOrdinal.size())
            .filter(ordinal -> ready.contains(members.name(ordinal)))
            .mapToObj(ordinal -> survey.failures().get(byOrdinal.get(ordinal)))
            .filter(Objects::nonNull)
            .map(Exception::getMessage)
            .toList();
    if (2 * reasons.size() > members.replicas()) {
      throw new ConditionException(
          "MembersUnreachable",
          "most pods are ready but do not respond to the operator, so they may have a quorum: "
              + reasons.get(0),
          "let the operator reach them, or create this restore again with volumes.replace: always");
    }
  }
}
