package io.lodestone.migrate.control;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.lateseed.LateSeed;
import io.lodestone.migrate.members.MemberReplacement;
import io.lodestone.migrate.members.MemberReplacementChecks;
import io.lodestone.migrate.members.NewClusterMachines;
import io.lodestone.migrate.plan.Preflight;
import io.lodestone.migrate.replay.ApiReplay;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.TransferMethod;
import io.lodestone.migrate.shipping.LogShipping;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Chooses the method that the options and the journal call for. Stateless. */
final class TransferMethods {
  private TransferMethods() {}

  /** Runs the checks of the method that the options call for. Changes nothing. */
  static List<PreflightCheck> plan(
      MigrationOptions options, EtcdConnection source, EtcdConnection destination)
      throws IOException, InterruptedException {
    return switch (options.settings().method()) {
      case BY_MEMBERS -> MemberReplacementChecks.plan(options);
      case BY_API, BY_LOG ->
          NewClusterMachines.plan(
              options, new Preflight(source, destination, options, Optional.empty()).run());
    };
  }

  /** Connects to all members that the source has or will have. */
  static EtcdConnection connectToSource(MigrationOptions options) {
    return switch (options.settings().method()) {
      case BY_MEMBERS -> EtcdConnection.open(options.source(), options.destination());
      case BY_API, BY_LOG -> EtcdConnection.open(options.source());
    };
  }

  static TransferMethod choose(MigrationContext migration) {
    MigrationMethod wanted = migration.options().settings().method();
    requireSameMethod(migration, wanted);
    if (wanted == MigrationMethod.BY_MEMBERS) {
      return new MemberReplacement(migration);
    }
    if (LateSeed.isNeeded(migration)) {
      return new LateSeed(migration);
    }
    boolean shipsLog =
        migration.journal().state().seeded().isPresent()
            ? LogShipping.isUnderWay(migration.journal())
            : wanted == MigrationMethod.BY_LOG;
    return shipsLog ? new LogShipping(migration) : new ApiReplay(migration);
  }

  private static void requireSameMethod(MigrationContext migration, MigrationMethod wanted) {
    Journal journal = migration.journal();
    boolean replacing = journal.position().sameCluster();
    if ((replacing || journal.state().seeded().isPresent())
        && replacing != (wanted == MigrationMethod.BY_MEMBERS)) {
      throw new LodestoneException(
          "the migration in "
              + migration.directory()
              + (replacing ? " replaces members" : " fills a new cluster"),
          "resume it with the settings that it was started with");
    }
  }
}
