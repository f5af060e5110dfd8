package io.lodestone.migrate.copy;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the destination of a {@link KeyCopy} up to date: applies the events of a watch on the
 * source, in order. The events of one revision go into one transaction. Only if the destination's
 * limits are too low for that, they go into several. Confined to one thread.
 */
final class WatchReplication {
  private final KeyCopyOptions options;
  private final KeyMapping mapping;
  private final ByteString checkpointKey;
  private final TxnBatcher batcher;
  private CopyCheckpoint reached;

  /**
   * @param reached the destination's checkpoint
   */
  WatchReplication(
      KeyCopyOptions options,
      ByteString checkpointKey,
      TxnBatcher batcher,
      CopyCheckpoint reached) {
    this.options = options;
    this.mapping = options.mapping();
    this.checkpointKey = checkpointKey;
    this.batcher = batcher;
    this.reached = reached;
  }

  /** Writes the changes of {@code response}. When this returns, the destination has them. */
  void take(WatchResponse response, boolean leasesInUse) throws InterruptedException {
    List<Event> revision = new ArrayList<>();
    for (Event event : response.getEventsList()) {
      if (!revision.isEmpty() && revisionOf(revision) != event.getKv().getModRevision()) {
        replay(revision);
        reached = reached.at(revisionOf(revision), true, leasesInUse);
        revision.clear();
      }
      revision.add(event);
    }
    if (!revision.isEmpty()) {
      replay(revision);
      // a fragment leaves the rest of its last revision to the next one
      long whole = revisionOf(revision) - (response.getFragment() ? 1 : 0);
      reached = reached.at(whole, true, leasesInUse);
    }
    if (!batcher.isEmpty()) {
      batcher.flush(reached);
    }
  }

  private static long revisionOf(List<Event> events) {
    return events.get(0).getKv().getModRevision();
  }

  private void replay(List<Event> revision) throws InterruptedException {
    if (!batcher.isEmpty()
        && !batcher.fits(
            revision.stream().map(event -> mapping.there(event.getKv().getKey())).toList())) {
      batcher.flush(reached);
    }
    for (Event event : revision) {
      KeyValue kv = event.getKv();
      ByteString key = mapping.there(kv.getKey());
      if (key.equals(checkpointKey)) {
        continue;
      }
      if (event.getType() == Event.EventType.DELETE) {
        batcher.delete(key);
      } else {
        batcher.put(
            PutRequest.newBuilder()
                .setKey(key)
                .setValue(kv.getValue())
                .setLease(options.leases() ? kv.getLease() : 0)
                .build());
      }
    }
  }
}
