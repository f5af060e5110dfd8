package io.lodestone.migrate.control;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationContext;
import java.io.IOException;
import java.util.Optional;

/** Refuses requests that do not fit the state of a migration. Stateless. */
public final class StateChecks {
  private StateChecks() {}

  /** Whether the migration was aborted already. Fails if it is too late to abort. */
  public static boolean checkAborted(MigrationState state) {
    if (state.outcome().equals(Optional.of(MigrationOutcome.ABORTED))) {
      return true;
    }
    requireNotOver(state);
    requireNotOpened(state);
    return false;
  }

  static void requireNotOpened(MigrationState state) {
    if (state.opened()) {
      throw new LodestoneException(
              "the cutover has started: clients may already be writing to the destination",
              "resume the migration, which can then be rolled back")
          .remediedBy(MigrationRemedy.RUN);
    }
  }

  public static void requireCutover(MigrationState state) {
    if (!state.opened() || state.isRolledBack()) {
      throw new LodestoneException("there is no cutover to undo", "check the migration's status")
          .remediedBy(MigrationRemedy.STATUS);
    }
  }

  static void requireNotOver(MigrationState state) {
    state
        .outcome()
        .ifPresent(
            outcome -> {
              throw new LodestoneException(
                      "this migration is over: " + outcome, "start a new one in another directory")
                  .remediedBy(MigrationRemedy.DIRECTORY);
            });
  }

  /** Fails if the journal is of another source, whose fence must not be applied to this one. */
  static void requireSource(MigrationContext migration) throws IOException {
    Journal journal = migration.journal();
    EtcdConnection cluster = migration.source();
    String source = Long.toHexString(cluster.clusterId());
    Optional<String> begunWith = journal.state().source();
    if (begunWith.isEmpty()) {
      journal.begin(source);
    } else if (!begunWith.get().equals(source)) {
      throw new LodestoneException(
              "the migration in "
                  + migration.directory()
                  + " moves cluster "
                  + begunWith.get()
                  + ", but the endpoints belong to cluster "
                  + source,
              "check the endpoints; another cluster needs its own directory")
          .remediedBy(MigrationRemedy.DIRECTORY);
    }
  }

  /**
   * The same, but accepts a source that is down after the cutover, since it may have been retired.
   */
  static void requireSourceUnlessRetired(MigrationContext migration) throws IOException {
    MigrationState state = migration.journal().state();
    try {
      requireSource(migration);
    } catch (UnavailableException e) {
      if (!state.opened()) {
        throw e;
      }
      migration.source().expectCluster(Long.parseUnsignedLong(state.source().orElseThrow(), 16));
    }
  }
}
