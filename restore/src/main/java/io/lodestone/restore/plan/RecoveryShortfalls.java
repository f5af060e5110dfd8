package io.lodestone.restore.plan;

import io.lodestone.api.FailureText;
import io.lodestone.api.Shortfall;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Words what a recovery or a rejoin has left undone on one machine. Stateless. */
@NullMarked
public final class RecoveryShortfalls {
  private RecoveryShortfalls() {}

  public static Shortfall agentNotStarted(String host, Exception failure) {
    return new Shortfall(
        "cannot start the backup agent on " + host + ": " + FailureText.reason(failure),
        "correct that, and install the agent there",
        RecoveryRemedy.INSTALL_AGENT);
  }

  public static Shortfall repairNotInstalled(String host, Exception failure) {
    return new Shortfall(
        "automatic repair is off on " + host + ": " + FailureText.reason(failure),
        "turn it on again there",
        RecoveryRemedy.INSTALL_REPAIR);
  }

  /** Returns what a machine's survey has found that the backup cannot bring back. */
  public static List<Shortfall> notBroughtBack(String host, List<String> warnings) {
    return warnings.stream()
        .map(text -> new Shortfall(text, "correct that on " + host + " before you rely on it"))
        .toList();
  }

  /** Empty if the member is proved. */
  public static Optional<Shortfall> unproved(String member, Optional<HashProof> proof) {
    return proof
        .filter(one -> one.hash().isEmpty())
        .map(
            one ->
                new Shortfall(
                    member + " has a quorum, but could not be verified: " + one.remark(),
                    "compare the members, as root if they need a login",
                    RecoveryRemedy.COMPARE_MEMBERS));
  }

  public static Shortfall overQuota(String host) {
    return new Shortfall(
        "the database on " + host + " exceeds its quota, so the cluster refuses writes",
        "raise etcd's quota-backend-bytes, restart the member, and disarm the NOSPACE alarm");
  }

  public static Shortfall revisionFell() {
    return new Shortfall(
        "the old data are back at their old revision, so clients that have used the recovered cluster get no events",
        "once all members run again, restart those clients: with Kubernetes, every kubelet and controller");
  }

  public static Shortfall planNotWithdrawn(String reason) {
    return new Shortfall(
        "other machines can still join the plan that was undone: " + reason,
        "to withdraw it, undo again with permission to write to the repository");
  }

  public static Shortfall nodesUnknown(Exception failure) {
    return new Shortfall(
        "cannot look for Kubernetes nodes in the backup: " + FailureText.reason(failure),
        "if 'kubectl get nodes' lacks a node, restart its kubelet");
  }

  public static Shortfall controlPlanesUnknown(Exception failure) {
    return new Shortfall(
        "cannot look for control planes in the backup: " + FailureText.reason(failure),
        "if Kubernetes uses this etcd from other machines, restart the control planes there");
  }
}
