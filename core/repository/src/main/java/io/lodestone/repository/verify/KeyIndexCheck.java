package io.lodestone.repository.verify;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.LogIndexNames;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the key indexes of a log name the keys of its entries. A lookup would not find a key
 * that is missing there. Holds one index in memory. Confined to one thread.
 */
final class KeyIndexCheck {
  private final EntryLog log;
  private final LogIndexNames logIndexes;
  private final List<Damage> problems = new ArrayList<>();

  private Iterator<PartReference> parts = Collections.emptyIterator();
  private String set = "";
  private Iterator<String> names = Collections.emptyIterator();

  private String opened = "";
  private List<BlockCheck> ofOpened = List.of();

  /** The blocks of the current part or entry that have not begun. */
  private final Deque<BlockCheck> waiting = new ArrayDeque<>();

  private Optional<BlockCheck> block = Optional.empty();
  private long left;
  private boolean knows;

  KeyIndexCheck(EntryLog log, long firstSeq, long lastSeq) {
    this.log = log;
    this.logIndexes = new LogIndexNames(log, firstSeq, lastSeq);
  }

  /** Begins with the content of an entry. */
  void begin(EntryHeader entry) throws IOException {
    parts = entry.parts().iterator();
    waiting.clear();
    left = 0;
    knows = true;
    if (entry.parts().isEmpty() && entry.kind() == EntryHeader.Kind.SEGMENT) {
      expect(logIndexes.of(entry.seq()), entry.seq());
    }
  }

  /** Takes the next row of the entry's content. */
  void take(RevisionRecord row) throws IOException {
    while (knows && left == 0) {
      if (waiting.isEmpty()) {
        nextPart();
      } else {
        block = Optional.of(waiting.remove());
        left = block.get().records();
      }
    }
    left--;
    if (knows && !block.orElseThrow().fits().test(row)) {
      String what = "it does not name the keys that were written up to revision " + row.main();
      problems.add(new Damage(block.get().index(), what));
      knows = false;
    }
  }

  /** Opens the indexes of the entry's remaining parts, and returns the new problems. */
  List<Damage> finish() throws IOException {
    while (parts.hasNext()) {
      nextPart();
    }
    List<Damage> found = List.copyOf(problems);
    problems.clear();
    return found;
  }

  private void nextPart() throws IOException {
    if (!parts.hasNext()) {
      knows = false;
      return;
    }
    PartReference part = parts.next();
    Optional<String> index = Optional.of(opened);
    if (!set.equals(part.set())) {
      set = part.set();
      names = log.keyIndexes(set);
      index = Optional.empty();
    }
    index = index.filter(name -> name.startsWith(log.names().keyIndexes(set)));
    while (names.hasNext()
        && index.filter(name -> LineageObjectNames.lastPart(name) >= part.number()).isEmpty()) {
      index = Optional.of(names.next());
    }
    expect(index, part.number());
  }

  private void expect(Optional<String> index, long number) throws IOException {
    if (index.isPresent() && !index.get().equals(opened)) {
      opened = index.get();
      ofOpened = open(opened);
    }
    List<BlockCheck> blocks =
        ofOpened.stream().filter(check -> index.isPresent() && check.number() == number).toList();
    waiting.addAll(blocks);
    knows &= !blocks.isEmpty();
  }

  /** Returns nothing if the index is damaged, or was deleted by a merge. */
  private List<BlockCheck> open(String name) throws IOException {
    try {
      return LineageObjectNames.isSortedIndex(name)
          ? BlockCheck.ofSorted(name, log.readSortedIndex(name))
          : BlockCheck.ofFilters(log.readFilters(name));
    } catch (UnreachableStoreException | RefusedStoreException e) {
      throw e; // what could not be read is not damaged
    } catch (MissingObjectException e) {
      return List.of();
    } catch (LodestoneException e) {
      problems.add(new Damage(name, e.getMessage()));
      return List.of();
    }
  }
}
