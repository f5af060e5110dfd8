package io.lodestone.cli.recover;

import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Outcome;
import io.lodestone.cli.restore.LeaseHolderReport;
import io.lodestone.restore.recover.RecoveredMember;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.RecoveryOutcome;
import io.lodestone.restore.recover.RecoveryOverview;
import io.lodestone.restore.recover.RecoveryPlan;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/** Implements {@code recover} without a mode, which brings a whole cluster back. */
record ClusterRecovery(PointOptions options, PrintWriter err) implements RecoverySession.Work {
  @Override
  public Outcome run(RecoverySession session) throws IOException, InterruptedException {
    Recovery recovery = session.recovery();
    RecoveryDisplay display = session.display();
    if (session.dryRun()) {
      recovery.asDryRun();
    }
    options.applyTo(recovery, session.questions());
    RecoveryOverview overview = recovery.plan();
    RecoveryPlan.Point point = recovery.currentPoint();
    display.plan(overview, point);
    display.advise(recovery.controlPlaneAdvice(overview));
    Optional<HolderChanges> holders = recovery.holderChanges();
    holders.ifPresent(changes -> LeaseHolderReport.warn(changes, err));
    if (session.dryRun()) {
      Report report = RecoveryReports.of(overview.plan(), point).omitFromText("restoredRevision");
      holders.ifPresent(changes -> LeaseHolderReport.addTo(report, changes));
      session.output().print(report);
      return Outcome.COMPLETE;
    }
    if (overview.origin() != RecoveryOverview.Origin.FINISHED) {
      session.confirm();
    }
    List<RecoveredMember> members = recovery.run();
    RecoveryOutcome result = recovery.outcome();
    Outcome outcome = new Outcome(result.shortfalls());
    Report report =
        RecoveryReports.of(overview.plan(), point)
            .fact("backup", RecoveryReports.label(result.backup()));
    session.output().print(outcome.addTo(RecoveryReports.withMembers(report, members)));
    display.nextSteps(overview, result);
    return outcome;
  }
}
