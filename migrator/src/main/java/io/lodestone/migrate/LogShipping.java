package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.RetryingCalls;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.shipping.Handover;
import io.lodestone.migrate.shipping.Leader;
import io.lodestone.migrate.shipping.Placeholders;
import io.lodestone.migrate.shipping.ShippingSink;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Wires the parts by which a destination follows a shipped log. Confined to the migration's thread.
 */
@NullMarked
final class LogShipping {
  private final MigrationContext migration;
  private final NewEtcdDirectories seed;
  private final Placeholders cluster;

  LogShipping(MigrationContext migration) {
    if (!(migration.options().seed().orElse(null) instanceof NewEtcdDirectories directories)) {
      throw new LodestoneException(
              "this migration ships a log to etcd members, but none are specified now",
              "resume it with the settings that it was started with")
          .remediedBy(MigrationRemedy.BY_LOG);
    }
    this.migration = migration;
    this.seed = directories;
    this.cluster = new Placeholders(directories.cluster());
  }

  /** Whether the destination was seeded with placeholders, and may still have them. */
  static boolean isUnderWay(Journal journal) {
    return journal
            .last(Event.SEEDED)
            .filter(entry -> entry.facts().containsKey("placeholders"))
            .isPresent()
        && journal.last(Event.HANDED_OVER).isEmpty();
  }

  /** The members' directories, in which the placeholders are members too. */
  DestinationSeed seed() {
    return new NewEtcdDirectories(cluster.seeded(), seed.directories());
  }

  /**
   * Starts the members if they do not run, and takes the lead. That happens at the same time, since
   * a start command may wait for members that are ready only with a leader.
   */
  DestinationShipping lead() throws IOException, InterruptedException {
    try (BackgroundTask<Boolean> start = startMembers()) {
      Runnable checkpoint = checkpoint(start);
      ShippingSink sink =
          new ShippingSink(
              leader(checkpoint),
              migration.source(),
              migration.destination(),
              migration.snapshots(),
              migration.directory().fresh("base"),
              new RetryingCalls(migration.options().timeout()),
              checkpoint);
      try {
        sink.start();
        boolean unused = start.result();
        return new DestinationShipping(sink, migration.destination(), migration.tracker());
      } catch (IOException | InterruptedException | RuntimeException e) {
        sink.close();
        throw e;
      }
    }
  }

  /** Completes a handover that an earlier run has begun. */
  void resumeHandOver() throws IOException, InterruptedException {
    try (BackgroundTask<Boolean> start = startMembers();
        Leader leader = leader(checkpoint(start))) {
      new Handover(leader, migration.destination()).resume();
      boolean unused = start.result();
    }
    migration.tracker().journal().record(Event.HANDED_OVER, Map.of());
  }

  private BackgroundTask<Boolean> startMembers() {
    return BackgroundTask.start(
        "migrate-start", () -> DestinationSeeding.startUnlessRunning(migration));
  }

  private Runnable checkpoint(BackgroundTask<Boolean> start) {
    return () -> {
      migration.tracker().checkRequests();
      start.throwIfFailed();
    };
  }

  private Leader leader(Runnable checkpoint) {
    MigrationOptions options = migration.options();
    return new Leader(
        cluster,
        options.strategy().peerTls().orElse(options.destination().tls()),
        migration.tracker().journal(),
        options.timeout(),
        checkpoint);
  }
}
