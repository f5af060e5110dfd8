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
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Carries out an {@link ApplyPlan} at an API server, once. Confined to one thread. */
final class ObjectWriter {
  private static final int FIELDS_NAMED = 3;

  private final ApiServerClient server;
  private final DryRun dryRun;
  private final boolean overwrite;
  private final Consumer<ObjectOutcome> progress;
  private final ObjectCreator creator;
  private final OwnerLinks owners;
  private final PendingDeletions deletions;
  private final Map<RestoreAction, Long> counts = new EnumMap<>(RestoreAction.class);
  private final Map<ObjectRef, ApiPath> written = new LinkedHashMap<>();
  private final List<ObjectOutcome> unfinished = new ArrayList<>();

  ObjectWriter(
      ApiServerClient server, DryRun dryRun, boolean overwrite, Consumer<ObjectOutcome> progress) {
    this.server = dryRun == DryRun.NONE ? server : server.dryRun();
    this.dryRun = dryRun;
    this.overwrite = overwrite;
    this.progress = progress;
    this.creator = new ObjectCreator(this.server, dryRun);
    this.owners = new OwnerLinks(this.server, dryRun);
    this.deletions = new PendingDeletions(server, dryRun);
  }

  /** An object that needs its owners back is reported at the end. */
  ObjectRestoreResult write(ApplyPlan plan) throws IOException {
    try {
      List<ObjectRef> missing = plan.visit(step -> restore(step).ifPresent(this::report));
      owners.link(this::report);
      plan.orphans().forEach(orphan -> owners.adopt(orphan).ifPresent(this::report));
      List<ObjectRef> absent = new ArrayList<>(creator.absentOwners());
      unfinished.forEach(outcome -> absent.remove(outcome.object()));
      return new ObjectRestoreResult(counts, written, unfinished, missing, absent, plan.damage());
    } finally {
      owners.reportUnlinked(progress);
    }
  }

  private void report(ObjectOutcome outcome) {
    counts.merge(outcome.action(), 1L, Long::sum);
    if (!outcome.isBack()) {
      unfinished.add(outcome);
    }
    progress.accept(outcome);
  }

  /** Empty if the outcome waits for the object's owners, or if there is nothing to report. */
  private Optional<ObjectOutcome> restore(ApplyStep step) {
    ObjectRef ref = step.source().ref();
    if (step.manifest().isEmpty()) {
      RestoreAction action = step.isFailure() ? RestoreAction.FAILED : RestoreAction.SKIPPED;
      return Optional.of(withNotes(new ObjectOutcome(ref, action, ""), step));
    }
    Optional<String> terminating = deletions.ownerOf(ref);
    if (terminating.isPresent()) {
      return Optional.of(new ObjectOutcome(ref, RestoreAction.FAILED, terminating.get()));
    }
    ObjectNode manifest = step.manifest().get();
    ApiPath path = ApiPath.of(ref, manifest);
    ApiResponse live = deletions.get(path);
    if (step.isImplied() && !live.isNotFound()) {
      return Optional.empty();
    }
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
    if (!outcome.isInCluster()) {
      return Optional.of(outcome);
    }
    if (outcome.action() != RestoreAction.SAME) {
      written.put(ref, path);
    }
    if (obstacle.isPresent()) {
      outcome = outcome.withNext(obstacle.get());
    }
    return owners.defer(step.source(), live.body(), outcome)
        ? Optional.empty()
        : Optional.of(outcome);
  }

  private static ObjectOutcome withNotes(ObjectOutcome outcome, ApplyStep step) {
    KubernetesObject source = step.source();
    ObjectOutcome noted =
        step.isHalfDeleted() ? outcome.withFlaw(step.note()) : outcome.withNote(step.note());
    return source
        .value()
        .problem()
        .map(
            problem -> {
              String text =
                  KeyText.of(source.key()) + ": " + problem.cause() + "; " + problem.hint();
              return step.isFailure() || problem.omitsFields()
                  ? noted.withFlaw(text, problem.remedies())
                  : noted.withNote(text);
            })
        .orElse(noted);
  }

  /** Deals with an object that the cluster has. */
  private ObjectOutcome reconcile(ApplyStep step, ObjectNode manifest, ApiResponse live) {
    ObjectRef ref = step.source().ref();
    if (!live.isSuccess()) {
      return new ObjectOutcome(ref, RestoreAction.FAILED, live.message());
    }
    if (live.isTerminating()) {
      return new ObjectOutcome(ref, RestoreAction.FAILED, PendingDeletions.describe("it", live));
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
