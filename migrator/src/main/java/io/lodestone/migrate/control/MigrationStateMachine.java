package io.lodestone.migrate.control;

import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.run.FencedSteps;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.migrate.run.TransferMethod;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Takes a migration up to its cutover, from where its journal ends. This class has the order of the
 * steps, and a {@link TransferMethod} carries them out. {@link AfterCutover} does the rest. Used
 * once, on one thread.
 */
final class MigrationStateMachine {
  private final RunContext run;
  private final MigrationStateTracker tracker;

  MigrationStateMachine(RunContext run) {
    this.run = run;
    this.tracker = run.tracker();
  }

  /** When this returns, the source stays fenced whatever fails, since clients may move. */
  void advanceToCutover(TransferMethod method) throws IOException, InterruptedException {
    method.seed();
    tracker.enter(Phase.CATCH_UP);
    method.catchUp();
    tracker.enter(Phase.STEADY);
    method.followUntilCutover();
    Optional<FencedSteps> steps = method.prepareCutover();
    if (steps.isPresent()) {
      BulkWork.Suspension fullSpeed = BulkWork.suspendPacing();
      try (fullSpeed) {
        fenceAndProve(steps.get());
      }
    }
    boolean held =
        run.options().settings().fence() == FenceKind.ALARM
            && steps.isPresent()
            && steps.get().holdsLeases();
    tracker.commitTo(Phase.CUTOVER, Map.of(Position.LEASES_HELD, Boolean.toString(held)));
  }

  /** Writers wait from here until they are switched. After a failure the caller lifts the fence. */
  private void fenceAndProve(FencedSteps steps) throws IOException, InterruptedException {
    tracker.enter(Phase.FENCE);
    tracker.recordIntent(Event.FENCING, Map.of());
    long last = steps.fence();
    tracker.noteResult(Event.FENCED, Map.of("revision", Long.toString(last)));
    tracker.enter(Phase.DRAIN);
    steps.drain(last);
    tracker.enter(Phase.ALIGN);
    steps.align();
    tracker.enter(Phase.CONSISTENCY_CHECK);
    steps.prove(last);
    steps.open();
  }
}
