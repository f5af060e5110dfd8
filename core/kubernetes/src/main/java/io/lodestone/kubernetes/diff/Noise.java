package io.lodestone.kubernetes.diff;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.resource.ResourceType;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Tells what changes in a healthy cluster all the time, without anybody's doing. */
public final class Noise {
  private static final Set<String> TYPES = Set.of("events", "leases", "leasecandidates");
  private static final Set<String> FOLLOW_THEIR_OWNER = Set.of("pods", "endpointslices");
  private static final Set<String> BOOKKEEPING = Set.of("resourceVersion", "managedFields");
  private static final Pattern ANNOTATIONS =
      Pattern.compile(
          "kubectl\\.kubernetes\\.io/last-applied-configuration|deployment\\.kubernetes\\.io/revision"
              + "|deprecated\\.daemonset\\.template\\.generation|control-plane\\.alpha\\.kubernetes\\.io/leader"
              + "|endpoints\\.kubernetes\\.io/last-change-trigger-time|cluster-autoscaler\\.kubernetes\\.io/last-updated"
              + "|autoscaling\\.alpha\\.kubernetes\\.io/(conditions|current-metrics)");

  private Noise() {}

  /** Events and leases. */
  public static boolean isType(ResourceType type) {
    return TYPES.contains(type.keyPath());
  }

  /** Pods and endpoints that a controller keeps in step with another object. */
  static boolean isObject(KubernetesObject object) {
    JsonNode metadata = object.json().path("metadata");
    String type = object.ref().type().keyPath();
    return (FOLLOW_THEIR_OWNER.contains(type) && object.controller().isPresent())
        || (type.equals("services/endpoints")
            && (metadata.path("labels").has("endpoints.kubernetes.io/managed-by")
                || metadata
                    .path("managedFields")
                    .findValuesAsText("manager")
                    .contains("kube-controller-manager")));
  }

  /** What every write changes, so that it is never worth showing. */
  static boolean isBookkeeping(FieldPath path) {
    List<String> names = path.names();
    return names.size() == 2
        && names.get(0).equals("metadata")
        && BOOKKEEPING.contains(names.get(1));
  }

  /** Status, counters and heartbeats. */
  public static boolean isField(FieldPath path) {
    return path.names().equals(List.of("status")) || isFieldBesideStatus(path);
  }

  /** Counters and heartbeats. */
  public static boolean isFieldBesideStatus(FieldPath path) {
    List<String> names = path.names();
    return isBookkeeping(path)
        || names.equals(List.of("metadata", "generation"))
        || (names.size() == 3
            && names.subList(0, 2).equals(List.of("metadata", "annotations"))
            && ANNOTATIONS.matcher(names.get(2)).matches());
  }
}
