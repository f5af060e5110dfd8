package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.CountPreference;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MetricsScraper;
import io.lodestone.client.tree.KeyTree;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.server.EmbeddedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tree of keys, of stock etcd and of a store, against a sorted set. */
@Tag("slow")
final class KeyTreeTest {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();
  private static final List<String> PIECES =
      List.of("/", "/", "a", "b", "z", "0", "9", "-", "Z", "\\x00", "\\xff", "~");
  private static final List<String> LARGE =
      List.of(
          "/pods/a/%d",
          "/pods0/%d", "/flat/%05d", "\\xff\\xff/%d", "/" + "long".repeat(20) + "/%d");
  private static final int OPERATIONS = 128;

  private final NavigableSet<ByteString> keys = new TreeSet<>(ORDER);
  private final Random random = new Random(7);
  private final KeyTree tree = new KeyTree();

  @Test
  void stockEtcdIsListedRightAlsoWithLandmarksThatAreOutOfDate(@TempDir Path folder)
      throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder).flags("--unsafe-no-fsync").start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.member(0).endpoint()))) {
      changeAndCompare(cluster);
    }
  }

  @Test
  void aPreparedTreeIsListedWithFewCallsAndIsNotPreparedTwice(@TempDir Path folder)
      throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder).flags("--unsafe-no-fsync").start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.member(0).endpoint()))) {
      put(
          cluster,
          IntStream.range(0, 21_000)
              .mapToObj(i -> KeyText.parse("/pods/team-" + (100 + i % 70) + "/" + i)));
      ByteString pods = KeyText.parse("/pods/");
      tree.prepare(cluster, ByteString.EMPTY, 100);
      double before = calls(cluster);

      TreeLevel level = tree.level(cluster, pods, ByteString.EMPTY, 100);
      double listed = calls(cluster);
      tree.prepareAfter(cluster, pods, ByteString.EMPTY, level, 100);
      tree.prepare(cluster, ByteString.EMPTY, 100);

      assertThat(level.entries()).extracting(TreeEntry::path).isEqualTo(expected(keys, pods));
      assertThat(listed - before).isBetween(1.0, 3.0);
      assertThat(calls(cluster)).isEqualTo(listed);
    }
  }

  private static double calls(EtcdConnection cluster) throws IOException {
    String counter = "grpc_server_started_total";
    Endpoint member = cluster.endpoints().get(0);
    return new MetricsScraper(ClientOptions.of(member.toString()))
        .sums(member, Set.of(counter))
        .get(counter);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--max-txn-ops=8", "--max-txn-ops=128"})
  void aFullEtcdIsListedAlthoughItRefusesTransactions(String flag, @TempDir Path folder)
      throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of("3.4"), folder)
                .flags(flag, "--quota-backend-bytes=1048576")
                .start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.member(0).endpoint()))) {
      put(cluster, Stream.of("/a/1", "/b").map(KeyText::parse));
      PutRequest large =
          PutRequest.newBuilder()
              .setKey(keys.last())
              .setValue(ByteString.copyFrom(new byte[400_000]))
              .build();
      assertThatThrownBy(
              () ->
                  Stream.generate(() -> cluster.write(KVGrpc.getPutMethod(), large))
                      .limit(1000)
                      .toList())
          .hasMessageContaining("space exceeded");

      assertThat(allPages(cluster, 0, KeyText.parse("/")))
          .extracting(KeyText::of)
          .containsExactly("/a/", "/b");
    }
  }

  @Test
  void aStoreIsListedRightAndCountsNoKeysBeyondThePage() throws Exception {
    try (EmbeddedStore store = EmbeddedStore.builder().start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(store.endpoint()))) {
      changeAndCompare(cluster);

      put(cluster, IntStream.range(0, 600).mapToObj(i -> KeyText.parse("/ns/" + i / 5 + "/" + i)));
      ByteString folders = KeyText.parse("/ns/");
      double before = calls(cluster);
      assertThat(tree.level(cluster, folders, ByteString.EMPTY, 200).entries())
          .extracting(TreeEntry::path)
          .isEqualTo(expected(keys, folders));
      assertThat(calls(cluster) - before).as("calls for 120 folders").isLessThan(70);

      RangeRequest.Builder request =
          RangeRequest.newBuilder()
              .setKey(KeyRange.all().start())
              .setRangeEnd(KeyRange.all().end())
              .setLimit(3);
      assertThat(cluster.read(KVGrpc.getRangeMethod(), request.build()).getCount())
          .isEqualTo(keys.size());
      assertThat(cluster.read(KVGrpc.getRangeMethod(), CountPreference.skipCount(request).build()))
          .extracting(RangeResponse::getCount, RangeResponse::getMore)
          .containsExactly(3L, true);
    }
  }

  private void changeAndCompare(EtcdConnection cluster) {
    assertThat(tree.level(cluster, ByteString.EMPTY, ByteString.EMPTY, 5).entries()).isEmpty();
    put(
        cluster,
        LARGE.stream()
            .flatMap(
                pattern ->
                    IntStream.range(0, 2100)
                        .mapToObj(i -> KeyText.parse(String.format(Locale.ROOT, pattern, i)))));
    long first = cluster.revision();
    NavigableSet<ByteString> keysAtFirst = new TreeSet<>(keys);
    for (int round = 0; round < 3; round++) {
      put(cluster, Stream.generate(() -> randomKey(6)).limit(150));
      Stream.concat(
              Stream.of("", "/", "/po", "/pods/", "/flat/", "\\xff").map(KeyText::parse),
              Stream.generate(() -> randomKey(2)).limit(10))
          .forEach(
              prefix -> {
                assertThat(allPages(cluster, 0, prefix))
                    .as(KeyText.of(prefix))
                    .isEqualTo(expected(keys, prefix));
                assertThat(allPages(cluster, first, prefix))
                    .as("%s in the past", KeyText.of(prefix))
                    .isEqualTo(expected(keysAtFirst, prefix));
              });
      delete(
          cluster,
          KeyRange.prefix(KeyText.parse(List.of("/pods/a/0", "/flat/000", "/pods0/").get(round))));
    }
  }

  private ByteString randomKey(int mostPieces) {
    return KeyText.parse(
        random
            .ints(1 + random.nextInt(mostPieces), 0, PIECES.size())
            .mapToObj(PIECES::get)
            .collect(Collectors.joining()));
  }

  private static List<ByteString> expected(Set<ByteString> keys, ByteString prefix) {
    return keys.stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> TreeEntry.of(prefix, key, 0).path())
        .distinct()
        .toList();
  }

  private List<ByteString> allPages(EtcdConnection cluster, long revision, ByteString prefix) {
    List<ByteString> paths = new ArrayList<>();
    Optional<ByteString> from = Optional.of(ByteString.EMPTY);
    while (from.isPresent()) {
      TreeLevel page = tree.levelAt(cluster, revision, prefix, from.get(), 1 + random.nextInt(150));
      page.entries().forEach(entry -> paths.add(entry.path()));
      from = page.next();
    }
    return paths;
  }

  private void put(EtcdConnection cluster, Stream<ByteString> more) {
    for (List<ByteString> batch : Lists.partition(more.filter(keys::add).toList(), OPERATIONS)) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      batch.forEach(key -> txn.addSuccessBuilder().getRequestPutBuilder().setKey(key));
      assertThat(cluster.write(KVGrpc.getTxnMethod(), txn.build()).getSucceeded()).isTrue();
    }
  }

  private void delete(EtcdConnection cluster, KeyRange range) {
    keys.removeIf(range::contains);
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).build();
    assertThat(cluster.write(KVGrpc.getDeleteRangeMethod(), request).getDeleted()).isPositive();
  }
}
