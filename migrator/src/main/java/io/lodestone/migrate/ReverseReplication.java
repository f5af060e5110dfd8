package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.lockstep.DivergedException;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Keeps a rollback possible after the cutover. It keeps the leases of the source alive, and stores
 * the destination's changes on disk. A rollback replays these changes on the source, so that no
 * write is lost. Confined to the migration's thread.
 */
final class ReverseReplication implements Closeable {
  private static final Duration WAIT = Duration.ofMillis(50);
  private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(30);

  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final Fence ofSource;
  private final RevisionStream stream;
  private final RevisionReplaySink sink;
  private final ClusterComparison comparison;
  private final RevisionSource sourceHistory;
  private final MigrationStateTracker tracker;

  /**
   * @param stream the destination's changes after the source's last revision
   * @param sourceHistory the source's history, to name writes of others
   * @param sink writes to the source, and keeps its leases alive from the beginning
   */
  ReverseReplication(
      EtcdConnection source,
      EtcdConnection destination,
      Fence ofSource,
      RevisionStream stream,
      RevisionReplaySink sink,
      ClusterComparison comparison,
      RevisionSource sourceHistory,
      MigrationStateTracker tracker) {
    this.source = source;
    this.destination = destination;
    this.ofSource = ofSource;
    this.stream = stream;
    this.sink = sink;
    this.comparison = comparison;
    this.sourceHistory = sourceHistory;
    this.tracker = tracker;
  }

  /**
   * Undoes the cutover. When this returns, the source has the destination's data and accepts
   * writes, and the destination does not. If this fails, the destination accepts writes as before,
   * and the source does not.
   *
   * @return the revision at which both were equal
   */
  long take() throws IOException, InterruptedException {
    awaitMembers();
    Fence ofDestination = new AlarmFence(destination);
    ofDestination.raise();
    boolean taken = false;
    try {
      long last = destination.revision();
      if (ofSource.stopsReplay()) {
        lowerOfSource();
      }
      try {
        replicateUntil(last);
      } catch (DivergedException e) {
        throw writtenMeanwhile(e);
      }
      sink.compact(new CompactionProbe(destination).compactRevision());
      sink.alignLeases(destination.leases());
      requireEqual(comparison.keysAtRest(last));
      if (!ofSource.stopsReplay()) {
        lowerOfSource();
      }
      taken = true;
    } finally {
      if (!taken) {
        tracker.journal().record(Event.FENCING, Map.of());
        ofSource.raise();
        ofDestination.lower();
      }
    }
    tracker.journal().record(Event.ENDED, Map.of("outcome", MigrationOutcome.ROLLED_BACK.name()));
    return sink.revision();
  }

  /** The proof needs every member, so writers are not stopped while one is away. */
  private void awaitMembers() throws InterruptedException {
    RetryingCalls calls = new RetryingCalls(MEMBER_TIMEOUT);
    for (EtcdConnection cluster : List.of(source, destination)) {
      for (Endpoint member : cluster.endpoints()) {
        long unused = calls.insist(() -> cluster.revision(member));
      }
    }
  }

  private LodestoneException writtenMeanwhile(DivergedException cause)
      throws IOException, InterruptedException {
    long repeated = sink.revision();
    long head = source.revision();
    String written =
        head > repeated
            ? WritesAfterRevision.of(sourceHistory, repeated, head, this::isForeign)
            : "a lease expired there";
    return new LodestoneException(
            "another client wrote to the source, so it cannot replay the destination's"
                + " revisions: "
                + written,
            Migration.MERGE_HINT,
            cause)
        .remediedBy(MigrationRemedy.MERGE);
  }

  /**
   * Whether somebody else has written {@code row}. The destination also has the writes that were
   * just being repeated.
   */
  private boolean isForeign(RevisionRecord row) {
    RangeRequest key = RangeRequest.newBuilder().setKey(row.key()).build();
    List<KeyValue> there = destination.read(KVGrpc.getRangeMethod(), key).getKvsList();
    return row.tombstone()
        ? !there.isEmpty()
        : there.stream().noneMatch(found -> found.getValue().equals(row.keyValue().getValue()));
  }

  private void lowerOfSource() throws IOException, InterruptedException {
    ofSource.lower();
    tracker.journal().record(Event.UNFENCED, Map.of());
  }

  private void replicateUntil(long last) throws IOException, InterruptedException {
    RevisionTransfer transfer = new RevisionTransfer(stream, new DestinationReplay(sink));
    while (sink.revision() < last) {
      transfer.carry(WAIT);
    }
  }

  private void requireEqual(ComparisonResult result) {
    if (!result.equal() || source.revision() != result.revision()) {
      throw new LodestoneException(
              "after replaying the destination's writes, the source differs from it at revision "
                  + result.revision(),
              Migration.MERGE_HINT)
          .remediedBy(MigrationRemedy.MERGE);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      sink.close();
    } finally {
      stream.close();
    }
  }
}
