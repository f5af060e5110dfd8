package io.lodestone.operator.cluster;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.lodestone.operator.crd.LodestoneResource;
import java.util.List;
import java.util.Map;

/**
 * A pod of the chart's store, as the operator admits it to the cluster.
 *
 * <p>The init container {@code volume} ends with the message {@code empty} or {@code data}. A pod
 * with an empty volume then waits until an annotation gives it the flags for its first start. So a
 * member that has lost its volume never votes under its old id, and never begins a second cluster.
 */
record StorePod(KubernetesClient client, Pod pod) {
  /** The init container that looks at the volume. */
  static final String PROBE = "volume";

  private static final String FLAGS = LodestoneResource.GROUP + "/initial-flags";
  private static final String USED = "used";

  boolean awaitsAdmission() {
    return volume().equals("empty") && flags().isEmpty() && !pod.isMarkedForDeletion();
  }

  /** Whether it has been a member, and has that member's data. */
  boolean hasData() {
    return volume().equals("data") || flags().equals(USED);
  }

  /** Lets the pod start. Fails with a conflict if it has changed since it was read. */
  void admit(String state, List<String> initialCluster) {
    annotate(
        "--initial-cluster-state="
            + state
            + " --initial-cluster="
            + String.join(",", initialCluster));
  }

  /** Takes the flags back once the pod is ready, so that they serve for one start only. */
  void withdrawFlags() {
    if (flags().startsWith("--") && Readiness.isPodReady(pod)) {
      annotate(USED);
    }
  }

  private String flags() {
    return pod.getMetadata().getAnnotations().getOrDefault(FLAGS, "");
  }

  private String volume() {
    return pod.getStatus().getInitContainerStatuses().stream()
        .filter(container -> container.getName().equals(PROBE))
        .findFirst()
        .map(container -> container.getState().getTerminated())
        .map(ContainerStateTerminated::getMessage)
        .orElse("")
        .strip();
  }

  private void annotate(String flags) {
    Map<String, ?> metadata =
        Map.of(
            "resourceVersion",
            pod.getMetadata().getResourceVersion(),
            "annotations",
            Map.of(FLAGS, flags));
    client
        .resource(pod)
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            client.getKubernetesSerialization().asJson(Map.of("metadata", metadata)));
  }
}
