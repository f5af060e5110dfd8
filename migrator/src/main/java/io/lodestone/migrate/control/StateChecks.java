package io.lodestone.migrate.control;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.UnavailableException;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.Lifecycle;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.RunContext;
import java.io.IOException;
import java.util.Optional;

/** Refuses requests for which {@link Lifecycle} has no transition. Stateless. */
final class StateChecks {
  private StateChecks() {}

  static boolean isRollback(MigrationRequest request) {
    return request == MigrationRequest.ROLLBACK || request == MigrationRequest.MERGE;
  }

  /** Whether the request has anything to do in this stage, which comes after the cutover. */
  static boolean isPossible(MigrationRequest request, Stage stage) {
    return switch (request) {
      case CUTOVER -> Lifecycle.allows(stage, Lifecycle.Step.CLIENTS_SENT);
      case ROLLBACK, MERGE ->
          !stage.isBeforeCutover()
              && (Lifecycle.allows(stage, Lifecycle.Step.FENCE_DESTINATION)
                  || Lifecycle.allows(stage, Lifecycle.Step.REMOVE_NEW_MEMBERS));
      case FINISH, FORCE_FINISH -> !stage.isBeforeCutover() && !stage.isFinal();
      case ABORT -> false;
    };
  }

  /** Fails unless a process can carry this request to finish or to roll back out. */
  static void requirePossible(MigrationRequest request, Stage stage) {
    if (isPossible(request, stage) || (isRollback(request) && stage == Stage.RETURNING)) {
      return;
    }
    if (isRollback(request)) {
      throw new LodestoneException("there is no cutover to undo", "check the migration's status")
          .remediedBy(MigrationRemedy.STATUS);
    }
    throw new LodestoneException(
            "no process is recording writes for a rollback or waiting for clients",
            stage.isFinal() ? "the migration is over" : "it has not cut over yet; resume it")
        .remediedBy(stage.isFinal() ? MigrationRemedy.STATUS : MigrationRemedy.RUN);
  }

  /** The answer to a request to finish that a rollback has overtaken. */
  static LodestoneException outdatedFinish() {
    return new LodestoneException(
            "the migration was rolled back meanwhile", "check its status before you finish it")
        .remediedBy(MigrationRemedy.STATUS);
  }

  /** Whether the migration was aborted already. Fails if it is too late to abort. */
  static boolean checkAborted(Stage stage) {
    if (stage == Stage.ABORTED) {
      return true;
    }
    requireNotOver(stage.awaitsReturn() ? Stage.ROLLED_BACK : stage);
    if (!stage.isBeforeCutover()) {
      throw new LodestoneException(
              "the cutover has started: clients may already be writing to the destination",
              "resume the migration, which can then be rolled back")
          .remediedBy(MigrationRemedy.RUN);
    }
    return false;
  }

  static void requireNotOver(Stage stage) {
    if (stage.isFinal()) {
      throw new LodestoneException(
              "this migration is over: " + stage, "start a new one in another directory")
          .remediedBy(MigrationRemedy.DIRECTORY);
    }
  }

  /** Fails if the journal is of another source, whose fence must not be applied to this one. */
  static void requireSource(RunContext run) throws IOException {
    Journal journal = run.tracker().journal();
    String source = run.source().id().toString();
    Optional<String> begunWith = journal.state().source();
    if (begunWith.isEmpty()) {
      journal.begin(source);
    } else {
      requireSameSource(run.options(), begunWith.get(), source);
    }
  }

  static void requireSameSource(MigrationOptions options, String begunWith, String source) {
    if (!begunWith.equals(source)) {
      throw new LodestoneException(
              "the migration in "
                  + options.directory()
                  + " moves cluster "
                  + begunWith
                  + ", but the endpoints belong to cluster "
                  + source,
              "check the endpoints; another cluster needs its own directory")
          .remediedBy(MigrationRemedy.DIRECTORY);
    }
  }

  /**
   * The same, but accepts a source that is down after the cutover, since it may have been retired.
   */
  static void requireSourceUnlessRetired(RunContext run) throws IOException {
    try {
      requireSource(run);
    } catch (UnavailableException e) {
      if (run.tracker().stage().isBeforeCutover()) {
        throw e;
      }
      String id = run.tracker().journal().state().source().orElseThrow();
      run.source().expectId(ClusterId.parse(id));
    }
  }
}
