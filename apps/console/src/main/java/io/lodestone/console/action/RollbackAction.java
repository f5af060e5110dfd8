package io.lodestone.console.action;

import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MigrationOverview;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationStep;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Takes the cutover of the cluster's migration back, as {@code migrate rollback} does. */
public record RollbackAction(Cluster cluster) implements Action {
  private static final Condition FINISHED =
      new Condition(
          false,
          "The migration is not finished",
          "to go back anyway, run 'lodestone migrate rollback --merge'");

  @Override
  public String title() {
    return "Roll back";
  }

  @Override
  public String subject() {
    return String.join(",", CutoverAction.progress(cluster).destination());
  }

  @Override
  public List<Condition> conditions() {
    MigrationOverview now = CutoverAction.progress(cluster);
    Condition cutOver =
        new Condition(
            now.rollbackFailed()
                || (now.cutOver()
                    && !now.outcome().equals(Optional.of(MigrationOutcome.ROLLED_BACK))),
            "The cutover has happened",
            "there is no cutover to undo");
    return now.gaveUpRollback()
        ? List.of(cutOver, Condition.hasLeader(cluster), FINISHED)
        : List.of(cutOver, Condition.hasLeader(cluster));
  }

  @Override
  public ActionPlan plan() throws IOException, InterruptedException {
    MigrationOptions options = CutoverAction.migration(cluster).options();
    ShellCommand same =
        new ShellCommand("lodestone migrate rollback")
            .words("--config", CutoverAction.migration(cluster).file().toString());
    if (CutoverAction.progress(cluster).rollbackFailed()) {
      return ActionPlan.of(
              "The clients are switched back to this cluster again, which has failed before.")
          .withCommand(same);
    }
    return ActionPlan.of(
            "Writes on the destination are stopped, and this cluster accepts them again.",
            CutoverAction.progress(cluster).phase().equals(Optional.of(Phase.REVERSE_SYNC))
                ? "The destination's writes are replayed here first, and both clusters are compared."
                : "Writes to the destination have not been copied back. If there are any, the rollback is refused, and you must run the command with --merge.",
            options.settings().hooks().rollback().isPresent()
                ? "The rollback command then switches clients back."
                : "No rollback command is set, so you must switch clients back yourself.")
        .withCommand(same)
        .withHarms(CutoverAction.openHarms(options, MigrationStep.ROLLBACK));
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    MigrationOptions options = CutoverAction.migration(cluster).options();
    runner.run(
        Migration.builder(options).build().operation(MigrationStep.ROLLBACK), options.consent());
    return "This cluster is in use again.";
  }
}
