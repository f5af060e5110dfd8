package io.lodestone.cli.recover;

import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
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
record ClusterRecovery(PointOptions options, AcceptOption accept, PrintWriter err)
    implements RecoverySession.Work {
  @Override
  public Ending run(RecoverySession session) throws IOException, InterruptedException {
    Recovery recovery = session.recovery();
    RecoveryDisplay display = session.display();
    options.applyTo(recovery);
    storeOutageJournals(session);
    options.askForPoint(recovery, session.questions());
    RecoveryOverview overview = recovery.plan();
    RecoveryPlan.Point point = recovery.currentPoint();
    display.plan(overview, point);
    display.advise(recovery.controlPlaneAdvice(overview));
    Optional<HolderChanges> holders = recovery.holderChanges();
    holders.ifPresent(changes -> LeaseHolderReport.warn(changes, err));
    if (session.dryRun()) {
      Report report = RecoveryReports.of(overview.plan(), point).omitFromText("restoredRevision");
      holders.ifPresent(changes -> LeaseHolderReport.addTo(report, changes));
      recovery
          .harms()
          .forEach(
              harm ->
                  report.row(
                      "harms", "kind", harm.kind().label(), "description", harm.description()));
      session.output().print(report.list("harms").omitFromText("harms"));
      return Ending.COMPLETE;
    }
    recovery.accepting(accept.consentTo(recovery.harms(), session.questions()));
    if (overview.origin() != RecoveryOverview.Origin.FINISHED) {
      session.confirm();
    }
    List<RecoveredMember> members = recovery.run();
    RecoveryOutcome result = recovery.outcome();
    Ending outcome = Ending.with(result.shortfalls());
    Report report =
        RecoveryReports.of(overview.plan(), point)
            .fact("backup", RecoveryReports.label(result.backup()));
    session
        .output()
        .print(RecoveryReports.withMembers(report, members).shortfalls(outcome.shortfalls()));
    display.nextSteps(overview, result);
    return outcome;
  }

  /** The points to choose from, and so the plan, depend on this step. */
  private static void storeOutageJournals(RecoverySession session)
      throws IOException, InterruptedException {
    Recovery recovery = session.recovery();
    if (session.dryRun()
        || !(session.confirmed() || session.questions().canAsk())
        || recovery.outageJournals().isEmpty()) {
      return;
    }
    if (!session.confirmed()) {
      recovery.requireNeeded();
      session.display().journalPlan(recovery.outageJournals());
      session.confirm();
    }
    recovery.storeOutageJournals();
  }
}
