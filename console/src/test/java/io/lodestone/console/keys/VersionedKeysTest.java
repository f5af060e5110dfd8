package io.lodestone.console.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.tree.TreeEntry;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the levels with those of a plain map, on keys with the bytes that are escaped. */
final class VersionedKeysTest {
  private static final byte[] ALPHABET = {0, 1, '/', '/', 'a', 'b', (byte) 0xff};

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"1, 300, 1", "2, 300, 150", "3, 60000, 100"})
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
