package io.lodestone.etcdfile.replay;

import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Applies the operations of one main revision, and returns its changes in order. Each change is
 * made when it is read, since a single deletion may have millions of them. Confined to one thread.
 */
final class ReplayedRevision implements ItemReader<RevisionRecord> {
  private final ReplayedKeys keys;
  private final long main;
  private final Iterator<RequestOp> operations;

  /** The live keys that the current operation has yet to delete. */
  private ItemReader<KeyValue> toDelete = Optional::empty;

  private long changes;

  /**
   * @param operations puts and deletions; others have no effect
   */
  ReplayedRevision(ReplayedKeys keys, long main, List<RequestOp> operations) {
    this.keys = keys;
    this.main = main;
    this.operations = operations.iterator();
  }

  /** A revision that deletes the keys of a lease. */
  static ReplayedRevision revoking(long lease, ReplayedKeys keys, long main) {
    ReplayedRevision revision = new ReplayedRevision(keys, main, List.of());
    revision.toDelete = keys.ofLease(lease);
    return revision;
  }

  @Override
  public Optional<RevisionRecord> next() throws IOException {
    Optional<RevisionRecord> change = deleteNext();
    while (change.isEmpty() && operations.hasNext()) {
      RequestOp operation = operations.next();
      if (operation.hasRequestPut()) {
        change = put(operation.getRequestPut());
      } else if (operation.hasRequestDeleteRange()) {
        toDelete = keys.in(RequestRanges.range(operation.getRequestDeleteRange()));
        change = deleteNext();
      }
    }
    return change;
  }

  private Optional<RevisionRecord> deleteNext() throws IOException {
    Optional<KeyValue> key = toDelete.next();
    if (key.isEmpty()) {
      toDelete = Optional::empty;
      return Optional.empty();
    }
    keys.delete(key.get());
    return Optional.of(RevisionRecord.delete(nextRevision(), key.get().getKey()));
  }

  private Optional<RevisionRecord> put(PutRequest request) throws IOException {
    Optional<KeyValue> before = keys.get(request.getKey());
    if (before.isEmpty() && (request.getIgnoreValue() || request.getIgnoreLease())) {
      return Optional.empty();
    }
    KeyValue previous = before.orElse(KeyValue.getDefaultInstance());
    KeyValue keyValue =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setCreateRevision(before.isPresent() ? previous.getCreateRevision() : main)
            .setModRevision(main)
            .setVersion(previous.getVersion() + 1)
            .setValue(request.getIgnoreValue() ? previous.getValue() : request.getValue())
            .setLease(request.getIgnoreLease() ? previous.getLease() : request.getLease())
            .build();
    keys.put(keyValue, previous.getLease());
    return Optional.of(RevisionRecord.put(nextRevision(), keyValue));
  }

  long main() {
    return main;
  }

  /** Whether no change has been returned. */
  boolean isEmpty() {
    return changes == 0;
  }

  private Revision nextRevision() {
    return new Revision(main, changes++);
  }
}
