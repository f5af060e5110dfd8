package io.lodestone.etcdfile.replay;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps the current state of the live keys in {@link TouchedKeys} while a member's Raft log is
 * applied. States have values only if a request depends on them. What does not fit in 32 MiB of
 * memory goes to temporary files. Confined to one thread.
 */
final class ReplayedKeys implements AutoCloseable {
  private static final long MOST_BYTES = 24 << 20;
  private static final long MOST_ATTACHED_BYTES = 8 << 20;
  private static final ByteString PRESENT = ByteString.copyFrom(new byte[1]);

  private final TouchedKeys touched;

  /** Maps each key to its {@link KeyValue}, without the key. */
  private final SpillingMap live;

  /** Has the id of a touched lease and a key, for each key that is attached to it. */
  private final SpillingMap attached;

  /**
   * @param directory where temporary files are made, if they are needed
   */
  ReplayedKeys(TouchedKeys touched, Path directory) {
    this(touched, directory, MOST_BYTES, MOST_ATTACHED_BYTES);
  }

  ReplayedKeys(TouchedKeys touched, Path directory, long mostBytes, long mostAttachedBytes) {
    this.touched = touched;
    this.live = new SpillingMap(directory, mostBytes);
    this.attached = new SpillingMap(directory, mostAttachedBytes);
  }

  /** Reads the state of the touched keys out of all rows. */
  void load(RowScan rows) throws IOException {
    KeySuperset onceAttached = new KeySuperset();
    rows.scan(
        row -> {
          load(row, onceAttached);
          return true;
        });
    if (touched.anyLease()) {
      ItemReader<KeyValue> keys = in(KeyRange.all());
      for (Optional<KeyValue> key = keys.next(); key.isPresent(); key = keys.next()) {
        attach(key.get());
      }
    }
  }

  /**
   * @param onceAttached the keys that an earlier row has attached to a touched lease
   */
  private void load(RevisionRecord row, KeySuperset onceAttached) throws IOException {
    ByteString key = row.key();
    boolean known = touched.isKey(key) || onceAttached.contains(key);
    if (row.tombstone()) {
      if (known) {
        live.remove(row.keyValue().getKey());
      }
    } else if (known) {
      set(row.keyValue());
    } else if (touched.anyLease()) {
      KeyValue keyValue = row.keyValue();
      if (touched.isLease(keyValue.getLease())) {
        onceAttached.add(key);
        set(keyValue);
      }
    }
  }

  Optional<KeyValue> get(ByteString key) throws IOException {
    Optional<ByteString> state = live.get(key);
    return state.isEmpty() ? Optional.empty() : Optional.of(keyValue(key, state.get()));
  }

  /**
   * @param leaseBefore the lease that the key was attached to; 0 for none
   */
  void put(KeyValue key, long leaseBefore) throws IOException {
    if (leaseBefore != key.getLease()) {
      detach(key.getKey(), leaseBefore);
      attach(key);
    }
    set(key);
  }

  private void set(KeyValue key) throws IOException {
    KeyValue.Builder state = key.toBuilder().clearKey();
    if (!touched.isValue(key.getKey())) {
      state.clearValue();
    }
    live.put(key.getKey(), state.build().toByteString());
  }

  /** Deletes a live key, of which only the name and the lease matter. */
  void delete(KeyValue key) throws IOException {
    detach(key.getKey(), key.getLease());
    live.remove(key.getKey());
  }

  /**
   * Reads the live keys of a range, in key order. Meanwhile, those already returned may be deleted,
   * and nothing else may change.
   */
  ItemReader<KeyValue> in(KeyRange range) throws IOException {
    if (range.isSingle()) {
      return ItemReader.of(get(range.start()).stream().toList());
    }
    EntryCursor entries = live.entries(range);
    return () ->
        entries.next() ? Optional.of(keyValue(entries.key(), entries.value())) : Optional.empty();
  }

  /** The same for the keys attached to a touched lease. They have only their name and lease. */
  ItemReader<KeyValue> ofLease(long lease) {
    EntryCursor entries = attached.entries(KeyRange.prefix(id(lease)));
    return () ->
        entries.next()
            ? Optional.of(
                KeyValue.newBuilder()
                    .setKey(entries.key().substring(Long.BYTES))
                    .setLease(lease)
                    .build())
            : Optional.empty();
  }

  private void attach(KeyValue key) throws IOException {
    if (touched.isLease(key.getLease())) {
      attached.put(id(key.getLease()).concat(key.getKey()), PRESENT);
    }
  }

  private void detach(ByteString key, long lease) throws IOException {
    if (touched.isLease(lease)) {
      attached.remove(id(lease).concat(key));
    }
  }

  private static ByteString id(long lease) {
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(lease).flip());
  }

  private static KeyValue keyValue(ByteString key, ByteString state) throws IOException {
    return KeyValue.newBuilder().mergeFrom(state).setKey(key).build();
  }

  /** Deletes the temporary files. */
  @Override
  public void close() throws IOException {
    try {
      live.close();
    } finally {
      attached.close();
    }
  }
}
