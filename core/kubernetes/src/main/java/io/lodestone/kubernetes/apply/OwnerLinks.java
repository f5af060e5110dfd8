package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.backup.Dependents;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.backup.OwnerReference;
import io.lodestone.kubernetes.client.ApiPath;
import io.lodestone.kubernetes.client.ApiResponse;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Gives restored objects their ownerReferences back, with the uids that the owners have now. Does
 * so after all objects were created, since an owner may come later. A reference to an owner that is
 * missing or terminating stays away: the garbage collector would delete the object. Confined to one
 * thread.
 */
final class OwnerLinks {
  private final ApiServerClient server;
  private final DryRun dryRun;
  private final Queue<Dependent> dependents = new ArrayDeque<>();
  private final Map<String, JsonNode> resourcesByApiVersion = new HashMap<>();

  /** The uids in the backup of the objects that a dry run would have created. */
  private final Set<String> wouldExist = new HashSet<>();

  private record Dependent(ObjectOutcome outcome, ApiPath path, List<OwnerReference> owners) {}

  OwnerLinks(ApiServerClient server, DryRun dryRun) {
    this.server = server;
    this.dryRun = dryRun;
  }

  /**
   * Takes an object that the cluster has now. Keeps its outcome for {@link #link} and returns true,
   * if it had owners that the cluster's copy has lost by a deletion.
   */
  boolean defer(KubernetesObject source, JsonNode live, ObjectOutcome outcome) {
    JsonNode uid = source.json().at("/metadata/uid");
    if (dryRun != DryRun.NONE) {
      wouldExist.add(uid.asText());
    }
    JsonNode now = live.path("metadata");
    if (source.owners().isEmpty() || now.has("ownerReferences") || uid.equals(now.path("uid"))) {
      return false;
    }
    dependents.add(
        new Dependent(outcome, ApiPath.of(source.ref(), source.json()), source.owners()));
    return true;
  }

  /** Sets the references, and reports each deferred object with the owners that it lacks. */
  void link(Consumer<ObjectOutcome> outcomes) {
    while (!dependents.isEmpty()) {
      ObjectOutcome outcome = link(dependents.element());
      dependents.remove();
      outcomes.accept(outcome);
    }
  }

  /** Reports the deferred objects that a run has not linked, since it broke off. */
  void reportUnlinked(Consumer<ObjectOutcome> outcomes) {
    dependents.forEach(
        dependent ->
            outcomes.accept(dependent.outcome.withNote("its owners will be set on the next run")));
  }

  private ObjectOutcome link(Dependent dependent) {
    ObjectOutcome outcome = dependent.outcome;
    ObjectRef ref = outcome.object();
    ObjectNode patch = JsonTrees.object();
    ArrayNode references = patch.putObject("metadata").putArray("ownerReferences");
    for (OwnerReference owner : dependent.owners) {
      Optional<String> uid = presentUid(owner, ref.namespace());
      if (uid.isPresent()) {
        references.add(JsonTrees.objectAt(owner.json().deepCopy()).put("uid", uid.get()));
      } else if (!wouldExist.contains(owner.uid())) {
        outcome = outcome.withFlaw("it loses its owner " + owner + ", which is not in the cluster");
      }
    }
    if (references.isEmpty() || dryRun != DryRun.NONE) {
      return outcome;
    }
    ApiResponse response = server.patch(dependent.path.object(), patch);
    return response.isSuccess()
        ? outcome
        : new ObjectOutcome(
            ref, RestoreAction.FAILED, "it exists, but without its owners: " + response.message());
  }

  /**
   * Gives an object that outlived its owners their new uids. Returns empty if it needs none, or is
   * no longer that object.
   */
  Optional<ObjectOutcome> adopt(Dependents.Dependent orphan) {
    ObjectRef ref = orphan.object().ref();
    String path = ApiPath.of(ref, orphan.object().json()).object();
    ApiResponse live = server.get(path);
    if (!live.isSuccess() && !live.isNotFound()) {
      return Optional.of(notAdopted(ref, live));
    }
    JsonNode metadata = live.body().path("metadata");
    if (!metadata.path("uid").asText().equals(orphan.object().uid()) || live.isTerminating()) {
      return Optional.empty();
    }
    ObjectNode patch = JsonTrees.object();
    ArrayNode references =
        patch
            .putObject("metadata")
            .put("resourceVersion", metadata.path("resourceVersion").asText())
            .putArray("ownerReferences");
    metadata.path("ownerReferences").forEach(references::add);
    List<String> regained = new ArrayList<>();
    for (OwnerReference owner : orphan.lostOwners()) {
      Optional<String> uid = presentUid(owner, ref.namespace());
      if (uid.isPresent() || wouldExist.contains(owner.uid())) {
        references.removeIf(old -> old.path("uid").asText().equals(owner.uid()));
        if (hasRoomFor(owner, references)) {
          references.add(
              JsonTrees.objectAt(owner.json().deepCopy()).put("uid", uid.orElse(owner.uid())));
          regained.add(owner.toString());
        }
      }
    }
    if (regained.isEmpty()) {
      return Optional.empty();
    }
    ApiResponse response = dryRun == DryRun.NONE ? server.patch(path, patch) : live;
    String note = "it belongs to " + String.join(" and ", regained) + " again";
    return Optional.of(
        response.isSuccess()
            ? new ObjectOutcome(ref, RestoreAction.OVERWRITTEN, note)
            : notAdopted(ref, response));
  }

  /** An object that has found another controller meanwhile stays with it. */
  private static boolean hasRoomFor(OwnerReference owner, ArrayNode references) {
    return references
        .valueStream()
        .map(OwnerReference::new)
        .noneMatch(
            other ->
                other.toString().equals(owner.toString())
                    || (other.isController() && owner.isController()));
  }

  private static ObjectOutcome notAdopted(ObjectRef ref, ApiResponse refusal) {
    return new ObjectOutcome(
        ref, RestoreAction.FAILED, "it cannot get its owners back: " + refusal.message());
  }

  private Optional<String> presentUid(OwnerReference reference, String namespace) {
    String apiVersion = reference.apiVersion();
    return resourcesByApiVersion
        .computeIfAbsent(
            apiVersion,
            unknown -> server.get(ApiPath.discovery(apiVersion)).body().path("resources"))
        .valueStream()
        .filter(
            resource ->
                resource.path("kind").asText().equals(reference.kind())
                    && !resource.path("name").asText().contains("/"))
        .findFirst()
        .map(
            resource ->
                new ApiPath(
                    apiVersion,
                    resource.path("name").asText(),
                    resource.path("namespaced").asBoolean() ? namespace : "",
                    reference.name()))
        .map(path -> server.get(path.object()).body().path("metadata"))
        .filter(owner -> !owner.has("deletionTimestamp"))
        .map(owner -> owner.path("uid").textValue());
  }
}
