package io.lodestone.migrate.cutover;

import com.google.common.io.Closer;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.plan.Preflight;
import io.lodestone.migrate.rollback.EtcdDataPath;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.TransferMethod;
import io.lodestone.migrate.run.Transition;
import io.lodestone.migrate.seed.DestinationSeeding;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.util.Optional;

/** What the methods that fill a new cluster have in common. Confined to the migration's thread. */
public abstract class NewClusterMethod implements TransferMethod {
  protected final MigrationContext migration;
  protected final MigrationOptions options;
  protected final MigrationStateTracker tracker;
  protected final EtcdConnection source;
  protected final EtcdConnection destination;
  protected final ClusterTransition transition;

  /** Has all that follows the source. It is closed once the clients were switched. */
  protected final Closer resources = Closer.create();

  protected NewClusterMethod(MigrationContext migration) {
    this.migration = migration;
    this.options = migration.options();
    this.tracker = migration.tracker();
    this.source = migration.source();
    this.destination = migration.destination();
    this.transition =
        new ClusterTransition(migration.run(), new EtcdDataPath(migration), resources);
  }

  @Override
  public final Transition transition() {
    return transition;
  }

  /** Only puts the machines back, since the source was only read. */
  @Override
  public final void abort() throws IOException, InterruptedException {
    transition.machines().undo();
  }

  /** Opens the source's stream at a new snapshot. */
  protected final RevisionStream openAtBase(RevisionSource changes)
      throws IOException, InterruptedException {
    tracker.enter(Phase.WATCH_SOURCE);
    RevisionStream stream = changes.openAtBase(Reason.INITIAL);
    resources.register(stream::close);
    tracker.enter(Phase.SEED);
    return stream;
  }

  protected final void preflight(Optional<String> forging)
      throws IOException, InterruptedException {
    tracker.enter(Phase.PREFLIGHT);
    tracker.checkRequests();
    tracker.require(new Preflight(source, destination, options, forging).run());
    transition.machines().recordPlan();
  }

  protected final void startMembers() throws IOException, InterruptedException {
    DestinationSeeding.startUnlessRunning(migration);
    awaitMembers();
  }

  protected final void awaitMembers() throws InterruptedException {
    DestinationSeeding.awaitStart(destination, options.timeout(), tracker);
    if (destination.clusterId() == source.clusterId()) {
      throw new LodestoneException(
          "the destination's endpoints belong to the source cluster",
          "use the endpoints of the cluster that was started on the new data");
    }
  }

  protected static void requireAt(long found, long seeded) {
    if (found != seeded) {
      throw new LodestoneException(
          "the destination was seeded at revision " + seeded + " but is at " + found,
          "start it on the directories that were written, and keep other clients from"
              + " writing to it");
    }
  }

  @Override
  public final void close() throws IOException {
    try (resources) {
      transition.close();
    }
  }
}
