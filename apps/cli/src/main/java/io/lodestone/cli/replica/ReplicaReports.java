package io.lodestone.cli.replica;

import io.lodestone.cli.output.Report;
import io.lodestone.client.ReplicaState;
import org.jspecify.annotations.NullMarked;

/** Makes the reports about a running replica. */
@NullMarked
final class ReplicaReports {
  private ReplicaReports() {}

  /** Returns the state of a standby, or of a promoted replica. */
  static Report of(ReplicaState state) {
    Report report = new Report().fact("role", state.isPromoted() ? "store" : "standby");
    report.fact("appliedRevision", state.revision());
    state.stateAt().ifPresent(at -> report.fact("stateAt", at));
    state.promotedAtRevision().ifPresent(revision -> report.fact("promotedAtRevision", revision));
    if (!state.isPromoted()) {
      report.fact("paused", state.paused()).fact("delaySeconds", state.delay().toSeconds());
      state.backup().ifPresent(backup -> add(report, backup));
      report.fact("lagRevisions", state.unappliedRevisions());
      report.fact("promotionRevision", state.promotionRevision());
    }
    state.fault().ifPresent(fault -> report.fact("fault", fault));
    return report;
  }

  private static void add(Report report, ReplicaState.Backup backup) {
    report.fact("lineage", backup.lineage());
    backup
        .at()
        .ifPresent(at -> report.fact("backupRevision", backup.revision()).fact("backupAt", at));
  }
}
