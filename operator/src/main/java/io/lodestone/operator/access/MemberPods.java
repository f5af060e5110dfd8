package io.lodestone.operator.access;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetOrdinals;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.lodestone.operator.crd.EtcdClusterSpec;
import io.lodestone.settings.InvalidConfigException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Knows the names and addresses of the members that a StatefulSet runs, by their ordinals. */
public record MemberPods(StatefulSet set, EtcdClusterSpec.StatefulSetMembers spec) {
  /** The most members that the operator scales to, or restores. */
  public static final int MAX_MEMBERS = 7;

  public int replicas() {
    return set.getSpec().getReplicas();
  }

  /** The name of a pod, and of its member. */
  public String name(int ordinal) {
    int first =
        Optional.ofNullable(set.getSpec().getOrdinals())
            .map(StatefulSetOrdinals::getStart)
            .orElse(0);
    return spec.name() + "-" + (first + ordinal);
  }

  public List<String> names() {
    return IntStream.range(0, replicas()).mapToObj(this::name).toList();
  }

  public String peerUrl(int ordinal) {
    return address(spec.peerUrl(), ordinal);
  }

  List<String> endpoints() {
    return IntStream.range(0, replicas())
        .mapToObj(ordinal -> address("{pod}.{service}.{namespace}.svc:" + spec.port(), ordinal))
        .toList();
  }

  private String address(String template, int ordinal) {
    String service = set.getSpec().getServiceName();
    if (service == null || service.isEmpty()) {
      throw new InvalidConfigException(
          "the StatefulSet " + spec.name() + " has no serviceName, so its pods have no DNS names",
          "specify the members with service or endpoints");
    }
    return template
        .replace("{pod}", name(ordinal))
        .replace("{service}", service)
        .replace("{namespace}", set.getMetadata().getNamespace());
  }

  /** Whether each pod is created only when the one before it is ready. */
  boolean startInOrder() {
    return !"Parallel".equals(set.getSpec().getPodManagementPolicy());
  }

  String parallelHint() {
    return "the policy cannot be patched: run kubectl delete statefulset "
        + spec.name()
        + " --cascade=orphan, which leaves pods and claims alone, and create it again with"
        + " podManagementPolicy: Parallel";
  }

  /** The pods that exist now. */
  public List<Pod> pods(KubernetesClient client) {
    return client
        .pods()
        .inNamespace(set.getMetadata().getNamespace())
        .withLabelSelector(set.getSpec().getSelector())
        .list()
        .getItems();
  }

  /** Names the members that have no pod among {@code pods}, and a likely cause. */
  public Optional<String> missingAmong(List<Pod> pods) {
    List<String> present = pods.stream().map(pod -> pod.getMetadata().getName()).toList();
    List<String> missing = names().stream().filter(name -> !present.contains(name)).toList();
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "there is no pod "
            + String.join(", ", missing)
            + " yet; if that persists, "
            + (startInOrder() && !pods.isEmpty()
                ? "the podManagementPolicy OrderedReady waits for a pod that needs a quorum; "
                    + parallelHint()
                : "kubectl describe statefulset " + spec.name() + " says why"));
  }

  /**
   * Sets the number of pods. Fails with a conflict if the StatefulSet has changed since it was
   * read.
   */
  public void scale(KubernetesClient client, int replicas) {
    client
        .resource(set)
        .subresource("scale")
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            client
                .getKubernetesSerialization()
                .asJson(
                    Map.of(
                        "metadata",
                            Map.of("resourceVersion", set.getMetadata().getResourceVersion()),
                        "spec", Map.of("replicas", replicas))));
  }
}
