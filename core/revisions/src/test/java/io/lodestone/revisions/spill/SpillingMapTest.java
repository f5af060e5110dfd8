package io.lodestone.revisions.spill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A map that goes to disk must hold what a TreeMap would. */
final class SpillingMapTest {
  @TempDir Path folder;

  /** With the smallest limit, every change makes a run, and so they are merged over two levels. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1_000, 20_000, Long.MAX_VALUE})
  void randomChangesLeadToWhatATreeMapHas(long mostBytes) throws Exception {
    Random random = new Random(6);
    NavigableMap<ByteString, ByteString> expected = new TreeMap<>(SpillingMap.ORDER);
    try (SpillingMap map = new SpillingMap(folder, mostBytes)) {
      for (int i = 0; i < 2_500; i++) {
        ByteString key = key(random);
        int dice = random.nextInt(40);
        if (dice < 25) {
          ByteString value = ByteString.copyFromUtf8("v" + i);
          map.put(key, value);
          expected.put(key, value);
        } else if (dice < 36) {
          map.remove(key);
          expected.remove(key);
        } else if (dice < 38) {
          assertThat(map.get(key)).as("get %s", key).isEqualTo(found(expected, key));
        } else {
          KeyRange range = new KeyRange(key, key(random));
          boolean deleting = dice == 38;
          assertThat(read(map, range, deleting))
              .containsExactlyElementsOf(take(expected, range, deleting));
        }
      }
      assertThat(read(map, KeyRange.all(), false)).containsExactlyElementsOf(expected.entrySet());
    }
    assertThat(folder).isEmptyDirectory();
  }

  /** More entries than a run remembers positions of, so that it forgets every second one. */
  @Test
  void everyKeyOfALargeRunIsFound() throws Exception {
    ByteString value = ByteString.copyFrom(new byte[5_000]);
    try (SpillingMap map = new SpillingMap(folder, 8 << 20)) {
      for (int i = 0; i < 20_000; i++) {
        map.put(numbered(2 * i), value);
      }
      for (int i = 0; i < 40_000; i += 7) {
        assertThat(map.get(numbered(i)).isPresent()).as("%d", i).isEqualTo(i % 2 == 0);
      }
    }
  }

  @Test
  void noFileIsMadeForWhatFitsInMemory() throws Exception {
    Path missing = folder.resolve("missing");
    try (SpillingMap map = new SpillingMap(missing, 1 << 20)) {
      for (int i = 0; i < 3_000; i++) {
        map.put(numbered(i), numbered(i));
      }
      assertThat(missing).doesNotExist();
      for (int i = 3_000; i < 10_000; i++) {
        map.put(numbered(i), numbered(i));
      }
      assertThat(missing).isDirectory();
    }
  }

  private static List<Map.Entry<ByteString, ByteString>> read(
      SpillingMap map, KeyRange range, boolean deleting) throws Exception {
    List<Map.Entry<ByteString, ByteString>> read = new ArrayList<>();
    EntryCursor entries = map.entries(range);
    while (entries.next()) {
      read.add(Map.entry(entries.key(), entries.value()));
      if (deleting) {
        map.remove(entries.key());
      }
    }
    return read;
  }

  private static List<Map.Entry<ByteString, ByteString>> take(
      NavigableMap<ByteString, ByteString> map, KeyRange range, boolean deleting) {
    List<Map.Entry<ByteString, ByteString>> taken =
        map.entrySet().stream()
            .filter(entry -> range.contains(entry.getKey()))
            .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
            .toList();
    if (deleting) {
      taken.forEach(entry -> map.remove(entry.getKey()));
    }
    return taken;
  }

  private static Optional<ByteString> found(Map<ByteString, ByteString> map, ByteString key) {
    return Optional.ofNullable(map.get(key));
  }

  private static ByteString numbered(int i) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "/registry/%07d", i));
  }

  /** One to three bytes, some of them above 127. */
  private static ByteString key(Random random) {
    byte[] bytes = new byte[1 + random.nextInt(3)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (1 + 36 * random.nextInt(7));
    }
    return ByteString.copyFrom(bytes);
  }
}
