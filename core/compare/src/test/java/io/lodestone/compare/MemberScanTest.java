package io.lodestone.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Separate servers stand in for diverged members, since they can be given any difference. */
@NullMarked
@Tag("slow")
final class MemberScanTest {
  private final Closer closer = Closer.create();
  private final List<FlakyTcpProxy> lines = new ArrayList<>();
  private final List<EtcdConnection> scanned = new ArrayList<>();
  private final List<EtcdConnection> direct = new ArrayList<>();

  @TempDir Path folder;

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  @Test
  void findsNoDifferenceAcrossWritesCompactionAndRestart() throws Exception {
    EtcdCluster etcd = start("etcd", 3);
    fill(direct.get(1));
    long before = direct.get(1).revision();
    FutureTask<?> trouble =
        inMidScan(
            () -> {
              put(direct.get(1), "key-3900", "changed");
              direct.get(1).compact(direct.get(1).revision());
              etcd.member(0).kill();
              etcd.member(0).start();
              return true;
            });

    MemberScan.Outcome outcome = MemberScan.compare(scanned, ScanPace.BACKGROUND);

    assertThat(trouble.get(1, TimeUnit.SECONDS)).isEqualTo(true);
    assertThat(outcome.agreeing()).hasSize(3);
    assertThat(outcome.revision()).isEqualTo(before);
  }

  @Test
  void findsDifferenceInLastKeyAfterCompaction() throws Exception {
    startSeparately();
    direct.forEach(MemberScanTest::fill);
    putEach("last", "wrong", "right", "right");
    FutureTask<?> compaction =
        inMidScan(
            () -> {
              putEach("first", "1", "1", "1");
              direct.forEach(server -> server.compact(server.revision()));
              return true;
            });

    assertThat(agreeing()).containsExactly(1, 2);
    assertThat(compaction.get(1, TimeUnit.SECONDS)).isEqualTo(true);
  }

  @Test
  void keepsComparingMajorityAfterFirstDifference() throws Exception {
    startSeparately();
    assertThat(agreeing()).containsExactly(0, 1, 2);
    putEach("a", "right", "wrong", "right");
    assertThat(agreeing()).containsExactly(0, 2);
    putEach("b", "right", "right", "wrong");
    assertThat(agreeing()).hasSize(1);
  }

  @Test
  void findsMemberWithExtraOrMissingRevision() throws Exception {
    startSeparately();
    put(direct.get(0), "a", "1");
    assertThat(agreeing()).containsExactly(1, 2);
    put(direct.get(1), "a", "1");
    assertThat(agreeing()).containsExactly(0, 1);
  }

  @Test
  void findsMemberThatLacksRevisionWhileClientsWrite() throws Exception {
    startSeparately();
    for (int i = 0; i < 200; i++) {
      putEach("a", "1", "1");
    }
    lines
        .get(2)
        .cutAt(
            piece -> {
              put(direct.get(2), "a", "1");
              return false;
            });

    assertThat(agreeing()).containsExactly(0, 1);
  }

  @Test
  void findsEachKindOfDifferenceOnReferenceAndOtherMember() throws Exception {
    startSeparately();
    for (EtcdConnection server : direct) {
      fill(server);
      server.write(
          LeaseGrpc.getLeaseGrantMethod(),
          LeaseGrantRequest.newBuilder().setID(7).setTTL(3600).build());
    }
    RequestOp a = putOp("a", "1", 0);
    RequestOp b = putOp("b", "1", 0);
    RequestOp none = RequestOp.newBuilder().setRequestTxn(TxnRequest.getDefaultInstance()).build();

    assertFound("value", List.of(a), List.of(putOp("a", "2", 0)));
    assertFound("key", List.of(a), List.of(b));
    assertFound("lease", List.of(a), List.of(putOp("a", "1", 7)));
    assertFound("version", List.of(a, a, a), List.of(a, none, a));
    assertFound("create revision", List.of(a, none, a), List.of(none, a, a));
    assertFound("mod revision", List.of(a, a, none), List.of(a, none, a));
    assertFound("size", List.of(a), List.of(putOp("a", "x".repeat(1_200_000), 0)));
    // Before the first batch, between two batches, and after the last.
    for (String key : List.of("\0", "key-1999\0", "z")) {
      List<RequestOp> put = List.of(putOp(key, "1", 0));
      assertFound("extra " + key, List.of(none), put);
      assertFound("missing " + key, put, List.of(none));
    }
    assertThat(agreeing()).containsExactly(0, 1, 2);
  }

