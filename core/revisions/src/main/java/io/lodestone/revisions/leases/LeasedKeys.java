package io.lodestone.revisions.leases;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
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
  private SpillingMap leaseByKey;

  LeasedKeys(Path scratch) {
    this.scratch = scratch;
    this.leaseByKey = new SpillingMap(scratch, MEMORY_BYTES);
  }

  void accept(StreamItem item) throws IOException {
    if (item instanceof RevisionRecord row) {
      long lease = row.lease();
      if (lease != 0) {
        put(detached(row.key()), lease);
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
      put(detached(keys.key()), leaseOf(keys).value());
    }
  }

  void put(ByteString key, long lease) throws IOException {
    everLeased.set(bitOf(key));
    leaseByKey.put(key, ByteString.copyFrom(Longs.toByteArray(lease)));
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

  @Override
  public void close() throws IOException {
    leaseByKey.close();
  }
}
