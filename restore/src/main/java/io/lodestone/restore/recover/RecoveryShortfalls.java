package io.lodestone.restore.recover;

import io.lodestone.api.FailureText;
import io.lodestone.api.Internal;
import io.lodestone.api.Shortfall;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Words what a recovery or a rejoin has left undone on one machine. Stateless. */
@NullMarked
@Internal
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

  /** Empty if the member is proved. */
  static Optional<Shortfall> unproved(RecoveredMember member) {
    return member
        .proof()
        .filter(proof -> proof.hash().isEmpty())
        .map(
            proof ->
                new Shortfall(
                    member.member() + " has a quorum, but could not be verified: " + proof.remark(),
                    "compare the members, as root if they need a login",
                    RecoveryRemedy.COMPARE_MEMBERS));
  }

  static Shortfall overQuota(String host) {
    return new Shortfall(
        "the database on " + host + " exceeds its quota, so the cluster refuses writes",
        "raise etcd's quota-backend-bytes, restart the member, and disarm the NOSPACE alarm");
  }
}
