package io.lodestone.migrate.follow;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.NewEtcdDirectories;
import io.lodestone.migrate.run.MigrationContext;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the destination's Raft index a little above the source's until the fence; {@link
 * RaftIndexes} says why. Replaying revisions is not enough, since the source also logs logins,
 * lease requests and failed transactions. Confined to the migration's thread.
 */
public final class RaftIndexLead {
  private static final Logger LOG = LoggerFactory.getLogger(RaftIndexLead.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Clients still write meanwhile. */
  private static final Duration LONGEST_CUTOVER_DELAY = Duration.ofMinutes(5);

  private final MigrationContext migration;
  private final RunningDestination destination;
  private long nextCheckNanos = System.nanoTime() + INTERVAL.toNanos();
  private boolean needed;
  private boolean authenticationChecked;
  private boolean gaveUp;

  public RaftIndexLead(MigrationContext migration, RunningDestination destination) {
    this.migration = migration;
    this.destination = destination;
  }

  /** Called between two steps of the replication, so that little is left for the cutover. */
  void maintain() throws IOException, InterruptedException {
    if (System.nanoTime() - nextCheckNanos < 0) {
      return;
    }
    long missing = missing(e -> LOG.atDebug().setCause(e).log("cannot compare the Raft indexes"));
    if (missing == 0 || missing > RaftIndexes.MOST_ENTRIES || !raise(missing)) {
      nextCheckNanos = System.nanoTime() + INTERVAL.toNanos();
    }
  }

  /**
   * Follows the source until the destination is ahead. Warns once if that fails. May replace the
   * destination's data, if they are very far behind.
   */
  public void secure(CatchUpReplication replication) throws IOException, InterruptedException {
    authenticationChecked = needed; // It may have been enabled since.
    long deadline = System.nanoTime() + LONGEST_CUTOVER_DELAY.toNanos();
    while (!gaveUp) {
      long missing = missing(RaftIndexes::warnOfFailure);
      if (missing == 0) {
        return;
      }
      migration.tracker().checkRequests();
      if (System.nanoTime() - deadline > 0 || !raise(missing)) {
        RaftIndexes.warnIfBehind(missing);
        gaveUp = true;
      }
      replication.carry(Duration.ZERO);
    }
  }

  private boolean raise(long entries) throws IOException, InterruptedException {
    return destination.raiseRaftIndex(migration.destination(), entries);
  }

  /** Returns 0 if the index does not matter, or after it has reported that a side cannot tell. */
  private long missing(Consumer<LodestoneException> failures) {
    try {
      if (!authenticationChecked) {
        needed =
            mayBeStockEtcd()
                && RaftIndexes.canHangClients(migration.destination(), migration.source());
        authenticationChecked = true;
      }
      return needed ? RaftIndexes.missing(migration.destination(), migration.source()) : 0;
    } catch (LodestoneException e) {
      failures.accept(e);
      return 0;
    }
  }

  /** A store does not wait for the index in another cluster's token. */
  private boolean mayBeStockEtcd() {
    return migration.options().seed().map(NewEtcdDirectories.class::isInstance).orElse(true);
  }
}
