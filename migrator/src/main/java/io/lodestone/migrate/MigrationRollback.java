package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.client.EtcdClusterSource;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.RetryingCalls;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Undoes a cutover if no running process can do so by {@link ReverseReplication}. If nobody has
 * written to the destination since the cutover, the source only has to accept writes again.
 * Otherwise the rollback is refused, unless the user asks to copy the destination's changes to the
 * source by {@link RollbackMerge}.
 *
 * <p>When a method returns, the source accepts writes and the destination does not. If a method
 * fails, the destination accepts writes and the source does not, as before. Confined to one thread.
 */
final class MigrationRollback {
  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final Fence ofSource;
  private final Fence ofDestination;
  private final Journal journal;
  private final MigrationDirectory directory;

  MigrationRollback(
      EtcdConnection source,
      EtcdConnection destination,
      Fence ofSource,
      Journal journal,
      MigrationDirectory directory) {
    this.source = source;
    this.destination = destination;
    this.ofSource = ofSource;
    this.ofDestination = new AlarmFence(destination);
    this.journal = journal;
    this.directory = directory;
  }

  /**
   * Lets the source accept writes again. Refuses if the destination has revisions after the
   * cutover's last one.
   */
  Optional<MergeReport> takeUnchanged(long last) throws IOException, InterruptedException {
    ofDestination.raise();
    boolean taken = false;
    try {
      requireAt(last);
      ofSource.lower();
      taken = true;
    } finally {
      if (!taken) {
        ofDestination.lower();
      }
    }
    journal.record(Event.UNFENCED, Map.of());
    return Optional.empty();
  }

  private void requireAt(long last) throws IOException, InterruptedException {
    long reached = destination.revision();
    if (reached != last) {
      throw new LodestoneException(
              "the destination has written "
                  + Quantities.count(reached - last, "revision")
                  + " since the cutover that the source does not have: "
                  + WritesAfterRevision.of(history(destination), last, reached, row -> true),
              Migration.MERGE_HINT)
          .remediedBy(MigrationRemedy.MERGE);
    }
  }

  /** Copies the destination's changes to the source, whatever clients wrote there. */
  Optional<MergeReport> merge(long last, Duration timeout)
      throws IOException, InterruptedException {
    ofDestination.raise();
    boolean merged = false;
    try {
      ofSource.lower();
      journal.record(Event.UNFENCED, Map.of());
      RetryingCalls calls = new RetryingCalls(timeout);
      MergeReport report =
          new RollbackMerge(source, destination, calls, last, directory.overwrittenValues()).run();
      new RevisionBumper(source, calls).above(destination.revision());
      merged = true;
      return Optional.of(report);
    } finally {
      if (!merged) {
        journal.record(Event.FENCING, Map.of());
        ofSource.raise();
        ofDestination.lower();
      }
    }
  }

  private EtcdClusterSource history(EtcdConnection cluster) throws IOException {
    return new EtcdClusterSource(
        cluster,
        SnapshotFileSource::new,
        FollowOptions.in(directory.fresh(MigrationDirectory.SPOOL)),
        Clock.systemUTC());
  }
}
