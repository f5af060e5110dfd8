package io.lodestone.conformance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc.KVBlockingStub;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.conformance.StoreProcess;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.testkit.MemberNetworks;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members whose names stay, and whose addresses change with every start, as the pods of a
 * Kubernetes StatefulSet with a headless service: they find each other when they begin, when they
 * are updated one by one, and when all of them come back at once.
 *
 * <p>With {@code -Dlodestone.cluster.release=3.5} the same for stock etcd.
 */
@Tag("slow")
@Timeout(600)
final class MovingAddressesTest {
  private static final int MEMBERS = 3;

  /** Less than the time for which the JDK and gRPC take a name to lead to where it did. */
  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  /** How long a JVM takes to start says nothing about names, and depends on what else runs. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;
  private static final ByteString KEY = ByteString.copyFromUtf8("last");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final ChildProcess[] pods = new ChildProcess[MEMBERS + 1];

  /** The value that was acknowledged last; empty before the first. */
  private String written = "";

  private int writes;

  @Test
  void membersFindEachOtherByName() throws Exception {
    assumeThat(MemberNetworks.isPossible()).as("root, and iproute2").isTrue();
    try (MemberNetworks network = new MemberNetworks(MEMBERS)) {
      try {
        for (int id = 1; id <= MEMBERS; id++) {
          network.leave(id);
        }
        startAll(network);
        awaitServe(network, everybody());
        for (int id = MEMBERS; id >= 1; id--) {
          int away = id;
          pods[id].close();
          network.leave(id);
          // So they miss its name.
          awaitServe(network, everybody().filter(other -> other != away));
          start(network, id);
          awaitServe(network, everybody());
        }
        for (int id = 1; id <= MEMBERS; id++) {
          pods[id].kill();
          network.leave(id);
        }
        startAll(network);
        awaitServe(network, everybody());
      } finally {
        for (ChildProcess pod : pods) {
          if (pod != null) {
            pod.kill();
          }
        }
      }
    }
  }

  /** Each one already takes part when the next one's name leads somewhere for the first time. */
  private void startAll(MemberNetworks network) throws IOException, InterruptedException {
    for (int id = 1; id <= MEMBERS; id++) {
      start(network, id);
    }
  }

  private static boolean isListening(String host) throws IOException {
    try (Socket socket = new Socket(host, PEER_PORT)) {
      return socket.isConnected();
    }
  }

  private void start(MemberNetworks network, int id) throws IOException, InterruptedException {
    network.arrive(id);
    List<String> command = new ArrayList<>(network.within(id));
    command.addAll(
        Optional.ofNullable(System.getProperty("lodestone.cluster.release"))
            .map(release -> List.of(EtcdRelease.of(release).etcd().toString()))
            .orElseGet(() -> JavaProgram.command(StoreProcess.class, List.of("-Xmx192m"))));
    command.addAll(List.of("--name", "m" + id, "--data-dir", folder.resolve("m" + id).toString()));
    command.addAll(List.of("--listen-client-urls", "http://0.0.0.0:" + CLIENT_PORT));
    command.addAll(List.of("--advertise-client-urls", url(network, id, CLIENT_PORT)));
    command.addAll(List.of("--listen-peer-urls", "http://0.0.0.0:" + PEER_PORT));
    command.addAll(List.of("--initial-advertise-peer-urls", url(network, id, PEER_PORT)));
    command.addAll(
        List.of(
            "--initial-cluster",
            IntStream.rangeClosed(1, MEMBERS)
                .mapToObj(other -> "m" + other + "=" + url(network, other, PEER_PORT))
                .collect(Collectors.joining(","))));
    pods[id] = ChildProcess.start(command, Map.of(), folder.resolve("m" + id + ".log"));
    await("member " + id + " listens to others")
        .atMost(START_TIMEOUT)
        .ignoreExceptionsInstanceOf(ConnectException.class)
        .until(() -> isListening(network.host(id)));
  }

  private static String url(MemberNetworks network, int id, int port) {
    return "http://" + network.hostName(id) + ":" + port;
  }

  private static IntStream everybody() {
    return IntStream.rangeClosed(1, MEMBERS);
  }

  /** Each of them has what was written last, and writes something else. */
  private void awaitServe(MemberNetworks network, IntStream members) {
    for (int id : members.toArray()) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(network.host(id), CLIENT_PORT).usePlaintext().build();
      try {
        assertThat(awaitAnswer(channel, id, MovingAddressesTest::read)).isEqualTo(written);
        String next = String.valueOf(++writes);
        written = awaitAnswer(channel, id, kv -> write(kv, next));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static String awaitAnswer(
      ManagedChannel channel, int id, Function<KVBlockingStub, String> call) {
    return await("member " + id + " serves")
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(
            () -> {
              channel.resetConnectBackoff();
              return call.apply(
                  KVGrpc.newBlockingStub(channel).withDeadlineAfter(8, TimeUnit.SECONDS));
            },
            Objects::nonNull);
  }

  /** Empty where there is nothing. */
  private static String read(KVBlockingStub kv) {
    return kv.range(RangeRequest.newBuilder().setKey(KEY).build()).getKvsList().stream()
        .map(found -> found.getValue().toStringUtf8())
        .collect(Collectors.joining());
  }

  private static String write(KVBlockingStub kv, String value) {
    var unused =
        kv.put(
            PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)).build());
    return value;
  }
}
