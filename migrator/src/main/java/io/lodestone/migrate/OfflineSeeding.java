package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Prepares the destination if the source writes faster than a running destination can replay.
 * Usually, a migration writes the destination's initial data, starts the destination, and lets it
 * replay all further changes. Here, the destination is not running yet. The source's changes are
 * added to its data files instead, until writes on the source are stopped. Then the data are
 * completed and the destination is started, while writers wait. If a run fails or is killed before
 * the cutover, the data are written again from the start.
 */
final class OfflineSeeding {
  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final Fence fence;
  private final MigrationStateTracker tracker;

  OfflineSeeding(
      EtcdConnection source,
      EtcdConnection destination,
      Fence fence,
      MigrationStateTracker tracker) {
    this.source = source;
    this.destination = destination;
    this.fence = fence;
    this.tracker = tracker;
  }

  /**
   * Records in the journal that the data are completed late, and allows writes on the source: the
   * next steps take too long for writers to wait.
   *
   * @param rates how fast both sides are, if the source turned out to be too fast
   */
  void begin(Map<String, String> rates) throws IOException, InterruptedException {
    MigrationState state = tracker.journal().state();
    if (state.fenced()) {
      fence.lower();
      tracker.journal().record(Event.UNFENCED, Map.of());
    }
    if (!state.late()) {
      tracker.journal().record(Event.SEEDING_LATE, rates);
    }
  }

  /** Stops the destination, whose data are about to be replaced. Fails if a member still runs. */
  void stopDestination(HookRunner hooks, Optional<String> command)
      throws IOException, InterruptedException {
    if (destination.endpoints().stream().anyMatch(this::answers)) {
      hooks.run("stop", command);
    }
    for (Endpoint endpoint : destination.endpoints()) {
      if (answers(endpoint)) {
        throw new LodestoneException(
                "the destination's member at "
                    + endpoint
                    + " is still running on data that must be rewritten",
                "stop every member of the destination, then run again; with a stop command, the"
                    + " migration does this for you")
            .remediedBy(MigrationRemedy.STOP_COMMAND);
      }
    }
  }

  private boolean answers(Endpoint endpoint) {
    return DestinationSeeding.isRunning(destination, endpoint);
  }

  /**
   * Adds the source's changes to the data until the source is fenced. Waits for a request to cut
   * over, unless {@code atOnce} is true. Returns the source's last revision, which {@code writer}
   * then has.
   */
  long follow(RevisionStream stream, OfflineDestinationWriter writer, boolean atOnce)
      throws IOException, InterruptedException {
    CatchUpReplication replication =
        new CatchUpReplication(stream, writer, source::revision, tracker);
    tracker.enter(Phase.SEED);
    replication.takeBase();
    tracker.enter(Phase.CATCH_UP);
    replication.catchUp();
    tracker.enter(Phase.STEADY);
    replication.followUntilCutover(atOnce);
    fence.prepare();
    do {
      replication.closeUp(); // users that were changed come with a new base, within seconds
    } while (!hasTheUsers(writer));
    long last = new FenceAndDrain(fence, replication, tracker).run();
    if (!hasTheUsers(writer)) {
      throw new LodestoneException(
          "the source's users or roles changed just as it was fenced",
          "do not change them during the cutover, and request it again");
    }
    return last;
  }

  /**
   * Whether the data have the source's users and roles. etcd 3.4 does not count their changes, so
   * they are compared once the destination runs.
   */
  private boolean hasTheUsers(OfflineDestinationWriter writer) {
    OptionalLong changes = source.authRevision();
    return changes.isEmpty() || changes.getAsLong() == writer.authRevision();
  }
}
