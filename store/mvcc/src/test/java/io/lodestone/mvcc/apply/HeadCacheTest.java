package io.lodestone.mvcc.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.mvcc.keyspace.CurrentKeyValue;
import io.lodestone.mvcc.rocks.RocksSettings;
import io.lodestone.mvcc.rocks.RocksStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeadCacheTest {
  @TempDir Path folder;
  @AutoClose private RocksStore store;

  @BeforeEach
  void open() throws IOException {
    store = RocksStore.open(folder, RocksSettings.serving(8 << 20));
  }

  private static CurrentKeyValue version(String key, long revision) {
    return CurrentKeyValue.of(
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setModRevision(revision)
            .setCreateRevision(revision / 2)
            .setVersion(revision / 3)
            .setLease(-revision)
            .build(),
        revision % 5);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void returnsTheNewestVersionOrNothingAndStaysWithinItsMemory(long seed) {
    Random random = new Random(seed);
    HeadCache cache = new HeadCache(store.latest(), 16 << 10);
    Map<ByteString, CurrentKeyValue> newest = new HashMap<>();
    int hits = 0;
    for (long revision = 2; revision < 20_000; revision++) {
      int number = random.nextInt(400);
      CurrentKeyValue next = version(number + "x".repeat(number % 7 * number % 600), revision);
      Optional<CurrentKeyValue> cached = cache.get(next.key());
      if (cached.isPresent()) {
        hits++;
        assertThat(newest).containsKey(next.key());
        assertThat(cached.get().metadata()).isEqualTo(newest.get(next.key()).metadata());
        assertThat(cached.get().sub()).isEqualTo(newest.get(next.key()).sub());
      }
      if (random.nextInt(10) == 0) {
        cache.remove(next.key());
        newest.remove(next.key());
      } else {
        cache.put(next);
        newest.put(next.key(), next);
      }
      assertThat(cache.sizeBytes()).isLessThanOrEqualTo(16 << 10);
    }
    assertThat(hits).isGreaterThan(1000);
  }

  @Test
  void keysWithTheSameHashCodeStayApart() {
    CurrentKeyValue first = version("Aa", 7);
    CurrentKeyValue second = version("BB", 8);
    assertThat(first.key()).hasSameHashCodeAs(second.key());
    HeadCache cache = new HeadCache(store.latest(), 16 << 10);

    cache.put(first);
    assertThat(cache.get(second.key())).isEmpty();
    cache.put(second);

    assertThat(cache.get(first.key()).orElseThrow().metadata()).isEqualTo(first.metadata());
    assertThat(cache.get(second.key()).orElseThrow().metadata()).isEqualTo(second.metadata());
  }

  @Test
  void aKeyThatIsWrittenOftenOutlastsThoseWrittenOnce() {
    HeadCache cache = new HeadCache(store.latest(), 16 << 10);
    for (long revision = 2; revision < 10_000; revision += 2) {
      cache.put(version("often", revision));
      cache.put(version("once" + revision, revision + 1));
      assertThat(cache.get(ByteString.copyFromUtf8("often"))).isPresent();
    }
    assertThat(cache.get(ByteString.copyFromUtf8("once2"))).isEmpty();
  }

  @Test
  void holdsNearlyAllOfAHundredThousandNumberedKeys() {
    HeadCache cache = new HeadCache(store.latest(), 16 << 20);
    List<CurrentKeyValue> all =
        IntStream.range(0, 100_000).mapToObj(n -> version("/registry/pods/" + n, n + 2L)).toList();

    all.forEach(cache::put);

    assertThat(all.stream().filter(head -> cache.get(head.key()).isPresent()).count())
        .isGreaterThan(90_000);
  }
}
