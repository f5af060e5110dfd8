package io.lodestone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three stores that are one cluster, in this process. */
@Timeout(240)
@Tag("slow")
final class ClusterTest {
  /** So long that some 50 of them fill a piece of the log, as it is cut where that many go. */
  private static final String KILOBYTE = "v".repeat(1 << 10);

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String ROUND_TRIPS_OF_ONE =
      "etcd_network_peer_round_trip_time_seconds_count\\{To=\"[0-9a-f]+\"} [1-9][0-9]*";

  @TempDir Path folder;

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private EmbeddedCluster cluster(String... flags) throws Exception {
    return EmbeddedCluster.of(3).folder(folder).flags(flags).start();
  }

  private static Client client(EmbeddedCluster cluster, String name) {
    return Client.builder().endpoints(cluster.member(name).endpoint()).build();
  }

  private static void put(Client client, String key, String value) {
    eventually(() -> client.getKVClient().put(bytes(key), bytes(value)).get(10, TimeUnit.SECONDS));
  }

  private static String get(Client client, String key) {
    return eventually(
        () -> {
          var found = client.getKVClient().get(bytes(key)).get(10, TimeUnit.SECONDS).getKvs();
          return found.isEmpty() ? "" : found.get(0).getValue().toString();
        });
  }

  private static String leader(EmbeddedCluster cluster) {
    return await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(
            () -> {
              for (String name : cluster.names()) {
                if (cluster.member(name) == null) {
                  continue;
                }
                try (Client client = client(cluster, name)) {
                  var status =
                      client
                          .getMaintenanceClient()
                          .statusMember(cluster.member(name).endpoint())
                          .get(10, TimeUnit.SECONDS);
                  if (status.getLeader() != 0
                      && status.getLeader() == status.getHeader().getMemberId()) {
                    return name;
                  }
                }
              }
              return "";
            },
            name -> !name.isEmpty());
  }

  @Test
  void whatOneMemberAcknowledgesTheOthersRead() throws Exception {
    try (EmbeddedCluster cluster = cluster();
        Client first = client(cluster, "m1");
        Client second = client(cluster, "m2");
        Client third = client(cluster, "m3")) {
      for (int i = 0; i < 30; i++) {
        put(List.of(first, second, third).get(i % 3), "k", "v" + i);
        assertThat(get(List.of(second, third, first).get(i % 3), "k")).isEqualTo("v" + i);
      }
    }
  }