  /** Neither a snapshot, HashKV nor a count of the keys could replace this member's scan. */
  @Test
  void findsStaleIndexOfMemberWhoseFileIsRight() throws Exception {
    EtcdCluster faulty = start("a", 1);
    start("b", 1);
    start("c", 1);
    for (EtcdConnection server : direct) {
      put(server, "padding", "x".repeat(4096)); // Keeps the rows off the page that etcd rewrites.
      put(server, "price", "older");
      put(server, "price", "newer");
      put(server, "prize", "other");
    }
    direct.get(0).defragment(direct.get(0).endpoints().get(0));
    faulty.member(0).close();
    Path database = faulty.member(0).dataDir().resolve("member/snap/db");
    String bytes = Files.readString(database, StandardCharsets.ISO_8859_1);
    int key = bytes.lastIndexOf("price", bytes.indexOf("newer"));
    try (FileChannel file = FileChannel.open(database, StandardOpenOption.WRITE)) {
      file.write(StandardCharsets.UTF_8.encode("prize"), key);
      faulty.member(0).start(); // Builds the index from the wrong row.
      faulty.awaitReady();
      file.write(StandardCharsets.UTF_8.encode("price"), key);
    }

    assertThat(agreeing()).containsExactly(1, 2);

    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(KeyRange.all().start())
            .setRangeEnd(KeyRange.all().end())
            .build();
    assertThat(direct).extracting(server -> server.range(all).getCount()).containsOnly(3L);
    assertThat(
            direct.stream().map(one -> one.hashKv(one.endpoints().get(0), 0).getHash()).distinct())
        .hasSize(1);
  }

  /** Gives the first server the wrong writes, then the last. Revisions stay equal on all. */
  private void assertFound(String kind, List<RequestOp> right, List<RequestOp> wrong)
      throws InterruptedException {
    for (int odd : List.of(0, 2)) {
      for (int i = 0; i < direct.size(); i++) {
        for (RequestOp operation : i == odd ? wrong : right) {
          writeRevision(direct.get(i), List.of(operation));
        }
      }
      assertThat(agreeing()).as(kind).hasSize(2).doesNotContain(odd);
      List<RequestOp> deletes =
          Stream.concat(right.stream(), wrong.stream())
              .filter(RequestOp::hasRequestPut)
              .map(put -> DeleteRangeRequest.newBuilder().setKey(put.getRequestPut().getKey()))
              .map(delete -> RequestOp.newBuilder().setRequestDeleteRange(delete).build())
              .distinct()
              .toList();
      direct.forEach(server -> writeRevision(server, deletes));
    }
  }

  private static void writeRevision(EtcdConnection server, List<RequestOp> operations) {
    server.write(
        KVGrpc.getTxnMethod(),
        TxnRequest.newBuilder().addAllSuccess(operations).addSuccess(putOp("tick", "", 0)).build());
  }

  private static RequestOp putOp(String key, String value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(lease))
        .build();
  }

  private List<Integer> agreeing() throws InterruptedException {
    List<Endpoint> all = scanned.stream().map(member -> member.endpoints().get(0)).toList();
    return MemberScan.compare(scanned, ScanPace.FULL_SPEED).agreeing().stream()
        .map(all::indexOf)
        .toList();
  }

  /** Runs the action once, and holds back an early page of the first member meanwhile. */
  private FutureTask<?> inMidScan(Callable<Boolean> action) {
    FutureTask<?> once = new FutureTask<>(action);
    lines
        .get(0)
        .cutAt(
            piece -> {
              if (new String(piece, StandardCharsets.ISO_8859_1).contains("key-14")) {
                once.run();
              }
              return false;
            });
    return once;
  }

  private void startSeparately() throws Exception {
    for (String name : List.of("a", "b", "c")) {
      start(name, 1);
    }
  }

  private EtcdCluster start(String name, int members) throws Exception {
    EtcdCluster etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).members(members).start();
    closer.register(etcd::close);
    for (String endpoint : etcd.endpoints()) {
      FlakyTcpProxy line = FlakyTcpProxy.to(endpoint);
      closer.register(line::close);
      lines.add(line);
      scanned.add(connect(line.endpoint()));
      direct.add(connect(endpoint));
    }
    return etcd;
  }

  private EtcdConnection connect(String endpoint) {
    EtcdConnection connection = EtcdConnection.open(ClientOptions.of(endpoint));
    closer.register(connection::close);
    return connection;
  }

  private void putEach(String key, String... values) {
    for (int i = 0; i < values.length; i++) {
      put(direct.get(i), key, values[i]);
    }
  }

  private static void put(EtcdConnection server, String key, String value) {
    putAll(server, List.of(key), value);
  }

  private static void fill(EtcdConnection server) {
    for (int first = 1000; first < 4000; first += 100) {
      putAll(server, IntStream.range(first, first + 100).mapToObj(i -> "key-" + i).toList(), "v");
    }
  }

  private static void putAll(EtcdConnection server, List<String> keys, String value) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : keys) {
      txn.addSuccessBuilder()
          .getRequestPutBuilder()
          .setKey(ByteString.copyFromUtf8(key))
          .setValue(ByteString.copyFromUtf8(value));
    }
    server.write(KVGrpc.getTxnMethod(), txn.build());
  }
}
