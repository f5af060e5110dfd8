package io.lodestone.repository;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.spill.SpillingMap;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * A random history whose keys are scattered over a base and a log, and the plain model of it. Half
 * of the changes hit three keys. The agent is sometimes idle, and sometimes absent.
 *
 * <p>The stored {@code index-*.zip} were written from it, so a seed must keep its history.
 */
@NullMarked
final class SearchedHistory {
  static final int KEYS_PER_FOLDER = 10;

  private final Random random;
  private final int keys;
  private final int valueBytes;
  private final List<StreamItem> items = new ArrayList<>();
  private final List<RevisionRecord> rows = new ArrayList<>();
  private final Map<ByteString, KeyValue> live = new HashMap<>();
  private final long baseRevision;
  private long revision = 1;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  SearchedHistory(long seed, int keys, int revisions) {
    this(seed, keys, revisions, 1000);
  }

  SearchedHistory(long seed, int keys, int revisions, int valueBytes) {
    this.valueBytes = valueBytes;
    this.random = new Random(seed);
    this.keys = keys;
    items.add(new BaseStart(new StreamOrigin(Histories.CLUSTER, 1, "3.5.30"), now, Reason.INITIAL));
    items.add(Compaction.NEVER);
    while (rows.size() < keys * 3 / 2) {
      write(random.nextInt(20) + 1, /* hasHotKeys= */ false);
    }
    items.add(new Complete(revision, now));
    baseRevision = revision;
    for (int i = 0; i < revisions; i++) {
      now = now.plusMillis(random.nextInt(200) == 0 ? 20_000 : 100);
      write(random.nextInt(100) == 0 ? 40 : 1, /* hasHotKeys= */ true);
      items.add(new Complete(revision, now));
      if (random.nextInt(150) == 0) {
        now = now.plusSeconds(1);
        items.add(new Complete(revision, now));
      }
    }
  }

  private void write(int changes, boolean hasHotKeys) {
    revision++;
    Set<ByteString> written = new HashSet<>();
    for (int i = 0; i < changes; i++) {
      ByteString key = key(random.nextInt(hasHotKeys && random.nextBoolean() ? 3 : keys));
      if (written.add(key)) {
        RevisionRecord row = change(key, new Revision(revision, written.size() - 1));
        rows.add(row);
        items.add(row);
      }
    }
  }

  private RevisionRecord change(ByteString key, Revision at) {
    KeyValue before = live.remove(key);
    if (before != null && random.nextInt(5) == 0) {
      return RevisionRecord.delete(at, key);
    }
    byte[] value = new byte[random.nextInt(valueBytes)];
    random.nextBytes(value);
    KeyValue row =
        KeyValue.newBuilder()
            .setKey(key)
            .setCreateRevision(before == null ? revision : before.getCreateRevision())
            .setModRevision(revision)
            .setVersion(before == null ? 1 : before.getVersion() + 1)
            .setValue(ByteString.copyFrom(value))
            .build();
    live.put(key, row);
    return RevisionRecord.put(at, row);
  }

  /**
   * The keys of some folders differ only after more bytes than an index keeps, or by zero bytes.
   */
  static ByteString key(int number) {
    int folder = number / KEYS_PER_FOLDER;
    int file = number % KEYS_PER_FOLDER;
    String name =
        switch (folder % 25) {
          case 7 -> "x".repeat(300) + file;
          case 8 -> "\0".repeat(file);
          default -> "item-" + file;
        };
    return folder(folder).concat(ByteString.copyFromUtf8(name));
  }

  static ByteString folder(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "/secret-%05d/", number));
  }

  int keys() {
    return keys;
  }

  long baseRevision() {
    return baseRevision;
  }

  long lastRevision() {
    return revision;
  }

  List<RevisionRecord> rows(KeyRange range, long after, long last) {
    return rows.stream()
        .filter(row -> row.main() > after && row.main() <= last && range.contains(row.key()))
        .toList();
  }

  SortedMap<ByteString, RevisionRecord> state(KeyRange range, long at) {
    SortedMap<ByteString, RevisionRecord> state = new TreeMap<>(SpillingMap.ORDER);
    rows(range, 0, at).forEach(row -> state.put(row.key(), row));
    state.values().removeIf(RevisionRecord::tombstone);
    return state;
  }

  /** Stores it with ten revisions in each entry. */
  ObjectStore store(ContentCipher cipher, WriterSettings settings) throws Exception {
    ObjectStore store = new MemoryObjectStore();
    try (RepositoryWriter writer =
        Writers.open(
            Repository.openOrCreate(store, cipher),
            Histories.CLUSTER,
            Histories.HOLDER,
            TakeoverTimeout.WHEN_SILENT,
            settings)) {
      Histories.feed(writer, items, 10);
    }
    return store;
  }

  static WriterSettings settings(int partBytes, int frameBytes) {
    return new WriterSettings(partBytes, frameBytes, 1, 1, Duration.ofHours(1), Clock.systemUTC());
  }
}
