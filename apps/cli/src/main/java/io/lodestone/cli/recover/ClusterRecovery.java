package io.lodestone.cli.recover;

import io.lodestone.api.Outcome;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.restore.LeaseHolderReport;
import io.lodestone.cli.run.Presenter;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.OutageJournalStorage;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.RecoveryOutcome;
import io.lodestone.restore.recover.RecoveryOverview;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/** Implements {@code recover} without a mode, which brings a whole cluster back. */
record ClusterRecovery(PointOptions options, PrintWriter err) implements RecoverySession.Work {
  @Override
  public Ending run(RecoverySession session) throws IOException, InterruptedException {
    Recovery recovery = session.recovery();
    options.applyTo(recovery);
    // The points to choose from depend on this step. A run that will be refused shows the whole
    // plan.
    if (session.canBeConfirmed()) {
      Ending unused =
          session.runner().run(recovery.outageJournalStorage(), new Journals(session.display()));
    }
    options.askForPoint(recovery, session.questions());
    return session.runner().run(recovery, new Display(session, err));
  }

  private record Journals(RecoveryDisplay display)
      implements Presenter<OutageJournalStorage.Pending, List<String>> {
    @Override
    public void showPlan(OutageJournalStorage.Pending plan) {
      if (!plan.journals().isEmpty()) {
        display.journalPlan(plan.journals());
      }
    }

    /** Prints nothing, since the plan of the recovery follows. */
    @Override
    public void printOutcome(OutageJournalStorage.Pending plan, Outcome<List<String>> outcome) {}
  }

  private static final class Display implements Presenter<RecoveryOverview, Recovery.Result> {
    private final RecoverySession session;
    private final PrintWriter err;
    private Report report = new Report();
    private Optional<HolderChanges> holders = Optional.empty();

    Display(RecoverySession session, PrintWriter err) {
      this.session = session;
      this.err = err;
    }

    @Override
    public void showPlan(RecoveryOverview overview) throws IOException, InterruptedException {
      Recovery recovery = session.recovery();
      RecoveryPlan.Point point = recovery.currentPoint();
      report = RecoveryReports.of(overview.plan(), point);
      session.display().plan(overview, point);
      session.display().advise(recovery.controlPlaneAdvice(overview));
      holders = recovery.holderChanges();
      holders.ifPresent(changes -> LeaseHolderReport.warn(changes, err));
    }

    @Override
    public void printDryRun(RecoveryOverview overview) throws IOException {
      holders.ifPresent(changes -> LeaseHolderReport.addTo(report, changes));
      session.output().print(report.omitFromText("restoredRevision").harms(overview.harms()));
    }

    @Override
    public void printOutcome(RecoveryOverview overview, Outcome<Recovery.Result> outcome)
        throws IOException {
      RecoveryOutcome result = outcome.result().outcome();
      report.fact("backup", RecoveryReports.label(result.backup()));
      session
          .output()
          .print(
              RecoveryReports.withMembers(report, outcome.result().members())
                  .shortfalls(outcome.shortfalls()));
      session.display().nextSteps(overview, result);
    }
  }
}
