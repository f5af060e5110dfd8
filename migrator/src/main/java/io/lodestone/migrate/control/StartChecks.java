package io.lodestone.migrate.control;

import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.LiveSide;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Calls the preconditions that {@link LocalControl} checks before a method begins, and reports the
 * first that fails. Changes nothing.
 */
record StartChecks(
    MigrationOptions options, MigrationDirectory directory, Backend backend, Scheduler scheduler) {
  private static final String NAME = "directory";

  Optional<PreflightCheck> findProblem() throws IOException, InterruptedException {
    Optional<PreflightCheck> cutover = earlierCutover();
    if (cutover.isPresent()) {
      return cutover;
    }
    List<JournalEntry> entries = directory.entriesIfBegun();
    MigrationState state = MigrationState.of(entries);
    Stage stage = Position.of(entries).stage();
    try {
      StateChecks.requireNotOver(stage);
      if (hasBegun(stage, state)) {
        return Optional.of(
            PreflightCheck.problem(
                    NAME,
                    "the migration in "
                        + directory
                        + " has begun, and a plan applies only before that",
                    "check its status, and run it to continue")
                .remediedBy(MigrationRemedy.STATUS, MigrationRemedy.RUN));
      }
      if (state.source().isPresent()) {
        StateChecks.requireSameSource(
            options, state.source().get(), backend.source().id().toString());
      }
      return Optional.empty();
    } catch (LodestoneException e) {
      return Optional.of(PreflightCheck.problem(NAME, e));
    }
  }

  /** Whether the migration has changed something, which the checks would take for an obstacle. */
  private boolean hasBegun(Stage stage, MigrationState state) {
    return stage != Stage.PREPARING
        || state.seeded().isPresent()
        || state.synthesizing().isPresent()
        || (options.seed().isPresent() && state.hasReached(Phase.SEED));
  }

  private Optional<PreflightCheck> earlierCutover() throws IOException, InterruptedException {
    return new LostJournal(options, directory, backend, scheduler)
        .findEvidence(MigrationRequest.CUTOVER)
        .filter(LostJournal.Evidence::rulesOutNewMigration)
        .map(evidence -> problem(evidence.probed().side()));
  }

  private static PreflightCheck problem(LiveSide found) {
    return new PreflightCheck(
        "cutover", PreflightCheck.Verdict.PROBLEM, found.summary(), found.hint(), found.remedies());
  }
}
