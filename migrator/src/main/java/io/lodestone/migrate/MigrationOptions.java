package io.lodestone.migrate;

import io.lodestone.api.Consent;
import io.lodestone.client.ClientOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The options of a migration. Immutable.
 *
 * @param directory the directory for the migration's journal, waiting changes and snapshots
 * @param seed writes the initial data of a destination that is not running yet; empty if the
 *     destination is running and empty, and gets the source's state through its API
 * @param lateSeed whether to complete these initial data only after writes on the source were
 *     stopped; until then, they are kept up to date. For a source that writes faster than a
 *     destination can replay. Needs a seed, and a {@link FenceKind} that leaves users and roles as
 *     they are
 * @param hooks the user's commands that run between the phases
 * @param cutoverWhenSteady whether to continue with the cutover without being asked
 * @param keepWayBack whether to keep a rollback possible after the cutover, by replicating the
 *     destination's changes back to the source; ends with a rollback, or when none is needed any
 *     more
 * @param timeout how long to wait until the destination is started, or until a cluster that was
 *     away can be reached again
 * @param pollInterval how often to poll what a watch does not report: leases, compactions
 * @param leaseGrace how long all leases are kept alive after the cutover, for clients that still
 *     have to find the destination; then each lease gets its granted TTL
 * @param proxies the proxies that hold the clients' writes at a cutover, and are then switched
 * @param strategy how the data are moved and proved
 * @param consent the harms that the migration may cause
 * @param keepsUsers whether a running destination must not get the source's users, not even to keep
 *     strangers out
 * @param commandDirectory where the user's commands run; if empty, in this process's directory
 */
public record MigrationOptions(
    ClientOptions source,
    ClientOptions destination,
    Path directory,
    Optional<DestinationSeed> seed,
    boolean lateSeed,
    FenceKind fence,
    Hooks hooks,
    boolean cutoverWhenSteady,
    boolean keepWayBack,
    Duration timeout,
    Duration pollInterval,
    Duration leaseGrace,
    Optional<ProxyFleet> proxies,
    MigrationStrategy strategy,
    Consent consent,
    boolean keepsUsers,
    Optional<Path> commandDirectory) {

  public MigrationOptions {
    if (lateSeed && (seed.isEmpty() || fence == FenceKind.AUTH)) {
      throw new IllegalArgumentException(
          "a late seed needs a data directory to write, and a fence that does not change"
              + " users and roles");
    }
  }

  /** The options of a migration that accepts no harm. */
  public MigrationOptions(
      ClientOptions source,
      ClientOptions destination,
      Path directory,
      Optional<DestinationSeed> seed,
      boolean lateSeed,
      FenceKind fence,
      Hooks hooks,
      boolean cutoverWhenSteady,
      boolean keepWayBack,
      Duration timeout,
      Duration pollInterval,
      Duration leaseGrace,
      Optional<ProxyFleet> proxies,
      MigrationStrategy strategy) {
    this(
        source,
        destination,
        directory,
        seed,
        lateSeed,
        fence,
        hooks,
        cutoverWhenSteady,
        keepWayBack,
        timeout,
        pollInterval,
        leaseGrace,
        proxies,
        strategy,
        Consent.NONE,
        false,
        Optional.empty());
  }

  /** The options of a migration with the default strategy. */
  public MigrationOptions(
      ClientOptions source,
      ClientOptions destination,
      Path directory,
      Optional<DestinationSeed> seed,
      boolean lateSeed,
      FenceKind fence,
      Hooks hooks,
      boolean cutoverWhenSteady,
      boolean keepWayBack,
      Duration timeout,
      Duration pollInterval,
      Duration leaseGrace,
      Optional<ProxyFleet> proxies) {
    this(
        source,
        destination,
        directory,
        seed,
        lateSeed,
        fence,
        hooks,
        cutoverWhenSteady,
        keepWayBack,
        timeout,
        pollInterval,
        leaseGrace,
        proxies,
        MigrationStrategy.DEFAULT);
  }

  /** The options of a migration without proxies. */
  public MigrationOptions(
      ClientOptions source,
      ClientOptions destination,
      Path directory,
      Optional<DestinationSeed> seed,
      boolean lateSeed,
      FenceKind fence,
      Hooks hooks,
      boolean cutoverWhenSteady,
      boolean keepWayBack,
      Duration timeout,
      Duration pollInterval,
      Duration leaseGrace) {
    this(
        source,
        destination,
        directory,
        seed,
        lateSeed,
        fence,
        hooks,
        cutoverWhenSteady,
        keepWayBack,
        timeout,
        pollInterval,
        leaseGrace,
        Optional.empty());
  }

  /** Whether the destination runs already, and is filled through its API. */
  public boolean fillsRunningCluster() {
    return seed.isEmpty() && strategy.method() != MigrationMethod.BY_MEMBERS;
  }

  /**
   * Shell commands. They may be run again after a crash, and must allow for that.
   *
   * @param start starts the destination on the directories that were written; without this command,
   *     somebody else has to start it
   * @param stop stops the destination, if its data have to be written again
   * @param fence stops the writers, for {@link FenceKind#HOOK}
   * @param unfence allows writes again
   * @param cutover sends the clients to the destination
   * @param rollback sends them back
   */
  public record Hooks(
      Optional<String> start,
      Optional<String> stop,
      Optional<String> fence,
      Optional<String> unfence,
      Optional<String> cutover,
      Optional<String> rollback) {
    public static final Hooks NONE =
        new Hooks(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
  }
}
