package io.lodestone.migrate.copy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.compare.KeyPages;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Makes a range of keys at the destination equal to the source's at one revision. It reads both
 * clusters in key order, writes the keys that differ, and deletes keys that the source does not
 * have. Confined to one thread; used once.
 */
final class Reconciliation {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final KeyCopyOptions options;
  private final KeyMapping mapping;
  private final ByteString checkpointKey;
  private final CopiedLeases leases;
  private final TxnBatcher batcher;

  Reconciliation(
      KeyCopyOptions options, ByteString checkpointKey, CopiedLeases leases, TxnBatcher batcher) {
    this.options = options;
    this.mapping = options.mapping();
    this.checkpointKey = checkpointKey;
    this.leases = leases;
    this.batcher = batcher;
  }

  /**
   * Makes both sides equal. The last operations still wait in the batcher. Returns false if it was
   * stopped halfway.
   *
   * @param here the source's keys, as they were at one revision
   * @param there the destination's keys
   */
  boolean run(KeyPages here, KeyPages there, BooleanSupplier stopped) throws InterruptedException {
    Optional<KeyValue> wanted = here.next();
    Optional<KeyValue> found = there.next();
    while (wanted.isPresent() || found.isPresent()) {
      if (stopped.getAsBoolean()) {
        return false;
      }
      int order = order(wanted, found);
      if (order > 0) {
        delete(found.get().getKey());
      } else {
        put(wanted.get(), order == 0 ? found : Optional.empty());
      }
      wanted = order <= 0 ? here.next() : wanted;
      found = order >= 0 ? there.next() : found;
    }
    return true;
  }

  private int order(Optional<KeyValue> wanted, Optional<KeyValue> found) {
    if (wanted.isEmpty() || found.isEmpty()) {
      return wanted.isEmpty() ? 1 : -1;
    }
    return ORDER.compare(mapping.there(wanted.get().getKey()), found.get().getKey());
  }

  private void delete(ByteString key) throws InterruptedException {
    if (!key.equals(checkpointKey)) {
      batcher.delete(key);
    }
  }

  private void put(KeyValue wanted, Optional<KeyValue> found) throws InterruptedException {
    ByteString key = mapping.there(wanted.getKey());
    long lease = options.leases() ? wanted.getLease() : 0;
    boolean equal =
        found.isPresent()
            && found.get().getValue().equals(wanted.getValue())
            && found.get().getLease() == lease
            && (lease == 0 || leases.adopt(new LeaseId(lease)));
    if (!equal && !key.equals(checkpointKey)) {
      batcher.put(
          PutRequest.newBuilder().setKey(key).setValue(wanted.getValue()).setLease(lease).build());
    }
  }
}
