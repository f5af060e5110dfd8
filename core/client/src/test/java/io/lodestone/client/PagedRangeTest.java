package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pages of a real member. */
@Tag("slow")
final class PagedRangeTest {
  private static final int KEYS_PER_TXN = 128;

  @TempDir Path folder;
  private final TreeSet<ByteString> written =
      new TreeSet<>(ByteString.unsignedLexicographicalComparator());
  private final List<RequestOp> puts = new ArrayList<>();
  private long counted;
  private int requests;
  private int largestPage;
  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.start(EtcdRelease.of("3.5"), folder, 1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void put(ByteString key, int valueBytes) {
    if (!written.add(key)) {
      return;
    }
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key)
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .build();
    puts.add(RequestOp.newBuilder().setRequestPut(put).build());
    if (puts.size() == KEYS_PER_TXN || valueBytes > 1000) {
      flush();
    }
  }

  private void flush() {
    TxnRequest all = TxnRequest.newBuilder().addAllSuccess(puts).build();
    assertThat(cluster.connection.write(KVGrpc.getTxnMethod(), all).getSucceeded()).isTrue();
    puts.clear();
  }

  private List<ByteString> read(KeyRange range) {
    PagedRange pages = new PagedRange(cluster.connection, range);
    List<ByteString> keys = new ArrayList<>();
    while (pages.hasNext()) {
      RangeResponse page = pages.next(0);
      largestPage = Math.max(largestPage, page.getKvsCount());
      counted += page.getCount();
      requests++;
      page.getKvsList().stream().map(KeyValue::getKey).forEach(keys::add);
    }
    return keys;
  }

  @Test
  void everyKeyComesOnceAndFewAreCountedOften() {
    Random random = new Random(1);
    for (int i = 0; i < 25_000; i++) {
      put(utf8(String.format(Locale.ROOT, "/registry/pods/ns-%03d/pod-%d", i % 97, i)), 1);
      put(utf8("/registry/events/" + Integer.toHexString(random.nextInt())), 1);
    }
    for (int i = 0; i < 2_000; i++) {
      byte[] key = new byte[1 + random.nextInt(5)];
      random.nextBytes(key);
      key[0] = (byte) (random.nextBoolean() ? 0xff : key[0]);
      put(ByteString.copyFrom(key), 1);
    }
    flush();
    assertThat(read(KeyRange.all())).containsExactlyElementsOf(written);
    // Each page of 500 up to the end of the range would come to 50 times the keys.
    assertThat(counted).isLessThan(10L * written.size());
    KeyRange pods = KeyRange.prefix(utf8("/registry/pods/"));
    assertThat(read(pods))
        .containsExactlyElementsOf(written.stream().filter(pods::contains).toList());
    assertThat(read(KeyRange.prefix(utf8("/none/")))).isEmpty();
  }

  @Test
  void readsSparseNumbersInFewRequests() {
    for (int i = 0; i < 60_000; i++) {
      put(utf8(String.format(Locale.ROOT, "/pods/ns-%03d/object-%08d", i % 100, 5 * i)), 1);
    }
    flush();

    assertThat(read(KeyRange.all())).containsExactlyElementsOf(written);
    assertThat(requests).isLessThan(3 * written.size() / largestPage);
    assertThat(counted).isLessThan(10L * written.size());
  }

  @Test
  void manyLargeValuesBehindSmallOnesComeInShorterPages() {
    for (int i = 0; i < 600; i++) {
      put(utf8("a" + i), 1);
    }
    flush();
    for (int i = 0; i < 40; i++) {
      put(utf8("b" + i), 1_000_000);
    }
    assertThat(read(KeyRange.all())).containsExactlyElementsOf(written);
  }

  @Test
  void readsSeveralLargeValuesAtATime() {
    for (int i = 10; i < 34; i++) {
      put(utf8("b" + i), 1_400_000);
    }

    assertThat(read(KeyRange.all())).containsExactlyElementsOf(written);
    assertThat(largestPage).isEqualTo(4);
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
