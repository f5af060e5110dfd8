package io.lodestone.revisions.spill;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A sorted map of bytes that may be larger than memory. It is a log-structured merge tree: the
 * newest changes are in memory. When they become too many, they are written to a sorted temporary
 * file, a run. Runs are merged into larger ones of the next level, {@value #MOST_RUNS} at a time.
 * An entry hides those of the same key in older runs. No file is made as long as everything fits in
 * memory. Keys are ordered as unsigned bytes. Confined to one thread.
 *
 * <pre>{@code
 * memory        b=7 c=       the newest
 * run 2         a=1 b=5
 * run 1         c=3 d=4      the oldest
 * entries       a=1 b=7 d=4
 * }</pre>
 */
public final class SpillingMap implements AutoCloseable {
  /** The order of keys: as unsigned bytes. Several times as quick as protobuf's own comparator. */
  public static final Comparator<ByteString> ORDER = SpillingMap::compare;

  private static final int MOST_RUNS = 16;

  /** With more runs, they are merged before a key is looked for in each. */
  private static final int MOST_SEARCHED = 4;

  /** The memory that an entry takes in addition to its bytes. */
  private static final int OVERHEAD = 130;

  private static final ByteString DELETED = ByteString.EMPTY;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final Path directory;
  private final long mostBytes;
  private final NavigableMap<ByteString, ByteString> newest = new TreeMap<>(ORDER);
  private long newestBytes;

  /** The newest run first. */
  private final List<SortedRun> runs = new ArrayList<>();

  /** How often the runs have changed. */
  private long changes;

  /**
   * @param directory where temporary files are made, if they are needed; created if it does not
   *     exist
   * @param mostBytes the memory that the entries may take, approximately
   */
  public SpillingMap(Path directory, long mostBytes) {
    this.directory = directory;
    this.mostBytes = mostBytes;
  }

  private static int compare(ByteString one, ByteString other) {
    int at = 0;
    int common = Math.min(one.size(), other.size());
    while (at < common && one.byteAt(at) == other.byteAt(at)) {
      at++;
    }
    return at == common
        ? Integer.compare(one.size(), other.size())
        : Byte.compareUnsigned(one.byteAt(at), other.byteAt(at));
  }

  /**
   * Sets the value of a key. Neither may be a part of larger bytes, which would stay in memory.
   *
   * @param value not empty
   */
  public void put(ByteString key, ByteString value) throws IOException {
    if (value.isEmpty()) {
      throw new IllegalArgumentException("an empty value would delete the key");
    }
    set(key, value);
  }

  public void remove(ByteString key) throws IOException {
    if (!runs.isEmpty()) {
      set(key, DELETED);
      return;
    }
    ByteString before = newest.remove(key);
    if (before != null) {
      newestBytes -= OVERHEAD + key.size() + before.size();
    }
  }

  private void set(ByteString key, ByteString value) throws IOException {
    ByteString before = newest.put(key, value);
    newestBytes += value.size();
    newestBytes += before == null ? OVERHEAD + key.size() : -before.size();
    if (newestBytes > mostBytes) {
      spill();
    }
  }

  private void spill() throws IOException {
    runs.add(0, SortedRun.write(directory, 0, new NewestEntries(ByteString.EMPTY)));
    newest.clear();
    newestBytes = 0;
    changes++;
    while (runs.size() >= MOST_RUNS && runs.get(0).level() == runs.get(MOST_RUNS - 1).level()) {
      mergeNewest(MOST_RUNS);
    }
  }

  private void mergeNewest(int count) throws IOException {
    List<SortedRun> parts = runs.subList(0, count);
    EntryCursor merged =
        new MergedCursor(parts.stream().map(run -> run.from(ByteString.EMPTY)).toList());
    boolean oldest = count == runs.size();
    SortedRun run =
        SortedRun.write(
            directory, parts.get(count - 1).level() + 1, oldest ? new LiveEntries(merged) : merged);
    for (SortedRun part : parts) {
      part.close();
    }
    parts.clear();
    runs.add(0, run);
    changes++;
  }

  public Optional<ByteString> get(ByteString key) throws IOException {
    if (runs.size() > MOST_SEARCHED) {
      mergeNewest(runs.size());
    }
    Optional<ByteString> value = Optional.ofNullable(newest.get(key));
    for (int i = 0; i < runs.size() && value.isEmpty(); i++) {
      value = runs.get(i).get(key);
    }
    return value.filter(found -> !found.equals(DELETED));
  }

  /**
   * The entries of a range. Meanwhile, entries may be changed up to the cursor's position, but not
   * after it.
   */
  public EntryCursor entries(KeyRange range) {
    return new LiveEntries(new RangeEntries(range));
  }

  /** The entries in memory from a key on, with deleted ones. */
  private final class NewestEntries implements EntryCursor {
    private final ByteString from;
    private Map.Entry<ByteString, ByteString> entry;

    NewestEntries(ByteString from) {
      this.from = from;
    }

    /** Looks the next one up, since an iterator would not allow changes. */
    @Override
    public boolean next() {
      entry = entry == null ? newest.ceilingEntry(from) : newest.higherEntry(entry.getKey());
      return entry != null;
    }

    @Override
    public ByteString key() {
      return entry.getKey();
    }

    @Override
    public ByteString value() {
      return entry.getValue();
    }
  }

  /** The entries of a range, with deleted ones. */
  private final class RangeEntries implements EntryCursor {
    private final KeyRange range;
    private ByteString from;
    private EntryCursor merged;
    private long changesSeen = -1;

    RangeEntries(KeyRange range) {
      this.range = range;
      this.from = range.start();
    }

    /** Opens the runs again if they have changed, behind the last key. */
    @Override
    public boolean next() throws IOException {
      if (changesSeen != changes) {
        List<EntryCursor> parts = new ArrayList<>();
        parts.add(new NewestEntries(from));
        runs.forEach(run -> parts.add(run.from(from)));
        merged = new MergedCursor(parts);
        changesSeen = changes;
      }
      if (!merged.next() || !range.contains(merged.key())) {
        return false;
      }
      from = merged.key().concat(ZERO);
      return true;
    }

    @Override
    public ByteString key() {
      return merged.key();
    }

    @Override
    public ByteString value() throws IOException {
      return merged.value();
    }
  }

  /** Leaves deleted entries out. */
  private record LiveEntries(EntryCursor all) implements EntryCursor {
    @Override
    public boolean next() throws IOException {
      boolean more = all.next();
      while (more && all.value().equals(DELETED)) {
        more = all.next();
      }
      return more;
    }

    @Override
    public ByteString key() {
      return all.key();
    }

    @Override
    public ByteString value() throws IOException {
      return all.value();
    }
  }

  /** Deletes the temporary files. */
  @Override
  public void close() throws IOException {
    for (SortedRun run : runs) {
      run.close();
    }
    runs.clear();
  }
}
