package io.lodestone.mvcc.keyspace;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.api.LeaseId;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.mvcc.rocks.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Builds the keys of the column family {@code lease_keys}, and finds the keys that are attached to
 * a lease. A row's key is the lease's id (8 bytes), then the user's key.
 */
public final class LeaseKeys {
  private static final int PAGE_KEYS = 1000;

  private LeaseKeys() {}

  public static ByteString of(long lease, ByteString key) {
    byte[] bytes = new byte[Long.BYTES + key.size()];
    ByteBuffer.wrap(bytes).putLong(lease);
    key.copyTo(bytes, Long.BYTES);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** The key of a lease in the {@code lease} family. */
  public static ByteString id(long lease) {
    return of(lease, ByteString.EMPTY);
  }

  /**
   * The keys attached to a lease, in ascending order. They are read in pages while they are
   * iterated, so memory does not depend on their number; keys that are detached meanwhile may still
   * appear once.
   */
  public static Iterable<ByteString> attached(Rows rows, long lease) {
    return () -> new Attached(rows, lease);
  }

  /** The leases that keys are attached to, and that the store does not have. */
  public static List<LeaseId> missingLeases(Rows rows) {
    List<LeaseId> missing = new ArrayList<>();
    long previous = 0;
    try (Cursor cursor = rows.from(ColumnFamily.LEASE_KEYS, ByteString.EMPTY)) {
      while (cursor.next()) {
        long lease = cursor.key().asReadOnlyByteBuffer().getLong();
        if (lease != previous && rows.get(ColumnFamily.LEASE, id(lease)).isEmpty()) {
          missing.add(new LeaseId(lease));
        }
        previous = lease;
      }
    }
    return missing;
  }

  /** The first {@code limit} keys attached to a lease, from {@code from} on. */
  private static List<ByteString> page(Rows rows, long lease, ByteString from, int limit) {
    ByteString prefix = id(lease);
    List<ByteString> keys = new ArrayList<>();
    try (Cursor cursor = rows.from(ColumnFamily.LEASE_KEYS, of(lease, from))) {
      while (keys.size() < limit && cursor.next()) {
        ByteString row = cursor.key();
        if (!row.startsWith(prefix)) {
          break;
        }
        keys.add(row.substring(Long.BYTES));
      }
    }
    return keys;
  }

  /** Confined to one thread. */
  private static final class Attached implements Iterator<ByteString> {
    private final Rows rows;
    private final long lease;
    private List<ByteString> page;
    private int next;

    Attached(Rows rows, long lease) {
      this.rows = rows;
      this.lease = lease;
      this.page = page(rows, lease, ByteString.EMPTY, PAGE_KEYS);
    }

    @Override
    public boolean hasNext() {
      if (next == page.size() && next == PAGE_KEYS) {
        page = page(rows, lease, KeyBounds.successor(page.get(next - 1)), PAGE_KEYS);
        next = 0;
      }
      return next < page.size();
    }

    @Override
    public ByteString next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return page.get(next++);
    }
  }
}
