package io.lodestone.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.KeyspaceUsage.Share;
import io.lodestone.inspect.WriteSample.Count;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Scans and watches of one member of stock etcd. Tests write only outside of {@code /tree/}. */
@Timeout(60)
final class LiveKeyspaceTest {
  private static final Duration AMPLE = Duration.ofMinutes(1);
  private static final KeyRange TREE = KeyRange.prefix(text("/tree/"));

  /** The length of each value below {@code /tree/}, where keys and nested prefixes alternate. */
  private static final Map<String, Integer> VALUE_BYTES = randomTree();

  @TempDir static Path folder;
  private static EtcdCluster cluster;
  private static EtcdConnection connection;

  private static Map<String, Integer> randomTree() {
    Random random = new Random(1);
    Map<String, Integer> tree = new TreeMap<>();
    while (tree.size() < 8_000) {
      StringBuilder key = new StringBuilder("/tree/");
      random.ints(1 + random.nextInt(10), 0, 6).forEach(i -> key.append("//-abc".charAt(i)));
      tree.put(key.toString(), random.nextInt(300));
    }
    return tree;
  }

  @BeforeAll
  static void start() throws Exception {
    cluster = EtcdCluster.of(EtcdRelease.of("3.5"), folder).flags("--max-txn-ops=10000").start();
    connection = EtcdConnection.open(ClientOptions.of(cluster.endpoints().get(0)));
    TxnRequest.Builder puts = TxnRequest.newBuilder();
    for (Map.Entry<String, Integer> key : VALUE_BYTES.entrySet()) {
      puts.addSuccess(RequestOp.newBuilder().setRequestPut(put(key.getKey(), key.getValue())));
      if (puts.getSuccessCount() == 1_000) {
        connection.write(KVGrpc.getTxnMethod(), puts.build());
        puts.clear();
      }
    }
  }

  @AfterAll
  static void stop() {
    connection.close();
    cluster.close();
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest put(String key, int valueBytes) {
    return PutRequest.newBuilder().setKey(text(key)).setValue(text("v".repeat(valueBytes))).build();
  }

  private static void write(String key) {
    connection.write(KVGrpc.getPutMethod(), put(key, 1));
  }

  /** Repeats {@code writes} until {@code reading} has ended. */
  private static <T> T during(Callable<T> reading, Runnable writes) throws Exception {
    FutureTask<T> result = new FutureTask<>(reading);
    new Thread(result, "reading").start();
    while (!result.isDone()) {
      writes.run();
    }
    return result.get();
  }

  private static List<Share> top(Map<String, Share> shares) {
    return shares.values().stream()
        .sorted(Comparator.comparingLong(Share::bytes).reversed())
        .limit(20)
        .toList();
  }

  @Test
  void theCountsOfNestedPrefixesAreExact() throws Exception {
    Map<String, Share> prefixes = new TreeMap<>();
    Map<String, Share> keys = new TreeMap<>();
    VALUE_BYTES.forEach(
        (key, valueBytes) -> {
          long bytes = (long) key.length() + valueBytes;
          String prefix = key.substring(0, key.lastIndexOf('/') + 1);
          keys.put(key, new Share(text(key), 1, bytes));
          prefixes.merge(
              prefix,
              new Share(text(prefix), 1, bytes),
              (sum, one) -> new Share(sum.name(), sum.keys() + 1, sum.bytes() + one.bytes()));
        });
    long bytes = keys.values().stream().mapToLong(Share::bytes).sum();

    assertThat(KeyspaceScan.run(connection, TREE, AMPLE))
        .isEqualTo(
            new KeyspaceUsage(connection.revision(), 8_000, bytes, true, top(prefixes), top(keys)));
  }

  @Test
  void aScanSeesOneRevisionWhileClientsWrite() throws Exception {
    KeyRange fromTree = new KeyRange(TREE.start(), text("/u0"));
    long before = connection.revision();

    KeyspaceUsage usage =
        during(
            () -> KeyspaceScan.run(connection, fromTree, AMPLE),
            () -> write("/u/" + connection.revision()));

    assertThat(usage.keys()).isEqualTo(8_000 + usage.revision() - before);
  }

  @Test
  void aScanThatRunsOutOfTimeSaysSo() throws Exception {
    Duration none = Duration.ofNanos(1);

    KeyspaceUsage usage = KeyspaceScan.run(connection, TREE, none);

    assertThat(usage.complete()).isFalse();
    assertThat(usage.keys()).isBetween(1L, 7_999L);
    InspectionFinding total = new LiveKeyspaceInspection(connection, TREE, none).inspect().get(0);
    assertThat(total.verdict()).isEqualTo(Verdict.WARNING);
    assertThat(total.seen()).contains("did not finish");
  }

  @Test
  void aScanWhoseRevisionIsCompactedIsIncomplete() {
    Runnable compact =
        () -> {
          write("/compacted");
          connection.compact(connection.revision());
        };

    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> !during(() -> KeyspaceScan.run(connection, TREE, AMPLE), compact).complete());
  }

  @Test
  void hugeKeysAreCutAndAnEmptyRangeIsComplete() throws Exception {
    KeyRange range = KeyRange.prefix(text("huge"));
    assertThat(KeyspaceScan.run(connection, range, AMPLE))
        .isEqualTo(new KeyspaceUsage(connection.revision(), 0, 0, true, List.of(), List.of()));
    String key = "huge".repeat(25_000);
    write(key);

    KeyspaceUsage usage = KeyspaceScan.run(connection, range, AMPLE);

    assertThat(usage.largest())
        .containsExactly(new Share(text(key.substring(0, 1024)), 1, 100_001));
    assertThat(usage.prefixes()).containsExactly(new Share(ByteString.EMPTY, 1, 100_001));
  }

  @Test
  void aWatchCountsPutsAndDeletesOfItsRange() throws Exception {
    DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(text("/w/hot/a")).build();

    WriteSample sample =
        during(
            () -> WriteSampler.run(connection, KeyRange.prefix(text("/w/")), Duration.ofSeconds(1)),
            () -> {
              write("/w/hot/a");
              connection.write(KVGrpc.getDeleteRangeMethod(), delete);
              write("/w/cold/b");
              write("/x/elsewhere");
            });

    assertThat(sample.keys())
        .extracting(Count::name)
        .containsExactly(text("/w/hot/a"), text("/w/cold/b"));
    assertThat(sample.prefixes())
        .containsExactly(
            new Count(text("/w/hot/"), sample.keys().get(0).writes()),
            new Count(text("/w/cold/"), sample.keys().get(1).writes()));
    assertThat(sample.keys().stream().mapToLong(Count::writes).sum()).isEqualTo(sample.writes());
  }

  @Test
  void aWatchCountsNothingFromBeforeItBegan() throws Exception {
    Duration length = Duration.ofMillis(200);

    assertThat(WriteSampler.run(connection, KeyRange.all(), length))
        .isEqualTo(new WriteSample(length, 0, List.of(), List.of()));
  }
}
