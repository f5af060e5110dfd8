package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.kubernetes.client.ApiPath;
import io.lodestone.kubernetes.client.ApiResponse;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Waits for deletions that Kubernetes has begun. An object can be created again only when it is
 * gone. A terminating namespace or CRD accepts no object, and will lose those that it still has.
 * Confined to one thread.
 */
@NullMarked
final class PendingDeletions {
  /** The time that one restore waits in all. A pod's grace period is 30 seconds by default. */
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  private final ApiServerClient server;
  private final Map<ObjectRef, Optional<String>> owners = new HashMap<>();
  private long patienceNanos;

  PendingDeletions(ApiServerClient server, DryRun dryRun) {
    this.server = server;
    this.patienceNanos = dryRun == DryRun.NONE ? PATIENCE.toNanos() : 0;
  }

  /** Reads an object. If it is being deleted, first waits for a while until it is gone. */
  ApiResponse get(ApiPath path) {
    long start = System.nanoTime();
    ApiResponse live = server.get(path.object());
    if (live.isTerminating()) {
      live =
          server.get(
              path.object(),
              answer -> answer.isTerminating() && System.nanoTime() - start < patienceNanos);
      patienceNanos -= System.nanoTime() - start;
    }
    return live;
  }

  /** Returns why an object cannot come back yet, if its namespace or CRD is being deleted. */
  Optional<String> ownerOf(ObjectRef object) {
    List<ObjectRef> all = new ArrayList<>();
    if (!object.namespace().isEmpty()) {
      all.add(new ObjectRef(BuiltInTypes.NAMESPACES, "", object.namespace()));
    }
    if (object.type().isCustom()) {
      all.add(object.type().definition());
    }
    return all.stream()
        .flatMap(owner -> owners.computeIfAbsent(owner, this::check).stream())
        .findFirst();
  }

  /** A user who may not read the owner learns of its deletion when a creation is refused. */
  private Optional<String> check(ObjectRef owner) {
    String version =
        owner.type().equals(BuiltInTypes.NAMESPACES) ? "v1" : "apiextensions.k8s.io/v1";
    return Optional.of(get(new ApiPath(version, owner.type().plural(), "", owner.name())))
        .filter(ApiResponse::isTerminating)
        .map(live -> describe(owner.toString(), live));
  }

  /** Says that an object is still being deleted, and what it waits for. */
  static String describe(String subject, ApiResponse live) {
    Stream<String> finalizers =
        live.body().at("/metadata/finalizers").valueStream().map(JsonNode::asText);
    Stream<String> contents =
        live.body()
            .at("/status/conditions")
            .valueStream()
            .filter(condition -> condition.path("type").asText().startsWith("Namespace"))
            .filter(condition -> condition.path("status").asText().equals("True"))
            .map(condition -> condition.path("message").asText());
    String causes = Stream.concat(finalizers, contents).collect(Collectors.joining(", "));
    return subject
        + " is still being deleted"
        + (causes.isEmpty() ? "" : " (" + causes + ")")
        + ": run this again when it is gone";
  }
}
