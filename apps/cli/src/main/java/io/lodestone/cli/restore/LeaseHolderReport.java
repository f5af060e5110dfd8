package io.lodestone.cli.restore;

import io.lodestone.cli.output.Report;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.PrintWriter;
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

  /** Prints a warning with its remedy, unless no holder changed. */
  public static void warn(HolderChanges changes, PrintWriter err) {
    warn(changes, "--drop-leased-keys leaves them out", err);
  }

  /** The same with another remedy. */
  public static void warn(HolderChanges changes, String remedy, PrintWriter err) {
    if (changes.count() > 0) {
      err.println("warning: " + changes.describe());
      err.println(
          "hint:  an old lock or leader key can depose a client that still runs; " + remedy);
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
                    "leasedKeys", "key", change.key(), "afterThePoint", change.kind().label()));
  }
}
