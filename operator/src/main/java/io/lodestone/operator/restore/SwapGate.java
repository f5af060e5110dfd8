package io.lodestone.operator.restore;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.lodestone.api.FailureText;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.job.JobChannel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a worker back from moving a member's old data. It is the worker's side of {@link
 * MemberStop}. Confined to the worker's thread.
 */
record SwapGate(JobChannel job, RestoreProgress progress) {
  private static final Logger LOG = LoggerFactory.getLogger(SwapGate.class);
  private static final long POLL_MILLIS = 500;

  /** Fails if the restore was given up, or if its permit no longer holds. */
  void requireNotRevoked() {
    boolean unused = isOpen();
  }

  /** Reports that the data are staged, and waits for a permit. Fails if none will come. */
  void await() throws InterruptedException {
    progress.staged = true;
    progress.percent = 99;
    progress.failure = Optional.empty();
    boolean reported = false;
    while (true) {
      reported = reported || job.tryReport(progress);
      try {
        if (isOpen()) {
          return;
        }
      } catch (KubernetesClientException e) {
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot check that the members are stopped; trying again");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private boolean isOpen() {
    if (job.isCancelled()) {
      progress.hopeless = true;
      throw new ConditionException(
          "Cancelled", "the operator has ended this restore", "the EtcdRestore's status says why");
    }
    Optional<SwapPermit> permit =
        job.task(RestoreTask.class)
            .volume()
            .flatMap(RestoreTask.MemberVolume::replacement)
            .flatMap(RestoreTask.Replacement::permit);
    permit.ifPresent(given -> given.requireStillStopped(job));
    return permit.isPresent();
  }
}
