package io.lodestone.migrate.cutover;

import com.google.common.io.Closer;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.cluster.Strangers;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.follow.UserTransfer;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.plan.MigrationHarms;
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
import java.util.List;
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

    migration.requireAccepted(Harm.Kind.LOST_AUTHENTICATION, MigrationHarms.of(migration)::ofCopy);
    migration.requireAccepted(
        Harm.Kind.V2_KEYS_LEFT_BEHIND, MigrationHarms.of(migration)::ofV2Keys);
    transition.machines().recordPlan();
  }

  protected final void startMembers() throws IOException, InterruptedException {
    DestinationSeeding.startUnlessRunning(migration);
    awaitMembers();
  }

  protected final void awaitMembers() throws IOException, InterruptedException {
    DestinationSeeding.awaitStart(destination, options.settings().timeout(), tracker);
    if (destination.clusterId().equals(source.clusterId())) {
      throw new LodestoneException(
          "the destination's endpoints belong to the source cluster",
          "use the endpoints of the cluster that was started on the new data");
    }
    // Written data bring their users along, but only a member's flags demand a certificate.
    if (options.fillsRunningCluster()
        || (Strangers.showsCertificate(options.source()) && !RaftIndexes.issuesTokens(source))) {
      guardDestination();
    }
  }

  /**
   * Fails if a destination that runs serves strangers, unlike the source, and that is not accepted.
   * First tries to avoid that by copying the users.
   */
  protected final void guardDestination() throws IOException, InterruptedException {
    Consent consent = tracker.consent();
    if ((consent.covers(Harm.Kind.LOST_AUTHENTICATION) && !options.settings().copyUsers())
        || !Strangers.gainAccess(options.source(), options.destination())) {
      return;
    }
    if (options.fillsRunningCluster() && MigrationHarms.of(migration).canCarryUsers()) {
      UserTransfer.copyToOpenDestination(migration);
    } else {
      consent.require(List.of(Strangers.harm()));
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
