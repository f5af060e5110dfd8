package io.lodestone.repository.chain;

import io.lodestone.repository.format.IndexedBlock;
import io.lodestone.repository.format.KeySearch;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.SortedIndex;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tells which unmerged entries a search can skip. An entry without a usable index is read: indexes
 * only save reading. So are the first and the last entry of the search, which tie the hashes in the
 * indexes to the log. Holds the answers of a few indexes. Confined to one thread.
 */
@NullMarked
public final class LogIndexes {
  private static final int KEPT_INDEXES = 32;

  private final EntryLog log;
  private final long firstSeq;
  private final long lastSeq;
  private final Supplier<KeySearch> search;
  private final LogIndexNames names;
  private final boolean isSelective;
  private final Map<String, Map<Long, SkippedEntry>> answers = new LinkedHashMap<>();

  /**
   * What a reader has to know of a SEGMENT that it skips.
   *
   * @param marks some of its Completes, with the first and the last
   */
  public record SkippedEntry(Sha256 previous, ChainLink link, List<Complete> marks) {}

  /**
   * @param search what is still needed; it may need less as the search goes on, but never more
   */
  public LogIndexes(EntryLog log, long firstSeq, long lastSeq, Supplier<KeySearch> search) {
    this.log = log;
    this.firstSeq = firstSeq;
    this.lastSeq = lastSeq;
    this.search = search;
    this.names = new LogIndexNames(log, firstSeq, lastSeq);
    this.isSelective = search.get().isSelective();
  }

  /** Returns empty if the entry has to be read. */
  public Optional<SkippedEntry> skipped(long seq) throws IOException {
    Optional<String> index =
        isSelective && seq > firstSeq && seq < lastSeq ? names.of(seq) : Optional.empty();
    if (index.isEmpty()) {
      return Optional.empty();
    }
    if (!answers.containsKey(index.get())) {
      ask(names.around(seq));
    }
    return Optional.ofNullable(answers.getOrDefault(index.get(), Map.of()).get(seq));
  }

  private void ask(List<String> indexes) throws IOException {
    for (Iterator<String> old = answers.keySet().iterator(); answers.size() > KEPT_INDEXES; ) {
      old.next();
      old.remove();
    }
    KeySearch now = search.get();
    Iterator<Optional<Map<Long, SkippedEntry>>> found =
        ReadAhead.all(log, indexes, name -> KeyIndexes.ifUsable(name, () -> read(name, now)))
            .iterator();
    indexes.forEach(name -> answers.put(name, found.next().orElse(Map.of())));
  }

  private Optional<Map<Long, SkippedEntry>> read(String name, KeySearch now) throws IOException {
    Optional<SortedIndex> index = log.sortedIndex(name);
    if (index.isEmpty()) {
      return Optional.empty();
    }
    BitSet needed = index.get().find(now);
    Map<Long, SkippedEntry> skipped = new HashMap<>();
    List<IndexedBlock> blocks = index.get().blocks();
    for (int i = needed.nextClearBit(0); i < blocks.size(); i = needed.nextClearBit(i + 1)) {
      IndexedBlock block = blocks.get(i);
      long seq = block.place().number();
      List<Sha256> links = block.place().links();
      if (links.size() == 2 && !block.marks().isEmpty()) {
        skipped.put(
            seq, new SkippedEntry(links.get(0), new ChainLink(seq, links.get(1)), block.marks()));
      }
    }
    return Optional.of(skipped);
  }
}
