package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.backup.Dependents;
import io.lodestone.kubernetes.backup.Dependents.Dependent;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.backup.OwnerReference;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.diff.Noise;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ObjectSelection;
import io.lodestone.kubernetes.resource.ResourceType;
import java.io.IOException;
import java.util.ArrayList;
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

  static final String MANAGED_BY = "it is managed by ";
  static final String AUTOMATIC = "the cluster creates it automatically";

  /** Each costs a pass over the log. Namespaces come first, and matter most. */
  private static final int MAX_HISTORIES_READ = 10;

  private final ClusterObjects cluster;
  private final ObjectSelection selection;
  private final Set<List<String>> servicesWithSelector = new HashSet<>();
  private final List<Dependent> orphans = new ArrayList<>();
  private int historiesRead;
  private boolean mayLackDependents;

  public ApplyPlan(ClusterObjects cluster, ObjectSelection selection) {
    this.cluster = cluster;
    this.selection = selection;
  }

  /** Visits the steps in order. Returns the named objects that do not exist. */
  public List<ObjectRef> visit(Consumer<ApplyStep> visitor) throws IOException {
    Dependents dependents = new Dependents(cluster, ApplyPlan::needsItsOwner);
    List<ObjectRef> missing =
        cluster.listForRestore(
            selection,
            ApplyOrder::rank,
            object -> {
              if (!Noise.isType(object.ref().type()) || selection.namesTypeOf(object.ref())) {
                visitor.accept(step(object));
                if (cluster.undoesDeletion()) {
                  dependents.addOwner(object);
                }
              }
            });
    for (Dependent dependent : dependents.find()) {
      if (dependent.wasCollected()) {
        visitor.accept(step(dependent.object()));
      } else {
        orphans.add(dependent);
      }
    }
    mayLackDependents = !dependents.isComplete();
    return missing;
  }

  /** Present if damage may have kept objects from {@link #visit}. */
  public Optional<Shortfall> damage() {
    return mayLackDependents
        ? Optional.of(
            new Shortfall(
                "a damaged part of the backup may hide what became of the objects that these owned",
                "check their dependents, and restore missing ones by name from revision "
                    + cluster.state().revision()))
        : Optional.empty();
  }

  /** Returns the objects that outlived an owner which {@link #visit} has listed. */
  List<Dependent> orphans() {
    return List.copyOf(orphans);
  }

  /** Controllers create their pods and the like again, and adopt those that have survived. */
  private static boolean needsItsOwner(ResourceType type) {
    return !Noise.isType(type) && !MADE_BY_CONTROLLERS.contains(type.qualifiedName());
  }

  private ApplyStep step(KubernetesObject object) throws IOException {
    ObjectRef ref = object.ref();
    if (ref.type().qualifiedName().equals("services")
        && !object.json().at("/spec/selector").isEmpty()) {
      servicesWithSelector.add(List.of(ref.namespace(), ref.name()));
    }
    Optional<String> reason =
        selection.named().contains(ref) ? Optional.empty() : reasonToSkip(object);
    if (reason.isPresent() || !object.value().readable()) {
      return ApplyStep.leftOut(object, reason.orElse(""));
    }
    boolean statusIsData = cluster.isStatusData(object);
    ObjectNode manifest = Manifests.of(ref.type(), object.json(), statusIsData);
    List<String> notes = new ArrayList<>();
    if (actsOnce(object) && !manifest.has("status")) {
      notes.add("it is a one-off object, and will run again if it is created");
    }
    if (object.isTerminating()) {
      notes.add(deletionNote(object));
    }
    return new ApplyStep(
        object,
        Optional.of(manifest),
        statusIsData,
        String.join("; ", notes),
        !cluster.undoesDeletion() && selection.patternOf(ref).isEmpty());
  }

  private String deletionNote(KubernetesObject object) {
    String vague =
        "it was being deleted at this point, so its dependents may be gone: try an"
            + " earlier point";
    if (historiesRead++ >= MAX_HISTORIES_READ) {
      return vague;
    }
    try {
      return cluster
          .deletionStart(object)
          .map(
              revision ->
                  "its deletion began at revision "
                      + revision
                      + ", so its dependents may be gone: try revision "
                      + (revision - 1))
          .orElse(vague);
    } catch (IOException | LodestoneException e) {
      // The restore does not need the history, so damage there must not stop it.
      return vague + " (its history cannot be read: " + e.getMessage() + ")";
    }
  }

  private static boolean actsOnce(KubernetesObject object) {
    return OneTimeKinds.contains(
        object.json().path("apiVersion").asText(), object.json().path("kind").asText());
  }

  private Optional<String> reasonToSkip(KubernetesObject object) {
    ObjectRef ref = object.ref();
    String type = ref.type().qualifiedName();
    if (actsOnce(object)) {
      return Optional.of(
          "it is a one-off object that could run again, so it is restored only if you name it");
    }
    List<OwnerReference> owners = object.owners();
    if (!owners.isEmpty()
        && owners.stream()
            .allMatch(owner -> OneTimeKinds.contains(owner.apiVersion(), owner.kind()))) {
      return Optional.of("it belongs to " + owners.get(0) + ", a one-off object");
    }
    Optional<OwnerReference> maker = object.controller().filter(owner -> makes(owner, type));
    if (maker.isPresent()) {
      return Optional.of(MANAGED_BY + maker.get());
    }
    if (type.equals("endpoints")
        && servicesWithSelector.contains(List.of(ref.namespace(), ref.name()))) {
      return Optional.of(MANAGED_BY + "Service " + ref.name());
    }
    if (REGISTER_THEMSELVES.contains(type)
        || isUnchangedDefaultAccount(object)
        || ref.typeAndName().equals("configmaps/kube-root-ca.crt")
        || object.json().at("/metadata/labels").has("kube-aggregator.kubernetes.io/automanaged")) {
      return Optional.of(AUTOMATIC);
    }
    return hasFinished(type, object.json().path("status"))
        ? Optional.of("it had finished, and would run again")
        : Optional.empty();
  }

  /** The claim of a pod is that of an ephemeral volume. Each new pod gets one of its own. */
  private static boolean makes(OwnerReference controller, String type) {
    return MADE_BY_CONTROLLERS.contains(type)
        || (type.equals("persistentvolumeclaims") && controller.kind().equals("Pod"));
  }

  /** {@code kubectl apply} fails if a controller creates the account at the same moment. */
  private static boolean isUnchangedDefaultAccount(KubernetesObject object) {
    if (!object.ref().typeAndName().equals("serviceaccounts/default")
        || !object.value().readable()) {
      return false;
    }
    ObjectNode rest =
        Manifests.of(object.ref().type(), object.json(), /* statusIsData= */ false)
            .without(List.of("apiVersion", "kind"));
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
