package io.lodestone.kubernetes.apply;

import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Outcome;
import io.lodestone.api.Shortfall;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.backup.SelectedObjects;
import io.lodestone.kubernetes.client.ApiPath;
import io.lodestone.kubernetes.client.ApiResponse;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.client.Kubeconfig;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.source.RecoveryTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Restores objects of a backup through an API server. Creates those that are missing, and deletes
 * none. If the server refuses one object, the others still follow. A second run finishes what an
 * interrupted one has left. Confined to one thread.
 *
 * @param overwrite whether an object that differs in the cluster is changed back
 * @param progress gets each object once, when it is done
 */
@NullMarked
public record ObjectRestore(
    SelectedObjects objects,
    ApiServerClient server,
    boolean overwrite,
    Consumer<ObjectOutcome> progress)
    implements Operation<ObjectRestorePlan, ObjectRestoreResult> {

  /**
   * Selects what a person means to restore. Without a point that is what is gone, or else the
   * newest state. If the cluster has all of that already, it is the deletion of a part of the
   * selection. The caller closes the result.
   */
  public static SelectedObjects select(
      SelectedObjects.Source source,
      ObjectQuery query,
      RecoveryTarget target,
      ApiServerClient server,
      boolean overwrite)
      throws IOException {
    SelectedObjects first = source.toRestore(query, target);
    if (!target.equals(RecoveryTarget.NEWEST)
        || first.cluster().undoesDeletion()
        || first.selection().isExact()) {
      return first;
    }
    Optional<SelectedObjects> part = Optional.empty();
    try {
      ObjectRestore newest = new ObjectRestore(first, server, overwrite, outcome -> {});
      ObjectRestoreResult expected = newest.write(newest.plan(), DryRun.CLIENT);
      if (expected.written().isEmpty() && expected.count(RestoreAction.FAILED) == 0) {
        part = source.before(query, DeletionChoice.UNNAMED);
      }
    } catch (IOException | RuntimeException e) {
      first.close();
      throw e;
    }
    if (part.isPresent()) {
      first.close();
    }
    return part.orElse(first);
  }

  /** Fails unless the server is the backup's cluster, or its context was named. */
  @Override
  public ObjectRestorePlan plan() throws IOException {
    Kubeconfig kubeconfig = server.kubeconfig();
    return new ObjectRestorePlan(
        kubeconfig.server().toString(),
        kubeconfig.context(),
        TargetCheck.require(server, objects.cluster()),
        objects.cluster().state().revision());
  }

  /** Returns what a run would do, and the shortfalls that can be foreseen. Stores nothing. */
  public Outcome<ObjectRestoreResult> preview(ObjectRestorePlan plan, DryRun dryRun)
      throws IOException {
    if (dryRun == DryRun.NONE) {
      throw new IllegalArgumentException("a preview is a dry run");
    }
    ObjectRestoreResult result = write(plan, dryRun);
    return new Outcome<>(result, result.shortfalls());
  }

  @Override
  public ObjectRestoreResult act(ObjectRestorePlan plan, Consent consent) throws IOException {
    return write(plan, DryRun.NONE);
  }

  private ObjectRestoreResult write(ObjectRestorePlan plan, DryRun dryRun) throws IOException {
    if (plan.clusterUid().isPresent() && !plan.clusterUid().equals(TargetCheck.uidOf(server))) {
      throw new LodestoneException(
          plan.server() + " is no longer the cluster for which the restore was planned",
          "check where the kubeconfig leads, and run this again");
    }
    return new ObjectWriter(server, dryRun, overwrite, progress)
        .write(new ApplyPlan(objects.cluster(), objects.selection()));
  }

  /** Reads each object back, since a controller or the garbage collector may have deleted it. */
  @Override
  public List<Shortfall> prove(ObjectRestorePlan plan, ObjectRestoreResult result) {
    List<String> lost = new ArrayList<>();
    for (Map.Entry<ObjectRef, ApiPath> written : result.written().entrySet()) {
      whyMissing(server.get(written.getValue().object()))
          .ifPresent(reason -> lost.add(written.getKey() + ": " + reason));
    }
    List<Shortfall> shortfalls = new ArrayList<>(result.shortfalls());
    if (!lost.isEmpty()) {
      shortfalls.add(
          new Shortfall(
              ObjectRestoreResult.describe("restored, but not found afterwards", lost),
              "stop whatever deletes them, such as a controller that prunes, and run this again"));
    }
    return shortfalls;
  }

  private static Optional<String> whyMissing(ApiResponse live) {
    if (!live.isSuccess()) {
      return Optional.of(live.message());
    }
    return live.isTerminating() ? Optional.of("it is being deleted again") : Optional.empty();
  }
}
