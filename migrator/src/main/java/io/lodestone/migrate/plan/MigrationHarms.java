package io.lodestone.migrate.plan;

import io.lodestone.api.Harm;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.cluster.Strangers;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.follow.UserCopy;
import io.lodestone.migrate.follow.UserTransfer;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** Finds the harms that a migration cannot avoid. Changes nothing. */
@NullMarked
public record MigrationHarms(
    MigrationOptions options, EtcdConnection source, EtcdConnection destination) {
  /** Writers may be waiting, so more leases than these are taken to include a lock. */
  private static final int INSPECTED_LEASES = 100;

  public static MigrationHarms of(MigrationContext migration) {
    return new MigrationHarms(migration.options(), migration.source(), migration.destination());
  }

  /** Returns the harm of giving the source's data to the destination, which need not run yet. */
  public List<Harm> ofCopy() {
    if (!Strangers.areRefusedBy(options.source())) {
      return List.of();
    }
    boolean exposed =
        options.fillsRunningCluster()
            ? Strangers.areServedBy(options.destination()) && !canCarryUsers()
            : !Strangers.showsCertificate(options.destination())
                && !RaftIndexes.issuesTokens(source);
    return exposed ? List.of(Strangers.harm()) : List.of();
  }

  /**
   * Whether the source's users can guard a destination that runs and is open. Unless the options
   * ask for the copy, it must replace no user or role, and must not lock the migration out.
   */
  public boolean canCarryUsers() {
    if (!RaftIndexes.issuesTokens(source) || !UserCopy.isPossible(destination)) {
      return false;
    }
    return options.settings().copyUsers()
        || (!options.settings().keepsUsers()
            && options.destination().credentials().isPresent()
            && UserTransfer.ownUser(options).isEmpty()
            && UserCopy.replacesNothing(destination));
  }

  /** Returns the harm of leaving the source's v2 keys there. */
  public List<Harm> ofV2Keys() {
    return options.settings().method() == MigrationMethod.BY_MEMBERS
            || source.isKine()
            || !V2Checks.areServedBy(source)
        ? List.of()
        : List.of(
            new Harm(
                Harm.Kind.V2_KEYS_LEFT_BEHIND,
                "the source has v2 keys, which are neither migrated nor fenced",
                "replace the members instead, or copy the v2 keys before the source is retired",
                MigrationRemedy.BY_MEMBERS,
                MigrationRemedy.V2));
  }

  /** Returns the harm of a cutover now, by the method that the options name. */
  public List<Harm> ofLocks(boolean seedsLate) {
    MigrationMethod method = options.settings().method();
    return method == MigrationMethod.BY_MEMBERS || source.isKine()
        ? List.of()
        : ofLocks(method == MigrationMethod.BY_LOG || seedsLate, source::leases);
  }

  /**
   * Returns the harm of a cutover with these leases. One without keys is no lock.
   *
   * @param held whether the destination holds every lease when it opens
   */
  public List<Harm> ofLocks(boolean held, Supplier<Set<LeaseId>> leases) {
    if ((held && options.settings().fence() == FenceKind.ALARM)
        || !mayHaveLock(source, leases.get())) {
      return List.of();
    }
    PreflightCheck risk =
        held ? LockChecks.expiringSource(options.settings().fence()) : LockChecks.throughApi();
    return List.of(ofLeases("source", risk));
  }

  private static Harm ofLeases(String side, PreflightCheck risk) {
    return new Harm(
        Harm.Kind.TWO_LOCK_HOLDERS,
        "the " + side + " has leases, and " + risk.detail(),
        risk.hint(),
        risk.remedies());
  }

  private static boolean mayHaveLock(EtcdConnection cluster, Set<LeaseId> leases) {
    LeaseCalls calls = new LeaseCalls(cluster);
    return leases.size() > INSPECTED_LEASES
        || leases.stream().anyMatch(lease -> calls.describe(lease).getKeysCount() > 0);
  }

  /** Returns the harms of copying the destination's writes back, and of reopening the source. */
  public static List<Harm> ofRollback(MigrationOptions options) {
    if (options.settings().method() == MigrationMethod.BY_MEMBERS) {
      return List.of();
    }
    List<Harm> harms = new ArrayList<>();
    if (Strangers.gainAccess(options.destination(), options.source())) {
      harms.add(
          new Harm(
              Harm.Kind.LOST_AUTHENTICATION,
              "a rollback copies the destination's writes to the source, which serves anybody, although the destination does not",
              "keep strangers away from the source, or stay at the destination"));
    }
    try (EtcdConnection source = EtcdConnection.open(options.source());
        EtcdConnection destination = EtcdConnection.open(options.destination())) {
      if (mayHaveLock(destination, destination.leases())) {
        LockChecks.riskOfRollback(options, source)
            .map(risk -> ofLeases("destination", risk))
            .ifPresent(harms::add);
      }
    } catch (LodestoneException e) {
      // No client renews a lock at a destination that is down or fenced.
      LoggerFactory.getLogger(MigrationHarms.class)
          .atDebug()
          .setCause(e)
          .log("the destination lists no leases");
    }
    return harms;
  }
}
