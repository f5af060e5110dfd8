package io.lodestone.restore.recover;

import com.google.common.base.Preconditions;
import io.lodestone.api.Consent;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Shortfall;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.plan.RecoveryShortfalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans and runs {@link Recovery#undo}. Confined to one thread. */
final class UndoJob implements Operation<UndoOverview, Recovery.Result> {
  private final RecoveryOptions options;
  private final RecoveryContext context;
  private Optional<UndoPlanner.Undo> plannedUndo = Optional.empty();

  UndoJob(RecoveryOptions options, RecoveryContext context) {
    this.options = options;
    this.context = context;
  }

  @Override
  public UndoOverview plan() throws IOException, InterruptedException {
    return plannedUndo()
        .overview(
            context.hosts().all().stream().map(host -> MachinePlan.machine(host.name())).toList());
  }

  private UndoPlanner.Undo plannedUndo() throws IOException, InterruptedException {
    if (plannedUndo.isEmpty()) {
      plannedUndo = Optional.of(new UndoPlanner(context.surveyor()).plan());
    }
    return plannedUndo.get();
  }

  @Override
  public Recovery.Result act(UndoOverview plan, Consent consent)
      throws IOException, InterruptedException {
    Preconditions.checkArgument(plan.equals(plan()), "this is not the undo's plan");
    options.consent = consent;
    UndoPlanner.Undo undo = plannedUndo();
    List<Shortfall> shortfalls = new ArrayList<>();
    withdraw(undo.undone()).ifPresent(shortfalls::add);
    RecoveryRun run = new RecoveryRun(context.hosts(), options, shortfalls);
    if (undo.replacement().isPresent()) {
      return run.recover(undo.replacement().get());
    }
    if (undo.whyRevisionFalls().isPresent()) {
      UndoPlanner planner = new UndoPlanner(context.surveyor());
      planner.recordReturn(undo.undone());
      if (planner.hasOldData(undo.undone())) {
        shortfalls.add(RecoveryShortfalls.revisionFell());
      }
    }
    List<RecoveredMember> members =
        run.moveBack(
            context.hosts().all().stream()
                .filter(
                    host -> host.journal().filter(it -> it.standsFor(undo.undone())).isPresent())
                .toList());
    // The old data are back as they were, which may be without a quorum and so without a backup.
    return new Recovery.Result(
        members, new RecoveryOutcome(RecoveryOutcome.Backup.UNCHECKED, shortfalls));
  }

  @Override
  public List<Shortfall> prove(UndoOverview plan, Recovery.Result result) {
    return result.outcome().shortfalls();
  }

  private Optional<Shortfall> withdraw(RecoveryPlan plan) throws IOException, InterruptedException {
    boolean shared = othersMayJoin(plan);
    try {
      context.planner().earlier().withdraw(plan);
      return shared && options.source.records().isEmpty()
          ? Optional.of(RecoveryShortfalls.planNotWithdrawn("this undo has no repository"))
          : Optional.empty();
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      if (shared) {
        return Optional.of(RecoveryShortfalls.planNotWithdrawn(FailureText.reason(e)));
      }
      options.listener.warning("cannot withdraw the plan from the repository: " + e.getMessage());
      return Optional.empty();
    }
  }

  private boolean othersMayJoin(RecoveryPlan plan) throws IOException, InterruptedException {
    return context.hosts().local().isPresent()
        && plan.members().size() > 1
        && plan.point().lineage().isPresent();
  }
}
