package io.lodestone.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.KeyText;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.client.ApiPath;
import io.lodestone.kubernetes.client.ApiResponse;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.diff.FieldChange;
import io.lodestone.kubernetes.diff.FieldDiff;
import io.lodestone.kubernetes.diff.Noise;
import io.lodestone.kubernetes.remedy.ObjectRemedy;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Carries out an {@link ApplyPlan} at an API server. Creates the objects that are missing, and
 * deletes none. If the server refuses one object, the others still follow. A second run finishes
 * what an interrupted one has left. Confined to one thread.
 */
public final class ObjectRestore {
  private static final int FIELDS_NAMED = 3;

  private final ApiServerClient server;
  private final DryRun dryRun;
  private final boolean overwrite;
  private final ObjectCreator creator;
  private final OwnerLinks owners;

  /**
   * @param overwrite whether an object that differs in the cluster is changed back
   */
  public ObjectRestore(ApiServerClient server, DryRun dryRun, boolean overwrite) {
    this.server = dryRun == DryRun.NONE ? server : server.dryRun();
    this.dryRun = dryRun;
    this.overwrite = overwrite;
    this.creator = new ObjectCreator(this.server, dryRun);
    this.owners = new OwnerLinks(this.server, dryRun);
  }

  /**
   * Reports each object once, when it is done; one that needs its owners back is done at the end.
   * Returns the named objects that the backup lacks. Sends no object unless the server is the
   * backup's cluster, or its context was named.
   */
  public List<ObjectRef> run(ApplyPlan plan, Consumer<ObjectOutcome> outcomes) throws IOException {
    TargetCheck.require(server, plan.cluster());
    try {
      List<ObjectRef> missing = plan.visit(step -> restore(step).ifPresent(outcomes));
      owners.link(outcomes);
      return missing;
    } finally {
      owners.reportUnlinked(outcomes);
    }
  }

  /** Empty if the outcome waits for the object's owners. */
  private Optional<ObjectOutcome> restore(ApplyStep step) {
    ObjectRef ref = step.source().ref();
    if (step.manifest().isEmpty()) {
      RestoreAction action = step.isFailure() ? RestoreAction.FAILED : RestoreAction.SKIPPED;
      return Optional.of(withNotes(new ObjectOutcome(ref, action, ""), step));
    }
    ObjectNode manifest = step.manifest().get();
    ApiPath path = ApiPath.of(ref, manifest);
    ApiResponse live = server.get(path.object());
    Optional<String> obstacle = ClaimBinding.obstacle(server, ref, manifest, live.body());
    Optional<ObjectOutcome> created = Optional.empty();
    if (live.isNotFound()) {
      created = creator.create(ref, manifest);
      if (created.isEmpty()) {
        live = server.get(path.object());
      }
    }
    ObjectOutcome outcome =
        withNotes(created.isPresent() ? created.get() : reconcile(step, manifest, live), step);
    boolean restored =
        outcome.action() != RestoreAction.FAILED && outcome.action() != RestoreAction.KEPT;
    if (restored && obstacle.isPresent()) {
      outcome = outcome.withNext(obstacle.get());
    }
    return restored && owners.defer(step.source(), live.body(), outcome)
        ? Optional.empty()
        : Optional.of(outcome);
  }

  private static ObjectOutcome withNotes(ObjectOutcome outcome, ApplyStep step) {
    KubernetesObject source = step.source();
    ObjectOutcome noted = outcome.withNote(step.note());
    return source
        .value()
        .problem()
        .map(
            problem ->
                noted.withNote(
                    KeyText.of(source.key()) + ": " + problem.cause() + "; " + problem.hint(),
                    problem.remedies()))
        .orElse(noted);
  }

  /** Deals with an object that the cluster has. */
  private ObjectOutcome reconcile(ApplyStep step, ObjectNode manifest, ApiResponse live) {
    ObjectRef ref = step.source().ref();
    if (!live.isSuccess()) {
      return new ObjectOutcome(ref, RestoreAction.FAILED, live.message());
    }
    if (live.body().path("metadata").has("deletionTimestamp")) {
      return new ObjectOutcome(
          ref, RestoreAction.FAILED, "it is still being deleted: run this again when it is gone");
    }
    ObjectNode present = Manifests.of(ref.type(), live.body(), step.statusIsData());
    List<FieldChange> changes = FieldDiff.between(present, manifest, Noise::isFieldBesideStatus);
    if (changes.isEmpty()) {
      return new ObjectOutcome(ref, RestoreAction.SAME, "");
    }
    String fields = FieldChange.summary(changes, FIELDS_NAMED);
    // In a namespace that this run has created, controllers may have been quicker with a default.
    if (!overwrite && !creator.hasCreatedNamespaceOf(ref)) {
      return new ObjectOutcome(
          ref, RestoreAction.KEPT, "differs in " + fields, List.of(ObjectRemedy.OVERWRITE));
    }
    ApiResponse patched =
        dryRun == DryRun.CLIENT
            ? live
            : server.patch(ApiPath.of(ref, manifest).object(), mergePatch(present, manifest));
    return patched.isSuccess()
        ? new ObjectOutcome(ref, RestoreAction.OVERWRITTEN, fields)
        : new ObjectOutcome(ref, RestoreAction.FAILED, patched.message());
  }

  /** The JSON merge patch (RFC 7386) from one manifest to another. It spares what neither has. */
  private static ObjectNode mergePatch(JsonNode from, JsonNode to) {
    ObjectNode patch = JsonTrees.object();
    from.forEachEntry(
        (name, value) -> {
          if (!to.has(name)) {
            patch.putNull(name);
          }
        });
    to.forEachEntry(
        (name, value) -> {
          JsonNode old = from.path(name);
          if (!old.equals(value)) {
            patch.set(name, old.isObject() && value.isObject() ? mergePatch(old, value) : value);
          }
        });
    return patch;
  }
}
