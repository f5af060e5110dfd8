package io.lodestone.migrate.shipping;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.RetryingCalls;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.migrate.DestinationSeed;
import io.lodestone.migrate.NewEtcdDirectories;
import io.lodestone.migrate.cutover.FollowingMethod;
import io.lodestone.migrate.follow.DestinationReplay;
import io.lodestone.migrate.follow.RunningDestination;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.seed.DestinationSeeding;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;
import java.util.Map;

/**
 * The method that ships each revision as an entry of the destination's Raft log. Confined to the
 * migration's thread.
 */
public final class LogShipping extends FollowingMethod {
  public LogShipping(MigrationContext migration) {
    super(migration);
  }

  private NewEtcdDirectories directories() {
    if (options.seed().orElse(null) instanceof NewEtcdDirectories directories) {
      return directories;
    }
    throw new LodestoneException(
            "this migration ships a log to etcd members, but none are specified now",
            "resume it with the settings that it was started with")
        .remediedBy(MigrationRemedy.BY_LOG);
  }

  private Placeholders placeholders() {
    return new Placeholders(directories().cluster());
  }

  @Override
  protected RevisionStream writeBase() throws IOException, InterruptedException {
    DestinationSeed seed =
        new NewEtcdDirectories(placeholders().seeded(), directories().directories());
    return writeDirectories(DestinationSeeding.withPlaceholders(seed, tracker));
  }

  @Override
  protected RunningDestination startDestination() throws IOException, InterruptedException {
    if (migration.journal().last(Event.HANDING_OVER).isEmpty()) {
      return lead();
    }
    resumeHandOver();
    startMembers();
    return DestinationReplay.connect(migration);
  }

  /** Whether the destination was seeded with placeholders, and may still have them. */
  public static boolean isUnderWay(Journal journal) {
    return journal
            .last(Event.SEEDED)
            .filter(entry -> entry.facts().containsKey("placeholders"))
            .isPresent()
        && journal.last(Event.HANDED_OVER).isEmpty();
  }

  /**
   * Starts the members if they do not run, and takes the lead. That happens at the same time, since
   * a start command may wait for members that are ready only with a leader.
   */
  private DestinationShipping lead() throws IOException, InterruptedException {
    try (BackgroundTask<Boolean> start = startInBackground()) {
      Runnable checkpoint = checkpoint(start);
      ShippingSink sink =
          new ShippingSink(
              leader(checkpoint),
              migration.source(),
              migration.destination(),
              migration.snapshots(),
              migration.directory().fresh("base"),
              new RetryingCalls(migration.options().settings().timeout()),
              checkpoint);
      try {
        sink.start();
        boolean unused = start.result();
        return new DestinationShipping(sink, migration.tracker());
      } catch (IOException | InterruptedException | RuntimeException e) {
        sink.close();
        throw e;
      }
    }
  }

  /** Completes a handover that an earlier run has begun. */
  private void resumeHandOver() throws IOException, InterruptedException {
    try (BackgroundTask<Boolean> start = startInBackground();
        Leader leader = leader(checkpoint(start))) {
      new Handover(leader, migration.destination()).resume();
      boolean unused = start.result();
    }
    migration.tracker().journal().record(Event.HANDED_OVER, Map.of());
  }

  private BackgroundTask<Boolean> startInBackground() {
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
    return new Leader(
        placeholders(),
        options.peerTls().orElse(options.destination().tls()),
        migration.tracker().journal(),
        options.settings().timeout(),
        checkpoint,
        tracker::waitFor);
  }
}
