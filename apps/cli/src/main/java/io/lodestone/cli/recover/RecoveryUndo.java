package io.lodestone.cli.recover;

import io.lodestone.api.Outcome;
import io.lodestone.api.Plan;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Presenter;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.UndoOverview;
import java.io.IOException;

/** Implements {@code recover --undo}, which also cancels a rejoin that was interrupted. */
final class RecoveryUndo implements RecoverySession.Work {
  @Override
  public Ending run(RecoverySession session) throws IOException, InterruptedException {
    Recovery recovery = session.recovery();
    return recovery.hasInterruptedRejoin()
        ? session.runner().run(recovery.cancellingRejoin(), new Cancellation(session))
        : session.runner().run(recovery.undoing(), new Undo(session));
  }

  private record Undo(RecoverySession session) implements Presenter<UndoOverview, Recovery.Result> {
    @Override
    public void showPlan(UndoOverview undo) {
      session.display().undoPlan(undo);
      undo.replacement()
          .map(session.recovery()::controlPlaneAdvice)
          .ifPresent(session.display()::advise);
    }

    @Override
    public void printDryRun(UndoOverview undo) throws IOException {
      session.output().print(describe(undo).omitFromText("restoredRevision").harms(undo.harms()));
    }

    @Override
    public void printOutcome(UndoOverview undo, Outcome<Recovery.Result> outcome)
        throws IOException {
      Report report = session.output().isTable() ? new Report() : describe(undo);
      session
          .output()
          .print(
              RecoveryReports.withMembers(report.fact("undone", true), outcome.result().members())
                  .shortfalls(outcome.shortfalls()));
      if (outcome.isComplete()) {
        session.display().afterUndo(undo);
      }
    }

    private static Report describe(UndoOverview undo) {
      Report report = RecoveryReports.of(undo.undone(), undo.undone().point());
      undo.replacement()
          .ifPresent(raised -> report.fact("continuesAt", raised.plan().newRevision()));
      return report.fact("revisionFalls", undo.whyRevisionFalls().isPresent());
    }
  }

  private record Cancellation(RecoverySession session) implements Presenter<Plan, Boolean> {
    @Override
    public void showPlan(Plan plan) {
      session.display().cancelPlan();
    }

    @Override
    public void printDryRun(Plan plan) throws IOException {
      session.output().print(new Report().fact("undone", false));
    }

    @Override
    public void printOutcome(Plan plan, Outcome<Boolean> outcome) throws IOException {
      session.output().print(new Report().fact("undone", true));
    }
  }
}
