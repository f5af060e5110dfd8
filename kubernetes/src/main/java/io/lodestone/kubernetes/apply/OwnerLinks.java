package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.client.ApiPath;
import io.lodestone.kubernetes.client.ApiResponse;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gives restored objects their ownerReferences back, with the uids that the owners have now. Does
 * so after all objects were created, since an owner may come later. A reference to an owner that is
 * missing or terminating stays away: the garbage collector would delete the object. Confined to one
 * thread.
 */
final class OwnerLinks {
  private final ApiServerClient server;
  private final List<Dependent> dependents = new ArrayList<>();
  private final Map<String, JsonNode> resourcesByApiVersion = new HashMap<>();

  private record Dependent(ObjectRef ref, ApiPath path, JsonNode references) {}

  OwnerLinks(ApiServerClient server) {
    this.server = server;
  }

  /** Notes an object that had owners, unless the cluster's has owners, or was never deleted. */
  void remember(KubernetesObject source, JsonNode live) {
    JsonNode before = source.json().path("metadata");
    JsonNode now = live.path("metadata");
    if (before.has("ownerReferences")
        && !now.has("ownerReferences")
        && !before.path("uid").equals(now.path("uid"))) {
      dependents.add(
          new Dependent(
              source.ref(),
              ApiPath.of(source.ref(), source.json()),
              before.get("ownerReferences")));
    }
  }

  /** Sets the references, and reports each object for which the server refuses that. */
  void link(Consumer<ObjectOutcome> failures) {
    for (Dependent dependent : dependents) {
      ObjectNode patch = JsonTrees.object();
      ArrayNode references = patch.putObject("metadata").putArray("ownerReferences");
      for (JsonNode reference : dependent.references) {
        presentUid(reference, dependent.ref.namespace())
            .ifPresent(uid -> references.add(JsonTrees.objectAt(reference).put("uid", uid)));
      }
      if (!references.isEmpty()) {
        ApiResponse response = server.patch(dependent.path.object(), patch);
        if (!response.isSuccess()) {
          failures.accept(
              new ObjectOutcome(
                  dependent.ref,
                  RestoreAction.FAILED,
                  "it exists, but without its owners: " + response.message()));
        }
      }
    }
  }

  private Optional<String> presentUid(JsonNode reference, String namespace) {
    String apiVersion = reference.path("apiVersion").asText();
    return resourcesByApiVersion
        .computeIfAbsent(
            apiVersion,
            unknown -> server.get(ApiPath.discovery(apiVersion)).body().path("resources"))
        .valueStream()
        .filter(
            resource ->
                resource.path("kind").equals(reference.path("kind"))
                    && !resource.path("name").asText().contains("/"))
        .findFirst()
        .map(
            resource ->
                new ApiPath(
                    apiVersion,
                    resource.path("name").asText(),
                    resource.path("namespaced").asBoolean() ? namespace : "",
                    reference.path("name").asText()))
        .map(path -> server.get(path.object()).body().path("metadata"))
        .filter(owner -> !owner.has("deletionTimestamp"))
        .map(owner -> owner.path("uid").textValue());
  }
}
