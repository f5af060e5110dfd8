package io.lodestone.mvcc;

import static io.lodestone.mvcc.Requests.compact;
import static io.lodestone.mvcc.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * How many keys a range has, where it has thousands, some with more revisions than are stepped
 * over, and some that differ in a zero byte only.
 */
@Tag("slow")
@Tag("ci")
@Tag("jdk")
final class CountsTest {
  private static final int KEYS = 6000;
  private static final int CHANGES = 12_000;
  private static final int BATCH = 500;

  @TempDir Path directory;
  private final Random random = new Random(11);
  private final NavigableSet<ByteString> living =
      new TreeSet<>(ByteString.unsignedLexicographicalComparator());

  private static ByteString key(int number) {
    return number % 7 == 0
        ? key(number + 1).concat(ByteString.copyFrom(new byte[] {0}))
        : ByteString.copyFromUtf8(String.format(Locale.ROOT, "key/%05d", number));
  }

  /** Every tenth change is of one of a few keys. */
  private InternalRaftRequest change() {
    ByteString key = key(random.nextInt(random.nextInt(10) == 0 ? 20 : KEYS));
    if (random.nextInt(4) == 0) {
      living.remove(key);
      return request(DeleteRangeRequest.newBuilder().setKey(key));
    }
    living.add(key);
    byte[] value = new byte[1024];
    random.nextBytes(value);
    return request(PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(value)));
  }

  @Test
  void everyRangeHasAsManyKeysAsLiveInItAtItsRevision() throws Exception {
    Map<Long, NavigableSet<ByteString>> states = new TreeMap<>();
    try (TestEngine engine = new TestEngine(directory)) {
      for (int i = 0; i < CHANGES; i += BATCH) {
        List<InternalRaftRequest> batch = new ArrayList<>();
        for (int j = 0; j < BATCH; j++) {
          batch.add(change());
        }
        engine.applyAll(batch);
        states.put(engine.revision(), new TreeSet<>(living));
        compare(engine, 0, living);
      }
      states.forEach((revision, keys) -> compare(engine, revision, keys));
      long half = List.copyOf(states.keySet()).get(states.size() / 2);
      engine.apply(compact(half));
      engine.engine().whenCompacted(half).get();
      states.keySet().removeIf(revision -> revision < half);
      states.forEach((revision, keys) -> compare(engine, revision, keys));
      compare(engine, 0, living);
    }
  }

  private void compare(TestEngine engine, long revision, NavigableSet<ByteString> keys) {
    for (int i = 0; i < 5; i++) {
      ByteString from = key(random.nextInt(i == 0 ? 1 : KEYS / 3));
      ByteString to = key(KEYS - random.nextInt(i == 1 ? 1 : KEYS / 3));
      int limit = random.nextInt(3) * 100;
      RangeRequest.Builder range =
          RangeRequest.newBuilder().setKey(from).setRangeEnd(to).setRevision(revision);
      NavigableSet<ByteString> expected = keys.subSet(from, true, to, false);
      assertThat(engine.range(range.setCountOnly(true)).getCount()).isEqualTo(expected.size());
      RangeResponse page =
          engine.range(range.setCountOnly(false).setKeysOnly(true).setLimit(limit));
      assertThat(page.getCount()).isEqualTo(expected.size());
      assertThat(page.getKvsList().stream().map(kv -> kv.getKey()))
          .containsExactlyElementsOf(
              expected.stream().limit(limit == 0 ? Long.MAX_VALUE : limit).toList());
    }
  }
}
