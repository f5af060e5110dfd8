package io.lodestone.repository.chain;

import io.lodestone.api.KeyRange;
import io.lodestone.repository.format.KeyHash;
import io.lodestone.repository.format.KeyIndexHeader;
import io.lodestone.repository.format.KeyIndexHeader.PartKeys;
import io.lodestone.repository.format.KeyIndexSlice;
import io.lodestone.repository.format.KeyRanges;
import io.lodestone.repository.format.KeySearch;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.OpenedObject.KeyIndexHead;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/**
 * Reads one index of Bloom filters, which tells which parts of an entry's content may contain a
 * key. An index is divided into slices by the hash of the key. Only the slice for the requested key
 * is read, and the last one is kept. An encrypted index is read as a whole. Confined to one thread.
 */
final class KeyIndexReader {
  private final ObjectStore store;
  private final String name;
  private final KeyIndexHead head;
  private final Optional<OpenedObject<KeyIndexHeader>> whole;
  private int kept = -1;
  private Optional<KeyIndexSlice> slice = Optional.empty();

  /**
   * @param whole the complete index, if its filters are encrypted and can only be read together
   */
  KeyIndexReader(
      ObjectStore store,
      String name,
      KeyIndexHead head,
      Optional<OpenedObject<KeyIndexHeader>> whole) {
    this.store = store;
    this.name = name;
    this.head = head;
    this.whole = whole;
  }

  /** Whether a search may need a record of a part; false if it certainly needs none. */
  boolean mayMatter(int number, KeySearch search) throws IOException {
    Optional<PartKeys> known =
        head.header().parts().stream().filter(keys -> keys.number() == number).findFirst();
    if (known.isEmpty()) {
      return true;
    }
    PartKeys part = known.get();
    if (part.records() == 0 || !search.overlaps(part.firstRevision(), part.lastRevision())) {
      return false;
    }
    List<KeyRange> ranges = search.keys().map(KeyRanges::ranges).orElse(List.of());
    // Each key of a plain index would cost a request for each part.
    boolean usesFilters = whole.isPresent() || ranges.size() == 1;
    for (KeyRange range : ranges) {
      if (KeyIndexSlice.mayOverlap(part, range)
          && (!range.isSingle() || !usesFilters || mayContain(number, KeyHash.of(range.start())))) {
        return true;
      }
    }
    return search.keys().isEmpty();
  }

  private boolean mayContain(int part, KeyHash key) throws IOException {
    return slice(key).mayContain(part, key);
  }

  /** The slice that covers a key; costs one ranged request. */
  private KeyIndexSlice slice(KeyHash key) throws IOException {
    if (whole.isPresent()) {
      return OpenedObject.slice(whole.get(), key);
    }
    if (kept != key.slice() || slice.isEmpty()) {
      int length = head.header().sliceBytes();
      long offset = head.filtersOffset() + (long) key.slice() * length;
      try (InputStream in = store.read(name, offset, length)) {
        slice = Optional.of(KeyIndexSlice.open(name, head.header(), in.readAllBytes(), 0));
        kept = key.slice();
      }
    }
    return slice.get();
  }
}
