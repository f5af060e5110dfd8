package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.client.ApiPath;
import io.lodestone.kubernetes.client.ApiResponse;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Creates the missing objects of a restore, and explains refusals. Confined to one thread. */
final class ObjectCreator {
  private static final Duration DEFINITION_TIMEOUT = Duration.ofSeconds(30);

  private final ApiServerClient server;
  private final DryRun dryRun;

  /** The namespaces and definitions that were created, or would be in a dry run. */
  private final Map<ObjectRef, Long> createdAtNanos = new HashMap<>();

  private final Set<ObjectRef> absentOwners = new LinkedHashSet<>();

  ObjectCreator(ApiServerClient server, DryRun dryRun) {
    this.server = server;
    this.dryRun = dryRun;
  }

  /** The namespaces and CRDs for whose lack the server has refused an object. */
  Set<ObjectRef> absentOwners() {
    return Collections.unmodifiableSet(absentOwners);
  }

  boolean hasCreatedNamespaceOf(ObjectRef ref) {
    return createdAtNanos.containsKey(new ObjectRef(BuiltInTypes.NAMESPACES, "", ref.namespace()));
  }

  /** Empty if somebody else has created the object meanwhile. */
  Optional<ObjectOutcome> create(ObjectRef ref, ObjectNode manifest) {
    Optional<ObjectOutcome> outcome = attempt(ref, manifest);
    if (outcome.filter(done -> done.action() == RestoreAction.CREATED).isEmpty()) {
      return outcome;
    }
    if (ref.type().equals(BuiltInTypes.NAMESPACES) || ref.type().equals(BuiltInTypes.DEFINITIONS)) {
      createdAtNanos.put(ref, System.nanoTime());
    }
    return outcome;
  }

  private Optional<ObjectOutcome> attempt(ObjectRef ref, ObjectNode manifest) {
    if (dryRun == DryRun.CLIENT) {
      return created(ref, "");
    }
    if (dryRun == DryRun.SERVER && createdAtNanos.containsKey(ref.type().definition())) {
      return created(ref, "not checked, since its definition does not exist yet");
    }
    boolean elsewhere = dryRun == DryRun.SERVER && hasCreatedNamespaceOf(ref);
    ObjectRef target = elsewhere ? new ObjectRef(ref.type(), "default", ref.name()) : ref;
    ObjectNode body = manifest.deepCopy();
    if (elsewhere) {
      JsonTrees.objectAt(body, "metadata").put("namespace", target.namespace());
    }
    List<String> notes = new ArrayList<>();
    ApiResponse response = post(target, body);
    while (ref.type().qualifiedName().equals("services")
        && releaseAllocation(body, response, notes)) {
      response = post(target, body);
    }
    if (elsewhere && response.status() == HttpURLConnection.HTTP_FORBIDDEN) {
      return created(ref, "not checked, since its namespace does not exist yet");
    }
    if (response.isSuccess() || (elsewhere && response.isAlreadyExists())) {
      return created(ref, "")
          .map(done -> notes.isEmpty() ? done : done.withFlaw(String.join("; ", notes)));
    }
    return response.isAlreadyExists()
        ? Optional.empty()
        : Optional.of(
            new ObjectOutcome(ref, RestoreAction.FAILED, refusal(ref, manifest, response)));
  }

  /** Creates an object. A server needs a moment until it serves the type of a new definition. */
  private ApiResponse post(ObjectRef ref, ObjectNode manifest) {
    String path = ApiPath.of(ref, manifest).collection();
    Optional<Long> defined = Optional.ofNullable(createdAtNanos.get(ref.type().definition()));
    return server.post(
        path,
        manifest,
        response ->
            response.isNotFound()
                && defined
                    .filter(at -> System.nanoTime() - at < DEFINITION_TIMEOUT.toNanos())
                    .isPresent());
  }

  /** Lets the server choose a Service's address or node ports, if it has refused the old ones. */
  private static boolean releaseAllocation(
      ObjectNode service, ApiResponse response, List<String> notes) {
    ObjectNode spec = JsonTrees.objectAt(service, "spec");
    String refusal = response.isSuccess() ? "" : response.message().toLowerCase(Locale.ROOT);
    if (refusal.contains("spec.clusterip")
        && !spec.path("clusterIP").asText("None").equals("None")) {
      notes.add(
          "it gets a new cluster IP, since "
              + spec.get("clusterIP").asText()
              + " is not available");
      spec.remove(List.of("clusterIP", "clusterIPs"));
      return true;
    }
    if (refusal.contains("nodeport")
        && (spec.has("healthCheckNodePort")
            || !spec.path("ports").findValues("nodePort").isEmpty())) {
      notes.add("it gets new node ports, since the old ones are not available");
      spec.remove("healthCheckNodePort");
      spec.path("ports")
          .findParents("nodePort")
          .forEach(port -> JsonTrees.objectAt(port).remove("nodePort"));
      return true;
    }
    return false;
  }

  private String refusal(ObjectRef ref, ObjectNode manifest, ApiResponse response) {
    if (!response.isNotFound()) {
      return response.message();
    }
    if (response.body().at("/details/kind").asText().equals("namespaces")) {
      absentOwners.add(new ObjectRef(BuiltInTypes.NAMESPACES, "", ref.namespace()));
      return "its namespace does not exist: restore ns/" + ref.namespace() + " too";
    }
    if (response.body().at("/details/kind").isTextual()) {
      return response.message();
    }
    if (ref.type().isCustom()) {
      absentOwners.add(ref.type().definition());
    }
    return "the cluster does not serve it in "
        + manifest.path("apiVersion").asText()
        + (ref.type().isCustom()
            ? ": restore crd/" + ref.type().qualifiedName() + " too"
            : ": specify a version that it serves, as in cronjobs.v1.batch");
  }

  private static Optional<ObjectOutcome> created(ObjectRef ref, String note) {
    return Optional.of(new ObjectOutcome(ref, RestoreAction.CREATED, note));
  }
}