  @Test
  void etcdctlKnowsTheClusterByItsMembers() throws Exception {
    try (EmbeddedCluster cluster = cluster()) {
      leader(cluster);
      Etcdctl etcdctl = new Etcdctl(EtcdRelease.of("3.5"), cluster.member("m2"));

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(etcdctl.run("member", "list"))
                      .contains("started, m1", "started, m2", "started, m3"));
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                String status = etcdctl.run("endpoint", "status", "--cluster", "-w", "json");
                assertThat(status).doesNotContain("errors");
                assertThat(leaders(status)).hasSize(1);
                assertThat(etcdctl.run("endpoint", "health", "--cluster"))
                    .doesNotContain("unhealthy");
              });
    }
  }

  @Test
  void metricsTellHowFarAwayTheOthersAre() throws Exception {
    try (EmbeddedCluster cluster = cluster()) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                assertThat(metrics(cluster.member("m1")).lines())
                    .filteredOn(line -> line.matches(ROUND_TRIPS_OF_ONE))
                    .hasSize(2);
              });
    }
  }

  private static String metrics(EmbeddedStore member) throws Exception {
    URI metrics = URI.create(member.endpoint() + "/metrics");
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(metrics).build(), BodyHandlers.ofString())
        .body();
  }

  private static Set<String> leaders(String status) {
    return Pattern.compile("\"leader\":(\\d+)")
        .matcher(status)
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toSet());
  }

  @Test
  void aLeaseGrantedAtOneMemberIsKeptAliveAtAnother() throws Exception {
    try (EmbeddedCluster cluster = cluster();
        Client first = client(cluster, "m1");
        Client second = client(cluster, "m2")) {
      long lease = granted(first, 600, "kept");

      for (Client client : List.of(second, first)) {
        long ttl =
            eventually(() -> client.getLeaseClient().keepAliveOnce(lease).get(10, TimeUnit.SECONDS))
                .getTTL();
        assertThat(ttl).isEqualTo(600);
      }
      granted(first, 5, "short");

      await().atMost(TIMEOUT).until(() -> get(second, "short").isEmpty());
      assertThat(get(second, "kept")).isEqualTo("v");
    }
  }

  /** A lease with a key. */
  private static long granted(Client client, long ttl, String key) {
    return eventually(
        () -> {
          long lease = client.getLeaseClient().grant(ttl).get(10, TimeUnit.SECONDS).getID();
          PutOption leased = PutOption.builder().withLeaseId(lease).build();
          client.getKVClient().put(bytes(key), bytes("v"), leased).get(10, TimeUnit.SECONDS);
          return lease;
        });
  }

  /** Tried again while the members look for a leader. */
  private static <T> T eventually(Callable<T> call) {
    return await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(call, result -> true);
  }

  /** By the log, or by the leader's state where the log no longer has what it missed. */
  @ParameterizedTest
  @ValueSource(ints = {5000, 0})
  void theOthersGoOnWithoutTheirLeaderWhichComesBack(int kept) throws Exception {
    try (EmbeddedCluster cluster =
        cluster("--snapshot-count=50", "--experimental-snapshot-catchup-entries=" + kept)) {
      String leader = leader(cluster);
      String other = leader.equals("m1") ? "m2" : "m1";
      try (Client client = client(cluster, other)) {
        put(client, "before", "1");
        cluster.stop(leader);
        for (int i = 0; i < 200; i++) {
          put(client, "after" + i, KILOBYTE);
        }
      }

      cluster.start(leader);

      // It asks nobody, and yet has everything: until it has, the member serves nobody.
      try (Client back = client(cluster, leader)) {
        var all =
            back.getKVClient()
                .get(
                    bytes("after"),
                    GetOption.builder().isPrefix(true).withSerializable(true).build())
                .get();
        assertThat(all.getCount()).isEqualTo(200);
        assertThat(get(back, "after199")).isEqualTo(KILOBYTE);
        assertThat(get(back, "before")).isEqualTo("1");
      }
      String received = "etcd_network_snapshot_receive_success{";
      assertThat(metrics(cluster.member(leader)).contains(received)).isEqualTo(kept < 200);
    }
  }

  /**
   * Its clients' ports were opened again behind its back, for as long as this process lived. The
   * load, and a log that keeps nothing, have it take over the state again and again.
   */
  @Test
  void aMemberThatStopsWhileItTakesOverTheLeadersStateLeavesItsPorts() throws Exception {
    try (EmbeddedCluster cluster =
        cluster("--snapshot-count=50", "--experimental-snapshot-catchup-entries=0")) {
      String leader = leader(cluster);
      String late = leader.equals("m1") ? "m2" : "m1";
      URI address = URI.create(cluster.member(late).endpoint());
      AtomicBoolean over = new AtomicBoolean();
      try (Client client = client(cluster, leader)) {
        List<CompletableFuture<?>> writers =
            Stream.<CompletableFuture<?>>generate(() -> write(client, over)).limit(8).toList();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        do {
          assertThat(System.nanoTime()).as("it takes over no state").isLessThan(deadline);
          cluster.stop(late);
          cluster.start(late);
        } while (!isAwaySoon(address));

        cluster.stop(late);

        assertThat(refuses(address)).isTrue();
        over.set(true);
        writers.forEach(CompletableFuture::join);
      }
    }
  }

  /** One after the other, until {@code over}. */
  private static CompletableFuture<?> write(Client client, AtomicBoolean over) {
    return client
        .getKVClient()
        .put(bytes("k"), bytes(KILOBYTE))
        .thenCompose(
            written -> over.get() ? CompletableFuture.completedFuture(null) : write(client, over));
  }

  /** Whether it serves nobody for a moment, though it answers health checks. */
  private static boolean isAwaySoon(URI address) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
    while (System.nanoTime() < deadline) {
      try {
        URL health = address.resolve("/health?serializable=true").toURL();
        if (((HttpURLConnection) health.openConnection()).getResponseCode() != 200) {
          return true;
        }
      } catch (IOException e) {
        return true; // as its ports change hands
      }
    }
    return false;
  }

  private static boolean refuses(URI address) throws IOException {
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      return !socket.isConnected();
    } catch (ConnectException e) {
      return true;
    }
  }

  @Test
  void withoutAQuorumOldValuesAreReadAndNothingIsWritten() throws Exception {
    try (EmbeddedCluster cluster = cluster()) {
      leader(cluster);
      try (Client client = client(cluster, "m1")) {
        put(client, "k", "1");
        assertThat(get(client, "k")).isEqualTo("1");
      }
      cluster.stop("m2");
      cluster.stop("m3");

      Etcdctl etcdctl =
          new Etcdctl(EtcdRelease.of("3.5"), cluster.member("m1")).with("--command-timeout", "30s");
      assertThat(etcdctl.run("get", "k", "--consistency", "s")).endsWith("k\n1\n");
      assertThat(failure(etcdctl, "put", "k", "2")).contains("etcdserver: request timed out");
      assertThat(failure(etcdctl, "get", "k")).contains("etcdserver: request timed out");

      cluster.stop("m1");
      cluster.start("m1");
      assertThat(etcdctl.run("get", "k", "--consistency", "s")).endsWith("k\n1\n");

      cluster.start("m2");
      try (Client client = client(cluster, "m1")) {
        put(client, "k", "3");
        assertThat(get(client, "k")).isEqualTo("3");
      }
    }
  }

  private static String failure(Etcdctl etcdctl, String... arguments) throws InterruptedException {
    try {
      return etcdctl.run(arguments);
    } catch (IOException e) {
      return e.getMessage();
    }
  }
}
