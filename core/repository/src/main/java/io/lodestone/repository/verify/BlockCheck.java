package io.lodestone.repository.verify;

import io.lodestone.api.KeyRange;
import io.lodestone.repository.format.IndexedBlock;
import io.lodestone.repository.format.KeyHash;
import io.lodestone.repository.format.KeyIndexHeader;
import io.lodestone.repository.format.KeyIndexHeader.PartKeys;
import io.lodestone.repository.format.KeyIndexSlice;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SortedIndex;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Compares the records of a part, a frame or an entry with what an index says about them. Used
 * once.
 *
 * @param index the name of the index
 * @param number of the part, or the seq of the entry
 * @param fits takes each of the {@code records} in turn
 */
@NullMarked
record BlockCheck(String index, long number, long records, Predicate<RevisionRecord> fits) {

  /** Reads a whole index, and returns the checks of its blocks in order. */
  static List<BlockCheck> ofSorted(String name, SortedIndex index) throws IOException {
    long[] sums = new long[index.blocks().size()];
    index.visit(
        Optional.empty(),
        (key, blocks) -> {
          long hash = KeyHash.of(key).bits();
          for (int i = blocks.nextSetBit(0); i >= 0; i = blocks.nextSetBit(i + 1)) {
            sums[i] += hash;
          }
        });
    List<BlockCheck> checks = new ArrayList<>();
    for (IndexedBlock block : index.blocks()) {
      checks.add(
          new BlockCheck(
              name,
              block.place().number(),
              block.records(),
              new SameKeys(block, sums[checks.size()])));
    }
    return checks;
  }

  /** A lookup relies on the keys that a block has, and on those that it lacks. */
  private static final class SameKeys implements Predicate<RevisionRecord> {
    private final IndexedBlock block;
    private Set<Long> hashes = new HashSet<>();
    private long missingSum;
    private long seen;

    SameKeys(IndexedBlock block, long sumOfHashes) {
      this.block = block;
      this.missingSum = sumOfHashes;
    }

    @Override
    public boolean test(RevisionRecord row) {
      long hash = KeyHash.of(SortedIndex.cut(row.key())).bits();
      missingSum -= hashes.add(hash) ? hash : 0;
      boolean isLast = ++seen == block.records();
      if (isLast) {
        hashes = new HashSet<>();
      }
      return row.main() >= block.firstRevision()
          && row.main() <= block.lastRevision()
          && (!isLast || missingSum == 0);
    }
  }

  static List<BlockCheck> ofFilters(OpenedObject<KeyIndexHeader> index) {
    return index.header().parts().stream()
        .map(
            part ->
                new BlockCheck(
                    index.name(), part.number(), part.records(), row -> has(index, part, row)))
        .toList();
  }

  private static boolean has(
      OpenedObject<KeyIndexHeader> index, PartKeys part, RevisionRecord row) {
    KeyHash hash = KeyHash.of(row.key());
    return OpenedObject.slice(index, hash).mayContain(part.number(), hash)
        && KeyIndexSlice.mayOverlap(part, KeyRange.single(row.key()))
        && row.main() >= part.firstRevision()
        && row.main() <= part.lastRevision();
  }
}
