package io.lodestone.cli.replica;

import io.lodestone.cli.output.Report;
import io.lodestone.cli.restore.LeaseHolderReport;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaState;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Shows the leased keys whose holder changed after the revision that a promotion keeps.
 *
 * @param changes empty if they are unknown
 */
@NullMarked
record PromotionHolderReport(long revision, Optional<HolderChanges> changes) {
  /** Asks a paused standby. Any other is promoted with all that it can get. */
  static Optional<PromotionHolderReport> ifPaused(
      ReplicaState state, ReplicaControl standby, Duration budget) {
    return state.paused() && !state.isPromoted()
        ? Optional.of(
            new PromotionHolderReport(state.promotionRevision(), standby.holderChanges(budget)))
        : Optional.empty();
  }

  void addTo(Report report) {
    changes.ifPresent(known -> LeaseHolderReport.addTo(report, known));
  }

  void warnBeforePromotion(PrintWriter err) {
    warn(
        "a promotion reads the later backup, and ends the leases of those keys;"
            + " 'restore plan --at "
            + revision
            + "' lists them",
        err);
  }

  void warnAfterPromotion(PrintWriter err) {
    warn(HolderChanges.EFFECT_IF_UNKNOWN, err);
  }

  private void warn(String effectIfUnknown, PrintWriter err) {
    if (changes.isPresent()) {
      LeaseHolderReport.warn(changes.get(), err);
      return;
    }
    err.println(
        "warning: leased keys may have changed their holder after revision "
            + revision
            + "; "
            + effectIfUnknown);
    err.flush();
  }
}
