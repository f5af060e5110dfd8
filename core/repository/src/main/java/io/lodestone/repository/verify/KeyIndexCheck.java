package io.lodestone.repository.verify;

import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.VerifyReport.Problem;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.KeyHash;
import io.lodestone.repository.format.KeyIndexHeader;
import io.lodestone.repository.format.KeyIndexHeader.PartKeys;
import io.lodestone.repository.format.KeyIndexSlice;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the key indexes of an entry contain all keys of that entry. A lookup would not find a
 * key that is missing there. Holds one index in memory. Confined to one thread.
 */
final class KeyIndexCheck {
  private final EntryLog log;
  private final Iterator<PartReference> parts;
  private Optional<String> set = Optional.empty();
  private Iterator<String> names = Collections.emptyIterator();
  private Optional<OpenedObject<KeyIndexHeader>> index = Optional.empty();
  private Optional<PartKeys> part = Optional.empty();
  private long left;
  private boolean knows = true;
  private final List<Problem> problems = new ArrayList<>();

  KeyIndexCheck(EntryLog log, EntryHeader header) {
    this.log = log;
    this.parts = header.parts().iterator();
  }

  /** The problems that were found so far, each with its object. */
  List<Problem> problems() {
    return List.copyOf(problems);
  }

  /** Takes the next row of the entry's content. */
  void take(RevisionRecord row) throws IOException {
    while (knows && left == 0) {
      nextPart();
    }
    if (knows) {
      left--;
      check(row);
    }
  }

  private void check(RevisionRecord row) {
    OpenedObject<KeyIndexHeader> opened = index.orElseThrow();
    PartKeys keys = part.orElseThrow();
    KeyHash hash = KeyHash.of(row.key());
    boolean reported =
        OpenedObject.slice(opened, hash).mayContain(keys.number(), hash)
            && KeyIndexSlice.mayOverlap(keys, KeyRange.single(row.key()))
            && row.main() >= keys.firstRevision()
            && row.main() <= keys.lastRevision();
    if (!reported) {
      String what = "it omits a key that part " + keys.number() + " has at " + row.main();
      problems.add(new Problem(opened.name(), what));
      knows = false;
    }
  }

  /** Checks the remaining parts of the last set, once the content has ended. */
  void finish() throws IOException {
    while (parts.hasNext()) {
      nextPart();
    }
  }

  private void nextPart() throws IOException {
    if (!parts.hasNext()) {
      knows = false;
      return;
    }
    PartReference next = parts.next();
    if (!set.equals(Optional.of(next.set()))) {
      set = Optional.of(next.set());
      names = log.keyIndexes(next.set());
      index = Optional.empty();
    }
    if (index.isEmpty() || index.get().header().lastPart() < next.number()) {
      index = open(next.number());
    }
    part =
        index.stream()
            .flatMap(opened -> opened.header().parts().stream())
            .filter(keys -> keys.number() == next.number())
            .findFirst();
    knows &= part.isPresent();
    left = part.map(PartKeys::records).orElse(0L);
  }

  /** The key index of a part; empty if it is damaged or absent. */
  private Optional<OpenedObject<KeyIndexHeader>> open(int number) throws IOException {
    while (names.hasNext()) {
      String name = names.next();
      try {
        OpenedObject<KeyIndexHeader> opened = log.readKeyIndex(name);
        if (opened.header().lastPart() >= number) {
          return Optional.of(opened);
        }
      } catch (UnreachableStoreException | RefusedStoreException e) {
        throw e; // what could not be read is not damaged
      } catch (LodestoneException e) {
        problems.add(new Problem(name, e.getMessage()));
      }
    }
    return Optional.empty();
  }
}
