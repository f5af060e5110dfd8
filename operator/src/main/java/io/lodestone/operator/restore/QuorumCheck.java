package io.lodestone.operator.restore;

import com.google.common.collect.Maps;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ConditionException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What the members of a StatefulSet say about their quorum. Immutable.
 *
 * @param revision the newest among members that know a leader; empty if none does
 * @param revisions those of the members that answered, by their ordinals
 * @param silent why members did not answer, by their ordinals
 */
record QuorumCheck(
    Optional<Long> revision, Map<Integer, Long> revisions, Map<Integer, String> silent) {

  /** Asks every member. Fails if one refuses the question, as for a wrong password. */
  static QuorumCheck of(ClientOptions options) {
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      Map<Integer, StatusResponse> answers = new TreeMap<>();
      Map<Integer, String> silent = new TreeMap<>();
      for (int ordinal = 0; ordinal < cluster.endpoints().size(); ordinal++) {
        try {
          answers.put(ordinal, cluster.status(cluster.endpoints().get(ordinal)));
        } catch (LodestoneException e) {
          if (!UnavailableException.isAbsence(e)) {
            throw e;
          }
          silent.put(ordinal, String.valueOf(e.getMessage()));
        }
      }
      return new QuorumCheck(
          answers.values().stream()
              .filter(status -> status.getLeader() != 0)
              .map(status -> status.getHeader().getRevision())
              .max(Long::compare),
          Map.copyOf(Maps.transformValues(answers, status -> status.getHeader().getRevision())),
          silent);
    }
  }

  /** Whether the cluster works, and has at least this revision. */
  boolean serves(long point) {
    return revision.filter(newest -> newest >= point).isPresent();
  }

  /** A release that was just installed is at revision 1. Any other may be the wrong cluster. */
  Assessment assessEmptiness() {
    return revision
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
        silent.entrySet().stream()
            .filter(member -> ready.contains(members.name(member.getKey())))
            .map(Map.Entry::getValue)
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
