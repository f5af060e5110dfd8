package io.lodestone.restore.recover;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/** Plans and runs {@link Recovery#undo}. Confined to one thread. */
final class UndoJob {
  private final RecoveryOptions options;
  private final RecoveryContext context;
  private Optional<UndoPlanner.Undo> plannedUndo = Optional.empty();

  UndoJob(RecoveryOptions options, RecoveryContext context) {
    this.options = options;
    this.context = context;
  }

  UndoOverview planUndo() throws IOException, InterruptedException {
    return plannedUndo().overview();
  }

  private UndoPlanner.Undo plannedUndo() throws IOException, InterruptedException {
    if (plannedUndo.isEmpty()) {
      plannedUndo = Optional.of(new UndoPlanner(context.surveyor()).plan());
    }
    return plannedUndo.get();
  }

  RecoveryRun.Result run() throws IOException, InterruptedException {
    UndoPlanner.Undo undo = plannedUndo();
    withdraw(undo.undone());
    RecoveryRun run = new RecoveryRun(context.hosts(), options);
    if (undo.replacement().isPresent()) {
      return run.recover(undo.replacement().get());
    }
    if (undo.whyRevisionFalls().isPresent()) {
      new UndoPlanner(context.surveyor()).recordReturn(undo.undone());
    }
    List<RecoveredMember> members =
        run.moveBack(
            context.hosts().all().stream()
                .filter(
                    host -> host.journal().filter(it -> it.standsFor(undo.undone())).isPresent())
                .toList());
    // The old data are back as they were, which may be without a quorum and so without a backup.
    return new RecoveryRun.Result(
        members, new RecoveryOutcome(RecoveryOutcome.Backup.UNCHECKED, List.of()));
  }

  private void withdraw(RecoveryPlan plan) throws IOException, InterruptedException {
    try {
      context.planner().earlier().withdraw(plan);
      if (context.hosts().local().isPresent()
          && plan.members().size() > 1
          && plan.point().lineage().isPresent()
          && options.source.records().isEmpty()) {
        options.listener.warning(
            "other machines can still join the plan; to withdraw it, undo again with the repository");
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      options.listener.warning("cannot withdraw the plan from the repository: " + e.getMessage());
    }
  }
}
