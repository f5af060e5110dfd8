package io.lodestone.kubernetes.apply;

import static io.lodestone.kubernetes.codec.JsonTrees.objectAt;
import static io.lodestone.kubernetes.codec.JsonTrees.removeEntries;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.resource.ResourceType;
import java.util.List;
import java.util.Set;

/**
 * Makes a manifest of an object: removes what the server and its controllers fill in. A Service
 * keeps its addresses and node ports, since clients know them. A claim keeps the name of its
 * volume, so that it never gets an empty one unnoticed.
 */
final class Manifests {
  /** An owner gets a new uid, and the garbage collector would delete what refers to the old one. */
  private static final List<String> METADATA =
      List.of(
          "uid",
          "resourceVersion",
          "generation",
          "creationTimestamp",
          "deletionTimestamp",
          "deletionGracePeriodSeconds",
          "selfLink",
          "managedFields",
          "ownerReferences");

  private static final List<String> ANNOTATIONS =
      List.of(
          "deployment.kubernetes.io/revision",
          "deprecated.daemonset.template.generation",
          "pv.kubernetes.io/bind-completed",
          "pv.kubernetes.io/bound-by-controller",
          "volume.kubernetes.io/selected-node",
          "kubernetes.io/service-account.uid");
  private static final List<String> JOB_LABELS =
      List.of("controller-uid", "batch.kubernetes.io/controller-uid");
  private static final Set<String> FINALIZERS =
      Set.of("orphan", "foregroundDeletion", "batch.kubernetes.io/job-tracking");

  private Manifests() {}

  /**
   * @param statusIsData whether the server stores {@code status} as it is given, so that it stays
   */
  static ObjectNode of(ResourceType type, ObjectNode object, boolean statusIsData) {
    ObjectNode manifest = statusIsData ? object.deepCopy() : object.deepCopy().without("status");
    ObjectNode metadata = objectAt(manifest, "metadata").remove(METADATA);
    removeEntries(metadata, "annotations", ANNOTATIONS);
    if (metadata.get("finalizers") instanceof ArrayNode finalizers
        && finalizers.removeIf(name -> FINALIZERS.contains(name.asText())).isEmpty()) {
      metadata.remove("finalizers");
    }
    ObjectNode spec = objectAt(manifest, "spec");
    switch (type.qualifiedName()) {
      case "pods" -> pod(spec, object);
      case "jobs.batch" -> job(metadata, spec);
      case "secrets" -> secret(manifest);
      case "persistentvolumes" ->
          objectAt(spec, "claimRef").remove(List.of("uid", "resourceVersion"));
      default -> {} // nothing else is filled in
    }
    return manifest;
  }

  /** The scheduler's choice of a node has no field manager; a user's has. */
  private static void pod(ObjectNode spec, ObjectNode pod) {
    spec.remove("ephemeralContainers");
    if (pod.at("/metadata/managedFields").findPath("f:nodeName").isMissingNode()) {
      spec.remove("nodeName");
    }
  }

  /** The server makes a Job's selector of its uid, and refuses any other. */
  private static void job(ObjectNode metadata, ObjectNode spec) {
    if (!spec.path("manualSelector").asBoolean()) {
      spec.remove("selector");
      ObjectNode template = objectAt(spec, "template", "metadata");
      if (metadata.path("labels").equals(template.path("labels"))) {
        metadata.remove("labels"); // a Job without labels gets those of its template
      }
      removeEntries(metadata, "labels", JOB_LABELS);
      removeEntries(template, "labels", JOB_LABELS);
    }
  }

  /** A token is bound to the uid of its ServiceAccount. A controller issues a new one. */
  private static void secret(ObjectNode secret) {
    if (secret.path("type").asText().equals("kubernetes.io/service-account-token")) {
      removeEntries(secret, "data", List.of("token", "ca.crt", "namespace"));
    }
  }
}
