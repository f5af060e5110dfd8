package io.lodestone.kubernetes.apply;

import io.lodestone.api.Plan;
import io.lodestone.api.Target;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The cluster that an {@link ObjectRestore} will change. It has no harms: nothing is deleted, and
 * only selected objects are overwritten, on request.
 *
 * @param clusterUid the uid of {@code kube-system}; empty if the user may not read that namespace
 * @param revision that of the backup; in an undo, the last one before the deletion
 */
@NullMarked
public record ObjectRestorePlan(
    String server, String context, Optional<String> clusterUid, long revision) implements Plan {
  @Override
  public List<Target> targets() {
    return List.of(new Target.Named("Kubernetes cluster", clusterUid.orElse(server)));
  }
}
