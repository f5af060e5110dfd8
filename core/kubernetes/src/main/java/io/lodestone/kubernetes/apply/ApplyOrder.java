package io.lodestone.kubernetes.apply;

import io.lodestone.kubernetes.resource.ObjectRef;
import java.util.List;

/** Orders objects so that each is created after what it needs, and before what could refuse it. */
final class ApplyOrder {
  private static final String OTHER_BUILT_IN = "(other built-in types)";
  private static final String CUSTOM = "(custom resources)";

  /**
   * Custom resources follow the workloads, which their operators would otherwise create anew. A
   * quota refuses objects until its status is computed, and a webhook until its pods run.
   */
  private static final List<String> KINDS =
      List.of(
          "Namespace",
          "CustomResourceDefinition",
          OTHER_BUILT_IN,
          "ServiceAccount",
          "Secret",
          "ConfigMap",
          "ClusterRole",
          "Role",
          "ClusterRoleBinding",
          "RoleBinding",
          "PersistentVolume",
          "PersistentVolumeClaim",
          "Service",
          "Endpoints",
          "EndpointSlice",
          "Pod",
          "ReplicationController",
          "ControllerRevision",
          "ReplicaSet",
          "Deployment",
          "StatefulSet",
          "DaemonSet",
          "Job",
          "CronJob",
          "HorizontalPodAutoscaler",
          "PodDisruptionBudget",
          "Ingress",
          CUSTOM,
          "ResourceQuota",
          "APIService",
          "MutatingAdmissionPolicyBinding",
          "ValidatingAdmissionPolicyBinding",
          "MutatingWebhookConfiguration",
          "ValidatingWebhookConfiguration");

  private ApplyOrder() {}

  static int rank(ObjectRef object) {
    int rank = KINDS.indexOf(object.type().isCustom() ? CUSTOM : object.type().kind());
    return rank < 0 ? KINDS.indexOf(OTHER_BUILT_IN) : rank;
  }
}
