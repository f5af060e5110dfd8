package io.lodestone.migrate.run;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.follow.ClusterSnapshotSource;
import io.lodestone.client.follow.EtcdClusterSource;
import io.lodestone.client.follow.KineSource;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.clients.ClientSwitches;
import io.lodestone.migrate.clients.HookRunner;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.fence.Fence;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.revisions.RevisionSource;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the steps that move data work with. The connections are closed by whoever has made it.
 *
 * @param cutoverAtOnce whether the cutover follows without a request
 */
public record MigrationContext(
    RunContext run, EtcdConnection source, EtcdConnection destination, boolean cutoverAtOnce) {

  public MigrationOptions options() {
    return run.options();
  }

  public MigrationDirectory directory() {
    return new MigrationDirectory(options().directory());
  }

  public MigrationStateTracker tracker() {
    return run.tracker();
  }

  public Fence fence() {
    return run.fence();
  }

  public ClientSwitches clients() {
    return run.clients();
  }

  public HookRunner hooks() {
    return clients().hooks();
  }

  /** A comparison of both sides. It empties the folder of the one before. */
  public ClusterComparison comparison() throws IOException {
    return new ClusterComparison(source, destination, directory().fresh("work"));
  }

  /** Single snapshots of the source, beside the stream that is followed. */
  public RevisionSource snapshots() throws IOException {
    return new ClusterSnapshotSource(
        source,
        SnapshotFileSource::new,
        FollowOptions.in(directory().fresh("snapshot")),
        Clock.systemUTC());
  }

  /** Whether HashKV is compared while writers wait. */
  public boolean hashesInFence() {
    return options()
        .settings()
        .hashTiming()
        .isInFence(source.status(source.endpoints().get(0)).getDbSizeInUse());
  }

  /** Fails if {@code search} finds a harm of this kind. If the kind is accepted, it is not run. */
  public void requireAccepted(Harm.Kind kind, Supplier<List<Harm>> search) {
    Consent consent = tracker().consent();
    if (!consent.covers(kind)) {
      consent.require(search.get());
    }
  }

  public Journal journal() {
    return tracker().journal();
  }

  /** Whether the cutover is requested, or was under way when the last run ended. */
  public boolean isCutoverDue() {
    return cutoverAtOnce
        || tracker().isAsked(MigrationRequest.CUTOVER)
        || tracker().stage() == Stage.FENCED;
  }

  /** The settings for following a cluster. Empties the folder {@code spool}. */
  public FollowOptions following(String spool) throws IOException {
    return FollowOptions.in(directory().fresh(spool))
        .withIntervals(
            options().settings().pollInterval(), Duration.ofSeconds(10), Duration.ofHours(1));
  }

  public static RevisionSource changesOf(EtcdConnection cluster, FollowOptions follow) {
    return cluster.isKine()
        ? KineSource.following(cluster, follow, Clock.systemUTC())
        : new EtcdClusterSource(cluster, SnapshotFileSource::new, follow, Clock.systemUTC());
  }
}
