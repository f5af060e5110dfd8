package io.lodestone.repository.tree;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the levels with those of a plain map, on keys with the bytes that are escaped. */
final class VersionedKeysTest {
  private static final byte[] ALPHABET = {0, 1, '/', '/', 'a', 'b', (byte) 0xff};

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"1, 300, 1", "2, 300, 150", "3, 60000, 100"})
  @Tag("slow")
  @Tag("ci")
  void everyLevelAtEveryRevisionIsWhatItWas(long seed, int revisions, long firstRevision)
      throws IOException {
    Random random = new Random(seed);
    List<RevisionRecord> rows = new ArrayList<>();
    try (VersionedKeys keys = new VersionedKeys(folder, firstRevision)) {
      for (int main = 2; main <= revisions; main++) {
        ByteString key = anyKey(random, 1 + random.nextInt(5));
        Revision revision = new Revision(main, 0);
        rows.add(
            random.nextInt(3) == 0
                ? RevisionRecord.delete(revision, key)
                : RevisionRecord.put(revision, KeyValue.newBuilder().setKey(key).build()));
        keys.add(Iterables.getLast(rows));
        if (main == revisions / 2) {
          zone(keys);
        }
      }
      for (int i = 0; i < 100; i++) {
        long revision = i == 0 ? firstRevision : random.nextLong(firstRevision, revisions + 1);
        ByteString prefix = anyKey(random, random.nextInt(3));
        ByteString from =
            random.nextBoolean() ? ByteString.EMPTY : prefix.concat(anyKey(random, 1));
        assertThat(keys.level(revision, prefix, from, 20))
            .isEqualTo(level(rows, revision, prefix, from));
      }
    }
  }

  @Test
  void keysAreFoundBehindManyThatAreGoneOrYetToCome() throws IOException {
    List<RevisionRecord> rows = new ArrayList<>();
    try (VersionedKeys keys = new VersionedKeys(folder, 1)) {
      // A queue: each key is deleted ten revisions after it was put.
      for (int main = 2; main < 5000; main++) {
        rows.add(
            RevisionRecord.put(
                new Revision(main, 0), KeyValue.newBuilder().setKey(item(main)).build()));
        rows.add(RevisionRecord.delete(new Revision(main, 1), item(main - 10)));
      }
      for (RevisionRecord row : rows) {
        keys.add(row);
        if (row.main() == 4000) {
          zone(keys);
        }
      }
      for (long revision = 1; revision < 5000; revision += 67) {
        assertThat(keys.level(revision, ByteString.EMPTY, ByteString.EMPTY, 20))
            .isEqualTo(level(rows, revision, ByteString.EMPTY, ByteString.EMPTY));
      }
    }
  }

  private static ByteString item(int number) {
    return ByteString.copyFromUtf8("item-" + (100_000 + number));
  }

  private static void zone(VersionedKeys keys) throws IOException {
    Optional<VersionedKeys.Zoning> zoning = keys.zoningIfDue();
    for (boolean more = zoning.isPresent(); more; ) {
      more = zoning.get().step();
    }
  }

  private static List<TreeEntry> level(
      List<RevisionRecord> rows, long revision, ByteString prefix, ByteString from) {
    NavigableMap<ByteString, RevisionRecord> state =
        new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    rows.stream()
        .filter(row -> row.main() <= revision && row.key().startsWith(prefix))
        .forEach(row -> state.put(row.key(), row));
    return state.tailMap(from).values().stream()
        .filter(row -> !row.tombstone())
        .map(row -> TreeEntry.of(prefix, row.key(), row.main()))
        .distinct()
        .limit(20)
        .toList();
  }

  private static ByteString anyKey(Random random, int length) {
    byte[] key = new byte[length];
    for (int i = 0; i < length; i++) {
      key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
    }
    return ByteString.copyFrom(key);
  }
}
