package io.lodestone.operator.restore;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.job.JobChannel;
import org.jspecify.annotations.NullMarked;

/** Allows a worker to move the old data while the stopped StatefulSet has this generation. */
@NullMarked
public record SwapPermit(String statefulSet, long generation) {
  /** Fails if the members may have been started since the permit was given. */
  public void requireStillStopped(JobChannel job) {
    StatefulSet set =
        job.client()
            .resources(StatefulSet.class)
            .inNamespace(job.namespace())
            .withName(statefulSet)
            .require();
    if (set.getMetadata().getGeneration() != generation
        || set.getSpec().getReplicas() > 0
        || set.getStatus().getReplicas() > 0) {
      throw new ConditionException(
          MemberStop.SWAP_INTERRUPTED,
          "the StatefulSet " + statefulSet + " has changed, so its members may be running",
          "the status of this Job's resource says how to continue");
    }
  }
}
