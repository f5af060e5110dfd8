package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.diff.Noise;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ObjectSelection;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Turns a selection of objects into manifests, in an order in which they can be created. Leaves out
 * what controllers create again, and what would run a second time, unless it is named. Confined to
 * one thread.
 */
public final class ApplyPlan {
  /**
   * Other objects with a controller, such as a generated Secret, may hold the only copy of data.
   */
  private static final Set<String> MADE_BY_CONTROLLERS =
      Set.of(
          "pods",
          "replicasets.apps",
          "controllerrevisions.apps",
          "jobs.batch",
          "endpointslices.discovery.k8s.io",
          "resourceclaims.resource.k8s.io");

  private static final Set<String> REGISTER_THEMSELVES =
      Set.of(
          "nodes",
          "csinodes.storage.k8s.io",
          "volumeattachments.storage.k8s.io",
          "ipaddresses.networking.k8s.io",
          "resourceslices.resource.k8s.io",
          "storageversions.internal.apiserver.k8s.io");

  private final ClusterObjects cluster;
  private final ObjectSelection selection;
  private final Set<List<String>> servicesWithSelector = new HashSet<>();

  public ApplyPlan(ClusterObjects cluster, ObjectSelection selection) {
    this.cluster = cluster;
    this.selection = selection;
  }

  /** Visits the steps in order. Returns the named objects that do not exist. */
  public List<ObjectRef> visit(Consumer<ApplyStep> visitor) throws IOException {
    return cluster.listForRestore(
        selection,
        ApplyOrder::rank,
        object -> {
          if (!Noise.isType(object.ref().type()) || selection.namesTypeOf(object.ref())) {
            visitor.accept(step(object));
          }
        });
  }

  private ApplyStep step(KubernetesObject object) {
    ObjectRef ref = object.ref();
    if (ref.type().qualifiedName().equals("services")
        && !object.json().at("/spec/selector").isEmpty()) {
      servicesWithSelector.add(List.of(ref.namespace(), ref.name()));
    }
    Optional<String> reason =
        selection.named().contains(ref) ? Optional.empty() : reasonToSkip(object);
    if (reason.isPresent() || !object.value().readable()) {
      return new ApplyStep(object, Optional.empty(), reason.orElse(""));
    }
    boolean terminating = object.json().path("metadata").has("deletionTimestamp");
    return new ApplyStep(
        object,
        Optional.of(Manifests.of(ref.type(), object.json())),
        terminating
            ? "it was being deleted at this point, so what belongs to it may be gone: try an earlier one"
            : "");
  }

  private Optional<String> reasonToSkip(KubernetesObject object) {
    ObjectRef ref = object.ref();
    String type = ref.type().qualifiedName();
    if (MADE_BY_CONTROLLERS.contains(type) && object.controller().isPresent()) {
      return object
          .controller()
          .map(
              owner ->
                  "it is managed by "
                      + owner.path("kind").asText()
                      + " "
                      + owner.path("name").asText());
    }
    if (type.equals("endpoints")
        && servicesWithSelector.contains(List.of(ref.namespace(), ref.name()))) {
      return Optional.of("it is managed by Service " + ref.name());
    }
    if (REGISTER_THEMSELVES.contains(type)
        || isUnchangedDefaultAccount(object)
        || ref.typeAndName().equals("configmaps/kube-root-ca.crt")
        || object.json().at("/metadata/labels").has("kube-aggregator.kubernetes.io/automanaged")) {
      return Optional.of("the cluster creates it by itself");
    }
    return hasFinished(type, object.json().path("status"))
        ? Optional.of("it had finished, and would run again")
        : Optional.empty();
  }

  /** {@code kubectl apply} fails if a controller creates the account at the same moment. */
  private static boolean isUnchangedDefaultAccount(KubernetesObject object) {
    if (!object.ref().typeAndName().equals("serviceaccounts/default")
        || !object.value().readable()) {
      return false;
    }
    ObjectNode rest =
        Manifests.of(object.ref().type(), object.json()).without(List.of("apiVersion", "kind"));
    JsonTrees.removeEntries(rest, "metadata", List.of("name", "namespace"));
    return rest.isEmpty();
  }

  private static boolean hasFinished(String type, JsonNode status) {
    if (type.equals("pods")) {
      return Set.of("Succeeded", "Failed").contains(status.path("phase").asText());
    }
    return type.equals("jobs.batch")
        && status
            .path("conditions")
            .valueStream()
            .anyMatch(
                condition ->
                    Set.of("Complete", "Failed").contains(condition.path("type").asText())
                        && condition.path("status").asText().equals("True"));
  }
}
