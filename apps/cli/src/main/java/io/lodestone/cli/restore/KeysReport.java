package io.lodestone.cli.restore;

import io.lodestone.cli.output.Report;
import io.lodestone.restore.keys.KeyDifference;
import io.lodestone.restore.keys.KeyRestoreReport;
import io.lodestone.restore.keys.KeyRestoreRules;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** Formats the result of {@code restore keys}. */
@NullMarked
record KeysReport(KeyRestoreReport done, KeyRestoreRules rules, boolean dryRun) {
  /** Returns the counts, and an empty list of differences. */
  Report summary(long revision, Instant stateOf) {
    return new Report()
        .flag("dryRun", dryRun)
        .fact("revision", revision)
        .fact("stateOf", stateOf)
        .fact("selected", done.selected())
        .count("same", done.same())
        .fact("created", done.created())
        .count("overwritten", done.overwritten())
        .count("deleted", done.deleted())
        .count("keptNewer", done.kept())
        .count("keptExtra", done.extra())
        .count("leftOutForLease", done.leased())
        .count("changedMeanwhile", done.raced())
        .count("leases", done.leases())
        .list("differences");
  }

  String result(KeyDifference.Kind kind) {
    boolean allowed = rules.allow(kind);
    String result =
        switch (kind) {
          case MISSING -> "created";
          case CHANGED -> allowed ? "overwritten" : "kept: it has another value (see --overwrite)";
          case EXTRA -> allowed ? "deleted" : "kept: it is not in the backup";
          case UNDONE -> "set back";
          case ADDED -> "deleted";
          case LEASED -> "skipped: it had a lease (see --with-leases)";
        };
    if (dryRun) {
      return "would be " + result;
    }
    // The restore counts the writes that lost a race, but does not name their keys.
    return allowed && done.raced() > 0 ? result + ", unless it changed meanwhile" : result;
  }
}
