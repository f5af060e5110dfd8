package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.point.LogStream;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.spill.EntryCursor;
import io.lodestone.revisions.spill.SpillingMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The keys of a base and its log at a revision that only moves forward. Reads nothing until it is
 * asked, keeps no values, and spills to disk. Confined to one thread.
 */
final class BackupKeys implements KeyFacts, AutoCloseable {
  private static final long MEMORY_BYTES = 8 << 20;
  private static final int MOST_COUNTS = 64;
  private static final ByteString PLAIN = ByteString.copyFromUtf8("p");
  private static final ByteString LEASED = ByteString.copyFromUtf8("l");
  private static final ByteString DELETED_WITH_LEASE = ByteString.copyFromUtf8("d");

  private final LogStream rows;
  private final SpillingMap keys;

  /** The ranges that were counted; later rows keep the numbers current. */
  private final Map<KeyRange, Long> counts = new HashMap<>();

  private Optional<StreamItem> unread = Optional.empty();
  private long wanted;

  /**
   * @param rows begins with a base, and is closed with this object
   */
  BackupKeys(LogStream rows, Path scratch) {
    this.rows = rows;
    this.keys = new SpillingMap(scratch, MEMORY_BYTES);
  }

  void moveTo(long revision) {
    wanted = revision;
  }

  @Override
  public long count(KeyRange range, long revision) {
    try {
      catchUp();
      Long known = counts.get(range);
      if (known != null) {
        return known;
      }
      long count = 0;
      for (EntryCursor entry = keys.entries(range); entry.next(); ) {
        count += entry.value().equals(DELETED_WITH_LEASE) ? 0 : 1;
      }
      if (counts.size() < MOST_COUNTS) {
        counts.put(range, count);
      }
      return count;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean hadLease(ByteString key, long revision) {
    try {
      catchUp();
      return keys.get(key).filter(state -> !state.equals(PLAIN)).isPresent();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Visits the keys without a lease that {@code other} lacks. */
  void forEachMissingIn(BackupKeys other, Consumer<ByteString> visitor) throws IOException {
    catchUp();
    other.catchUp();
    EntryCursor theirs = other.keys.entries(KeyRange.all());
    boolean more = theirs.next();
    for (EntryCursor ours = keys.entries(KeyRange.all()); ours.next(); ) {
      while (more && SpillingMap.ORDER.compare(theirs.key(), ours.key()) < 0) {
        more = theirs.next();
      }
      if (ours.value().equals(PLAIN) && !(more && theirs.key().equals(ours.key()))) {
        visitor.accept(ours.key());
      }
    }
  }

  private void catchUp() throws IOException {
    while (true) {
      StreamItem item = unread.isPresent() ? unread.get() : rows.poll(Duration.ZERO).orElseThrow();
      unread = Optional.of(item);
      if (item instanceof StreamItem.End
          || (item instanceof RevisionRecord later && later.main() > wanted)) {
        return;
      }
      unread = Optional.empty();
      if (item instanceof RevisionRecord row && !row.key().isEmpty()) {
        apply(row);
      }
    }
  }

  private void apply(RevisionRecord row) throws IOException {
    ByteString key = ByteString.copyFrom(row.key().toByteArray());
    if (!row.tombstone()) {
      keys.put(key, row.keyValue().getLease() == 0 ? PLAIN : LEASED);
    } else if (keys.get(key).equals(Optional.of(LEASED))) {
      keys.put(key, DELETED_WITH_LEASE);
    } else {
      keys.remove(key);
    }
    if (!counts.isEmpty() && (row.tombstone() || row.keyValue().getVersion() == 1)) {
      counts.replaceAll(
          (range, count) -> range.contains(key) ? count + (row.tombstone() ? -1 : 1) : count);
    }
  }

  @Override
  public void close() throws IOException {
    try (rows) {
      keys.close();
    }
  }
}
