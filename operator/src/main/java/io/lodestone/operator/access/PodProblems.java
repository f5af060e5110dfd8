package io.lodestone.operator.access;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Says why pods do not run, as the scheduler or the kubelet has it. */
public final class PodProblems {
  private PodProblems() {}

  /** The first problem, with the name of its pod. */
  public static Optional<String> first(List<Pod> pods) {
    return pods.stream()
        .flatMap(
            pod ->
                of(pod.getStatus()).map(text -> "pod " + pod.getMetadata().getName() + ": " + text))
        .findFirst();
  }

  private static Stream<String> of(PodStatus pod) {
    Stream<String> unscheduled =
        pod.getConditions().stream()
            .filter(one -> one.getType().equals("PodScheduled") && one.getMessage() != null)
            .map(PodCondition::getMessage);
    Stream<String> containers =
        Stream.concat(pod.getInitContainerStatuses().stream(), pod.getContainerStatuses().stream())
            .flatMap(container -> of(container).stream());
    return Stream.concat(unscheduled, containers);
  }

  private static Optional<String> of(ContainerStatus container) {
    return Optional.ofNullable(container.getState().getWaiting())
        .filter(state -> state.getMessage() != null)
        .map(state -> state.getReason() + ": " + state.getMessage())
        .or(
            () ->
                Optional.ofNullable(container.getState().getTerminated())
                    .filter(state -> state.getExitCode() != 0)
                    .map(
                        state ->
                            state.getReason()
                                + ": "
                                + container.getName()
                                + " exited with "
                                + state.getExitCode()));
  }
}
