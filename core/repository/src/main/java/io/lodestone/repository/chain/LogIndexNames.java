package io.lodestone.repository.chain;

import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the indexes of a run of entries, by one listing when it is first asked. Confined to one
 * thread.
 */
@NullMarked
public final class LogIndexNames {
  /** An index covers entries within so many consecutive numbers. */
  public static final int MOST_ENTRIES = 64;

  /** Fewer entries are read sooner than their indexes are found. */
  private static final int FEWEST_ENTRIES = 16;

  private static final int WINDOW = 8 * MOST_ENTRIES;

  private final EntryLog log;
  private final long firstSeq;
  private final long lastSeq;
  private Optional<NavigableMap<Long, String>> byLastSeq = Optional.empty();

  public LogIndexNames(EntryLog log, long firstSeq, long lastSeq) {
    this.log = log;
    this.firstSeq = firstSeq;
    this.lastSeq = lastSeq;
  }

  /** The only index that may cover an entry; empty if there is none, or the entry was merged. */
  public Optional<String> of(long seq) throws IOException {
    if (lastSeq - firstSeq < FEWEST_ENTRIES || log.spanOver(seq).isPresent()) {
      return Optional.empty();
    }
    if (byLastSeq.isEmpty()) {
      byLastSeq = Optional.of(list());
    }
    return Optional.ofNullable(byLastSeq.get().ceilingEntry(seq))
        .filter(index -> index.getKey() - seq < MOST_ENTRIES)
        .map(Map.Entry::getValue);
  }

  /** The indexes in a fixed window of a few hundred entries that has the one of {@code seq}. */
  List<String> around(long seq) {
    NavigableMap<Long, String> known = byLastSeq.orElseThrow();
    long from = known.tailMap(seq).firstKey() / WINDOW * WINDOW;
    return List.copyOf(known.subMap(from, from + WINDOW).values());
  }

  /** Begins after the spans, whose parts are in the same directory. */
  private NavigableMap<Long, String> list() throws IOException {
    long merged = firstSeq;
    for (var span = log.spanOver(merged + 1); span.isPresent(); span = log.spanOver(merged + 1)) {
      merged = span.get().lastSeq();
    }
    LineageObjectNames names = log.names();
    NavigableMap<Long, String> found = new TreeMap<>();
    Iterator<StoredObject> listed =
        log.store().list(names.parts(), LineageObjectNames.upperBound(names.parts(), merged));
    while (listed.hasNext()) {
      String name = listed.next().name();
      long seq = names.numberOf(names.parts(), name).orElse(Long.MAX_VALUE);
      if (seq - lastSeq >= MOST_ENTRIES) {
        break;
      }
      if (LineageObjectNames.isLogIndex(name)) {
        found.put(seq, name);
      }
    }
    return found;
  }
}
