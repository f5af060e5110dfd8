package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.LeaseReader;
import io.lodestone.migrate.copy.KeyCopy;
import io.lodestone.migrate.copy.KeyCopyOptions;
import io.lodestone.migrate.copy.KeyCopyReport;
import io.lodestone.migrate.copy.KeyMapping;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.Workload;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lasting copies from one stock cluster into another that has other data. */
@Tag("slow")
final class CopyTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir Path folder;
  private EtcdCluster from;
  private EtcdCluster to;
  private EtcdConnection source;
  private EtcdConnection destination;

  @BeforeEach
  void start() throws Exception {
    from = SecuredEtcd.of(EtcdRelease.of("3.5"), folder.resolve("from")).members(3).start();
    to = SecuredEtcd.of(EtcdRelease.of("3.4"), folder.resolve("to")).token("other").start();
    source = Move.connect(from.endpoints());
    destination = Move.connect(to.endpoints());
  }

  @AfterEach
  void stop() {
    source.close();
    destination.close();
    from.close();
    to.close();
  }

  private KeyCopyOptions options(String prefix, String toPrefix) {
    return new KeyCopyOptions(
        Secured.withPassword(from.endpoints()),
        Secured.withPassword(to.endpoints()),
        new KeyMapping(ByteString.copyFromUtf8(prefix), ByteString.copyFromUtf8(toPrefix)),
        Optional.empty(),
        128,
        true,
        false,
        false,
        TIMEOUT);
  }

  private static KeyCopyOptions deletingExtra(KeyCopyOptions options) {
    return new KeyCopyOptions(
        options.source(),
        options.destination(),
        options.mapping(),
        options.checkpointKey(),
        options.maxTxnOps(),
        options.leases(),
        options.once(),
        true,
        options.timeout());
  }

  private static KeyCopyOptions once(KeyCopyOptions options) {
    return new KeyCopyOptions(
        options.source(),
        options.destination(),
        options.mapping(),
        options.checkpointKey(),
        options.maxTxnOps(),
        options.leases(),
        true,
        options.deleteExtra(),
        options.timeout());
  }

  /** A copy on a thread of its own. */
  private static final class Running implements AutoCloseable {
    private final KeyCopy copy;
    private final CompletableFuture<KeyCopyReport> end;

    Running(KeyCopyOptions options) {
      copy = new KeyCopy(options, report -> {});
      end =
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return copy.run(Consent.NONE).result();
                } catch (IOException | InterruptedException e) {
                  throw new CompletionException(e);
                }
              },
              task -> new Thread(task, "copy").start());
    }

    KeyCopyReport end() {
      copy.stop();
      return end.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
      copy.stop();
      end.handle((report, failure) -> report)
          .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .join();
    }
  }

  /** Keys without their prefix, with value and lease. */
  private static Map<String, String> contents(EtcdConnection cluster, String prefix) {
    KeyRange range = KeyRange.prefix(ByteString.copyFromUtf8(prefix));
    Map<String, String> contents = new TreeMap<>();
    for (KeyValue kv :
        cluster
            .read(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).build())
            .getKvsList()) {
      contents.put(
          kv.getKey().toStringUtf8().substring(prefix.length()),
          kv.getValue().toStringUtf8() + " " + kv.getLease());
    }
    return contents;
  }

  private void awaitEqual(String prefix, String toPrefix) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(contents(destination, toPrefix)).isEqualTo(contents(source, prefix)));
  }

  private static long grant(EtcdConnection cluster, long ttl) {
    return cluster
        .write(LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setTTL(ttl).build())
        .getID();
  }

  private static void put(EtcdConnection cluster, String key, long lease) {
    cluster.write(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build());
  }

  @Test
  void aRandomWorkloadArrivesWhateverDies() throws Exception {
    Move.put(destination, "mine", "stays");
    Move.put(destination, "copy/key/stale", "goes");
    write(3, 200);
    try (Running copy = new Running(deletingExtra(options("key/", "copy/key/")))) {
      try (Workload workload = workload(4)) {
        for (int member = 0; member < 2; member++) {
          awaitWrites(workload, 100);
          from.member(member).kill();
          to.member(0).kill();
          to.member(0).start();
          from.member(member).start();
          from.awaitReady(member);
          to.awaitReady(0);
        }
      }
      await()
          .atMost(TIMEOUT)
          .failFast(() -> assertThat(copy.end).isNotDone())
          .until(() -> contents(destination, "copy/key/").equals(contents(source, "key/")));
      assertThat(copy.end().puts()).isPositive();
    }
    assertThat(Move.get(destination, "mine")).isEqualTo("stays");
    KeyCopyReport again = run(once(options("key/", "copy/key/")), report -> {});
    assertThat(again.puts() + again.deletes()).isZero();
  }

  private Workload workload(long seed) {
    return Workload.start(seed, 2, true, List.of(from.channel(0), from.channel(1)));
  }

  private void write(long seed, long writes) {
    try (Workload workload = workload(seed)) {
      awaitWrites(workload, writes);
    }
  }

  private static void awaitWrites(Workload workload, long more) {
    long target = workload.writes() + more;
    await().atMost(TIMEOUT).until(() -> workload.writes() >= target);
  }

  private static KeyCopyReport run(KeyCopyOptions options, Consumer<KeyCopyReport> progress)
      throws IOException, InterruptedException {
    return new KeyCopy(options, progress).run(Consent.NONE).result();
  }

  @Test
  void firstRunReplacesKeysOfDestinationOnlyIfAllowed() throws Exception {
    List.of("a/new", "a/other", "a/same").forEach(key -> Move.put(source, key, "source"));
    Move.put(destination, "b/extra", "own");
    Move.put(destination, "b/other", "own");
    long before = Move.put(destination, "b/same", "source");
    KeyCopyOptions options = once(options("a/", "b/"));

    assertThatThrownBy(() -> run(options, report -> {}))
        .hasMessageContaining("delete 1 key and overwrite 1 key")
        .hasMessageContaining("b/extra");
    assertThat(destination.revision()).isEqualTo(before);

    assertThat(run(deletingExtra(options), report -> {}).deletes()).isOne();
    Move.put(source, "a/other", "changed");
    assertThat(run(options, report -> {}).puts()).isOne();
    assertThat(contents(destination, "b/")).isEqualTo(contents(source, "a/"));
  }

  @Test
  void checkpointDoesNotCoverAnotherDestinationPrefix() throws Exception {
    Move.put(source, "a/1", "one");
    Move.put(destination, "billing/1", "own");
    assertThat(run(once(options("a/", "b/")), report -> {}).puts()).isOne();

    assertThatThrownBy(() -> run(once(options("a/", "billing/")), report -> {}))
        .hasMessageContaining("overwrite 1 key");

    assertThat(Move.get(destination, "billing/1")).isEqualTo("own");
  }

  @Test
  void continuesFromCheckpointWithoutDestinationPrefix() throws Exception {
    Move.put(source, "a/1", "changed");
    Move.put(destination, "b/1", "one");
    String id = HexFormat.of().toHexDigits(source.clusterId().value());
    Move.put(
        destination,
        "lodestone/copy/" + id + "/a/",
        """
        {"source":"%s","prefix":"a/","revision":1,"complete":true,"leases":false,
         "writer":"earlier","sequence":2}"""
            .formatted(id));

    assertThat(run(once(options("a/", "b/")), report -> {}).puts()).isOne();
  }

  @Test
  void aLeaseLivesAsLongAsItsOriginal() throws Exception {
    long lease = grant(source, 2);
    put(source, "leased/k", lease);
    try (Running copy = new Running(options("leased/", "leased/"))) {
      awaitEqual("leased/", "leased/");
      assertThat(contents(destination, "leased/")).containsEntry("k", " " + lease);
      long second = grant(source, 60);
      put(source, "leased/l", second);
      awaitEqual("leased/", "leased/");
      source.write(
          LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(second).build());
      await().atMost(TIMEOUT).until(() -> !contents(destination, "leased/").containsKey("l"));
      await().atMost(TIMEOUT).until(() -> contents(source, "leased/").isEmpty()); // it ran out
      awaitEqual("leased/", "leased/");
      assertThat(copy.end().bases()).isOne();
    }
  }

  @Test
  void renewsLeasesOfEarlierRunAndGrantsOnlyLostOnes() throws Exception {
    long ttl = 600;
    long[] leases = LongStream.range(0, 150).map(i -> grant(source, ttl)).toArray();
    for (long lease : leases) {
      put(source, "leased/" + lease, lease);
    }
    KeyCopyOptions options = once(options("leased/", "leased/"));
    assertThat(new KeyCopy(options, report -> {}).run(Consent.NONE).result().puts()).isEqualTo(150);
    destination.write(
        LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(leases[7]).build());
    await().atMost(TIMEOUT).until(() -> remainingTtls().getMax() < ttl - 3);
    long raftIndex = destination.status(destination.endpoints().get(0)).getRaftIndex();
    Stopwatch sinceRun = Stopwatch.createStarted();

    assertThat(new KeyCopy(options, report -> {}).run(Consent.NONE).result().puts()).isOne();

    assertThat(remainingTtls().getMin()).isGreaterThan(ttl - sinceRun.elapsed().toSeconds() - 2);
    assertThat(contents(destination, "leased/")).isEqualTo(contents(source, "leased/"));
    assertThat(destination.status(destination.endpoints().get(0)).getRaftIndex() - raftIndex)
        .isLessThan(30);
  }

  @Test
  void renewsLeaseThatDestinationHasWithoutItsKeys() throws Exception {
    long ttl = 600;
    long lease = grant(source, ttl);
    put(source, "leased/k", lease);
    destination.write(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttl).build());
    await().atMost(TIMEOUT).until(() -> remainingTtls().getMax() < ttl - 3);
    Stopwatch sinceRun = Stopwatch.createStarted();

    KeyCopy copy = new KeyCopy(once(options("leased/", "leased/")), report -> {});

    assertThat(copy.run(Consent.NONE).result().puts()).isOne();
    assertThat(remainingTtls().getMin()).isGreaterThan(ttl - sinceRun.elapsed().toSeconds() - 2);
  }

  private LongSummaryStatistics remainingTtls() throws InterruptedException {
    return new LeaseReader(destination)
        .read(destination.leases()).values().stream()
            .mapToLong(LeaseTimeToLiveResponse::getTTL)
            .summaryStatistics();
  }

  @Test
  void aCopyThatIsContinuedComparesNothingAndMissesNothing() throws Exception {
    Move.put(source, "a/1", "one");
    KeyCopyOptions options = options("a/", "b/");
    try (Running copy = new Running(options)) {
      awaitEqual("a/", "b/");
      assertThat(copy.end().bases()).isOne();
    }
    Move.put(source, "a/2", "two");
    source.write(
        KVGrpc.getDeleteRangeMethod(),
        DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a/1")).build());
    try (Running copy = new Running(options)) {
      awaitEqual("a/", "b/");
      KeyCopyReport report = copy.end();
      assertThat(report.bases()).isZero();
      assertThat(report.puts()).isOne();
      assertThat(report.deletes()).isOne();
    }
  }

  @Test
  void whatWasCompactedIsComparedAnew() throws Exception {
    Move.put(source, "a/1", "one");
    KeyCopyOptions options = options("a/", "b/");
    try (Running copy = new Running(options)) {
      awaitEqual("a/", "b/");
      assertThat(copy.end().revision()).isEqualTo(source.revision());
    }
    Move.put(source, "a/2", "two");
    source.compact(Move.put(source, "a/3", "three"));
    try (Running copy = new Running(options)) {
      awaitEqual("a/", "b/");
      assertThat(copy.end().bases()).isOne();
    }
  }

  @Test
  void aSecondCopyTakesOverAndTheFirstEnds() throws Exception {
    Move.put(source, "a/1", "one");
    KeyCopyOptions options = options("a/", "b/");
    try (Running first = new Running(options)) {
      awaitEqual("a/", "b/");
      try (Running second = new Running(options)) {
        await()
            .atMost(TIMEOUT)
            .until(() -> Move.put(source, "a/2", "two") > 0 && first.end.isDone());
        assertThatThrownBy(() -> first.end.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            .isInstanceOf(ExecutionException.class)
            .hasCauseInstanceOf(LodestoneException.class)
            .hasMessageContaining("another copy is writing to the same place");
        Move.put(source, "a/3", "three");
        awaitEqual("a/", "b/");
        assertThat(second.end().revision()).isEqualTo(source.revision());
      }
    }
  }

  @Test
  void largeRevisionsAndValuesFitTheDestinationsLimits() throws Exception {
    String large = "x".repeat(400_000);
    for (int i = 0; i < 5; i++) {
      Move.put(source, "a/large" + i, large);
    }
    KeyCopyOptions options = options("a/", "");
    KeyCopyOptions small =
        new KeyCopyOptions(
            options.source(),
            options.destination(),
            options.mapping(),
            Optional.of(ByteString.copyFromUtf8("here")),
            3,
            false,
            false,
            false,
            TIMEOUT);
    try (Running copy = new Running(small)) {
      await().atMost(TIMEOUT).until(() -> contents(destination, "large").size() == 5);
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = 0; i < 100; i++) {
        txn.addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a/small" + i))
                        .setValue(ByteString.copyFromUtf8("v"))));
      }
      source.write(KVGrpc.getTxnMethod(), txn.build());
      await().atMost(TIMEOUT).until(() -> contents(destination, "small").size() == 100);
      assertThat(contents(destination, "here")).hasSize(1);
      assertThat(copy.end().transactions()).isGreaterThan(52);
    }
  }

  @Test
  void foreignCheckpointsAndCirclesAreRefused() {
    Move.put(destination, "precious", "not a checkpoint");
    KeyCopyOptions onto =
        new KeyCopyOptions(
            options("a/", "b/").source(),
            options("a/", "b/").destination(),
            options("a/", "b/").mapping(),
            Optional.of(ByteString.copyFromUtf8("precious")),
            128,
            true,
            true,
            false,
            TIMEOUT);
    assertThatThrownBy(() -> run(onto, report -> {}))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("precious");
    assertThat(Move.get(destination, "precious")).isEqualTo("not a checkpoint");
    KeyCopyOptions circle =
        new KeyCopyOptions(
            options("a/", "a/b/").source(),
            options("a/", "a/b/").source(),
            options("a/", "a/b/").mapping(),
            Optional.empty(),
            128,
            true,
            true,
            false,
            TIMEOUT);
    assertThatThrownBy(() -> run(circle, report -> {}))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("into itself");
  }
}
