package io.lodestone.mvcc.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.mvcc.keyspace.CurrentKeyValue;
import io.lodestone.mvcc.rocks.Rows;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Caches the revisions, version and lease of recently written keys, without their values. A put and
 * most compares need no more than that, and reading it from RocksDB costs a quarter of a put.
 * Confined to the apply thread.
 *
 * <p>The cache is set-associative: a key can be in one of {@value #WAYS} slots, and replaces the
 * key among them that was written longest ago. An entry is one array that is overwritten in place,
 * so the garbage collector has nothing to copy when a key is written again. Its layout is mod
 * revision, sub revision, create revision, version and lease, 8 bytes each, and then the key.
 */
final class HeadCache {
  private static final int WAYS = 8;
  private static final int MOD_REVISION = 0;
  private static final int SUB = 8;
  private static final int CREATE_REVISION = 16;
  private static final int VERSION = 24;
  private static final int LEASE = 32;
  private static final int KEY = 40;
  private static final int LONGEST_KEY_BYTES = 512;

  /** The header of an array, and its padding. */
  private static final int ENTRY_OVERHEAD_BYTES = 20;

  /** There is one slot for this many bytes, since short keys take as much. */
  private static final int SLOT_SHARE_BYTES = 80;

  private static final int SLOT_BYTES = 2 * Integer.BYTES;
  private static final int ABSENT = -1;

  private final Rows rows;
  private final int[] hashes;

  /** Null in a free slot. */
  private final byte[][] entries;

  private final long maxEntryBytes;
  private long entryBytes;

  /**
   * @param rows where the values are
   */
  HeadCache(Rows rows, long maxBytes) {
    int slots = Math.toIntExact(Math.max(1, maxBytes / SLOT_SHARE_BYTES / WAYS)) * WAYS;
    this.rows = rows;
    this.hashes = new int[slots];
    this.entries = new byte[slots][];
    this.maxEntryBytes = maxBytes - (long) slots * SLOT_BYTES;
  }

  /** The newest version of {@code key}; empty if it is not cached, whether or not it exists. */
  Optional<CurrentKeyValue> get(ByteString key) {
    int slot = find(key);
    if (slot == ABSENT) {
      return Optional.empty();
    }
    ByteBuffer entry = ByteBuffer.wrap(entries[slot]);
    KeyValue metadata =
        KeyValue.newBuilder()
            .setKey(key)
            .setModRevision(entry.getLong(MOD_REVISION))
            .setCreateRevision(entry.getLong(CREATE_REVISION))
            .setVersion(entry.getLong(VERSION))
            .setLease(entry.getLong(LEASE))
            .build();
    return Optional.of(CurrentKeyValue.ofMetadata(metadata, entry.getLong(SUB), rows));
  }

  void put(CurrentKeyValue head) {
    KeyValue metadata = head.metadata();
    int known = find(metadata.getKey());
    int slot = known == ABSENT ? add(metadata.getKey()) : known;
    if (slot != ABSENT) {
      ByteBuffer.wrap(entries[slot])
          .putLong(MOD_REVISION, metadata.getModRevision())
          .putLong(SUB, head.sub())
          .putLong(CREATE_REVISION, metadata.getCreateRevision())
          .putLong(VERSION, metadata.getVersion())
          .putLong(LEASE, metadata.getLease());
    }
  }

  void remove(ByteString key) {
    int slot = find(key);
    if (slot != ABSENT) {
      free(slot);
    }
  }

  void clear() {
    Arrays.fill(entries, null);
    entryBytes = 0;
  }

  /** The memory that the cache takes. */
  long sizeBytes() {
    return (long) entries.length * SLOT_BYTES + entryBytes;
  }

  private int firstSlot(ByteString key) {
    // Keys that differ only in their last bytes have neighbouring hash codes.
    long spread = Integer.toUnsignedLong(key.hashCode() * 0x9e3779b9);
    return (int) ((spread * (entries.length / WAYS)) >>> Integer.SIZE) * WAYS;
  }

  private int find(ByteString key) {
    int hash = key.hashCode();
    int first = firstSlot(key);
    for (int slot = first; slot < first + WAYS; slot++) {
      if (hashes[slot] == hash && entries[slot] != null && key.equals(keyOf(entries[slot]))) {
        return slot;
      }
    }
    return ABSENT;
  }

  private static ByteString keyOf(byte[] entry) {
    return UnsafeByteOperations.unsafeWrap(entry, KEY, entry.length - KEY);
  }

  /** Makes an entry for {@code key} and returns its slot, unless there is no memory for it. */
  private int add(ByteString key) {
    if (key.size() > LONGEST_KEY_BYTES) {
      return ABSENT;
    }
    int needed = ENTRY_OVERHEAD_BYTES + KEY + key.size();
    int slot = victim(firstSlot(key), entryBytes + needed <= maxEntryBytes);
    free(slot);
    if (entryBytes + needed > maxEntryBytes) {
      return ABSENT;
    }
    hashes[slot] = key.hashCode();
    entries[slot] = new byte[KEY + key.size()];
    key.copyTo(entries[slot], KEY);
    entryBytes += needed;
    return slot;
  }

  /** A free slot if the cache may grow, otherwise the one that was written longest ago. */
  private int victim(int first, boolean mayGrow) {
    for (int slot = first; mayGrow && slot < first + WAYS; slot++) {
      if (entries[slot] == null) {
        return slot;
      }
    }
    int oldest = first;
    for (int slot = first + 1; slot < first + WAYS; slot++) {
      oldest = modRevision(slot) < modRevision(oldest) ? slot : oldest;
    }
    return oldest;
  }

  private long modRevision(int slot) {
    return entries[slot] == null
        ? Long.MAX_VALUE
        : ByteBuffer.wrap(entries[slot]).getLong(MOD_REVISION);
  }

  private void free(int slot) {
    if (entries[slot] != null) {
      entryBytes -= ENTRY_OVERHEAD_BYTES + entries[slot].length;
      entries[slot] = null;
    }
  }
}
