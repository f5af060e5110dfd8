package io.lodestone.cli.restore;

import io.lodestone.api.LeaseId;
import io.lodestone.cli.output.Report;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.PrintWriter;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Shows the leased keys whose holder changed after a point, for restores, recoveries, promotions
 * and their plans.
 */
@NullMarked
public final class LeaseHolderReport {
  public static final String DROP_HELP =
      "leave out all leases and their keys, such as locks and leader keys, so that running clients"
          + " register and campaign again";

  private LeaseHolderReport() {}

  /** Says which keys changed their holder and what their clients will notice, unless none did. */
  public static void warn(HolderChanges changes, PrintWriter err) {
    if (changes.count() > 0) {
      err.println("warning: " + changes.describe() + "; " + HolderChanges.EFFECT);
      err.flush();
    }
  }

  /** Adds the number of keys, and a table of the first. */
  public static void addTo(Report report, HolderChanges changes) {
    report.fact("changedLeaseHolders", changes.count()).list("leasedKeys");
    changes
        .listed()
        .forEach(
            change ->
                report.row(
                    "leasedKeys",
                    "key",
                    change.key(),
                    "afterThePoint",
                    change.kind().label(),
                    "endedLeases",
                    change.endedLeases().stream()
                        .map(LeaseId::toString)
                        .collect(Collectors.joining(" "))));
  }
}
