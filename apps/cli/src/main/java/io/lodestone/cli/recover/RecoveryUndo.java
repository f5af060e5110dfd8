package io.lodestone.cli.recover;

import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.restore.recover.RecoveredMember;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.RecoveryPlan;
import io.lodestone.restore.recover.UndoOverview;
import java.io.IOException;
import java.util.List;

/** Implements {@code recover --undo}, which also cancels a rejoin that was interrupted. */
final class RecoveryUndo implements RecoverySession.Work {
  @Override
  public Ending run(RecoverySession session) throws IOException, InterruptedException {
    Recovery recovery = session.recovery();
    RecoveryDisplay display = session.display();

    if (recovery.hasInterruptedRejoin()) {
      cancelRejoin(session);
      return Ending.COMPLETE;
    }
    UndoOverview undo = recovery.planUndo();
    RecoveryPlan plan = undo.undone();
    display.undoPlan(undo);
    undo.replacement().map(recovery::controlPlaneAdvice).ifPresent(display::advise);
    if (session.dryRun()) {
      session
          .output()
          .print(
              withRevision(RecoveryReports.of(plan, plan.point()), undo)
                  .omitFromText("restoredRevision"));
      return Ending.COMPLETE;
    }
    session.confirm();
    List<RecoveredMember> members = recovery.undo();
    Report report =
        session.output().isTable()
            ? new Report()
            : withRevision(RecoveryReports.of(plan, plan.point()), undo);
    Ending outcome = Ending.with(recovery.outcome().shortfalls());
    session
        .output()
        .print(
            RecoveryReports.withMembers(report.fact("undone", true), members)
                .shortfalls(outcome.shortfalls()));
    display.afterUndo(undo);
    return outcome;
  }

  private static Report withRevision(Report report, UndoOverview undo) {
    undo.replacement().ifPresent(raised -> report.fact("continuesAt", raised.plan().newRevision()));
    return report.fact("revisionFalls", undo.whyRevisionFalls().isPresent());
  }

  private static void cancelRejoin(RecoverySession session)
      throws IOException, InterruptedException {
    session.display().cancelPlan();
    if (!session.dryRun()) {
      session.confirm();
      session.recovery().cancelRejoin();
    }
    session.output().print(new Report().fact("undone", !session.dryRun()));
  }
}
