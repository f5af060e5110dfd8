package io.lodestone.revisions.leases;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;

/**
 * Tracks the lease of each live key of a stream. Spills to disk beyond a few MiB. Confined to one
 * thread.
 */
final class LeasedKeys implements Closeable {
  private static final long MEMORY_BYTES = 8 << 20;
  private static final int FILTER_BITS = 1 << 22;

  /**
   * Has a bit for the hash of each key that ever had a lease, so most other rows need no lookup.
   */
  private final BitSet everLeased = new BitSet();

  private final Path scratch;
  private final boolean keepsRows;

  /** Each value has the lease's id in 8 bytes, then the row if that is kept. */
  private SpillingMap leaseByKey;

  LeasedKeys(Path scratch) {
    this(scratch, false);
  }

  /** Also keeps the rows, for {@link #rowOf}. Leaves out those of Kubernetes, which are large. */
  static LeasedKeys withRows(Path scratch) {
    return new LeasedKeys(scratch, true);
  }

  private LeasedKeys(Path scratch, boolean keepsRows) {
    this.scratch = scratch;
    this.keepsRows = keepsRows;
    this.leaseByKey = new SpillingMap(scratch, MEMORY_BYTES);
  }

  void accept(StreamItem item) throws IOException {
    if (item instanceof RevisionRecord row) {
      long lease = row.lease();
      if (lease != 0) {
        put(row.key(), lease, row.value());
      } else if (!everLeased.isEmpty() && everLeased.get(bitOf(row.key()))) {
        leaseByKey.remove(detached(row.key()));
      }
    } else if (item instanceof BaseStart) {
      leaseByKey.close();
      leaseByKey = new SpillingMap(scratch, MEMORY_BYTES);
      everLeased.clear();
    }
  }

  void putAll(LeasedKeys other) throws IOException {
    for (EntryCursor keys = other.entries(); keys.next(); ) {
      store(keys.key(), keys.value());
    }
  }

  void put(KeyValue row) throws IOException {
    put(row.getKey(), row.getLease(), row.toByteString());
  }

  private void put(ByteString key, long lease, ByteString row) throws IOException {
    ByteString id = ByteString.copyFrom(Longs.toByteArray(lease));
    store(key, keepsRows && !KubernetesLeases.USUAL.includes(key) ? id.concat(row) : id);
  }

  private void store(ByteString key, ByteString entry) throws IOException {
    everLeased.set(bitOf(key));
    leaseByKey.put(detached(key), detached(entry));
  }

  /** Copies a key, which would otherwise keep its whole row in memory. */
  private static ByteString detached(ByteString key) {
    return UnsafeByteOperations.unsafeWrap(key.toByteArray());
  }

  private static int bitOf(ByteString key) {
    return key.hashCode() & (FILTER_BITS - 1);
  }

  /** The keys in ascending order; {@link #leaseOf} reads each one's lease. */
  EntryCursor entries() {
    return leaseByKey.entries(KeyRange.all());
  }

  static LeaseId leaseOf(EntryCursor entry) throws IOException {
    return new LeaseId(entry.value().asReadOnlyByteBuffer().getLong());
  }

  static KeyValue rowOf(EntryCursor entry) throws IOException {
    return KeyValue.parseFrom(entry.value().substring(Long.BYTES));
  }

  @Override
  public void close() throws IOException {
    leaseByKey.close();
  }
}
