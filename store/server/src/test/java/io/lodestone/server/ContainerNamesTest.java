package io.lodestone.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MemberAddRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.testkit.OwnThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose hosts are called as docker compose calls them. */
@Tag("slow")
@Tag("ci")
@Tag("jdk")
final class ContainerNamesTest {
  @TempDir Path folder;

  @Test
  void membersReachEachOtherByHostsWithAnUnderscore() throws Exception {
    String names = "127.0.0.1 localhost project_etcd_1 project_etcd_2 project_etcd_3\n";
    Path hosts = Files.writeString(folder.resolve("hosts"), names);
    List<String> command =
        JavaProgram.command(
            Project.class, List.of("-Djdk.net.hosts.file=" + hosts), folder.toString());
    try (ChildProcess project = ChildProcess.start(command, Map.of(), folder.resolve("log"))) {
      assertThat(project.waitFor(120)).as(project.output()).isZero();
      assertThat(project.output()).contains("the third member has: written by the second");
    }
  }

  /** Two members, and a third that is added, in a process that knows their names. */
  static final class Project {
    private final Path folder;
    private final List<Integer> ports = FreePorts.take(6);

    private Project(Path folder) {
      this.folder = folder;
    }

    public static void main(String[] arguments) throws Exception {
      new Project(Path.of(arguments[0])).run();
      System.exit(0);
    }

    private void run() throws Exception {
      List<CompletableFuture<StoreServer>> founders = new ArrayList<>();
      for (int member = 1; member <= 2; member++) {
        int started = member;
        founders.add(OwnThread.supply(() -> start(started, 2, "new")));
      }
      founders.forEach(CompletableFuture::join);
      ManagedChannel second = channel(2);
      KVGrpc.newBlockingStub(second).put(put("k", "written by the second"));
      ClusterGrpc.newBlockingStub(second)
          .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl(3)).build());
      StoreServer third = start(3, 3, "existing");
      System.out.println("the third member has: " + get(channel(3), "k"));
      third.close();
    }

    private StoreServer start(int member, int members, String state) {
      String client = "http://127.0.0.1:" + ports.get(member - 1);
      String cluster =
          IntStream.rangeClosed(1, members)
              .mapToObj(i -> "m" + i + "=" + peerUrl(i))
              .collect(Collectors.joining(","));
      List<String> flags =
          List.of(
              "--name=m" + member,
              "--data-dir=" + folder.resolve("m" + member),
              "--listen-client-urls=" + client,
              "--advertise-client-urls=" + client,
              "--listen-peer-urls=http://127.0.0.1:" + ports.get(member + 2),
              "--initial-advertise-peer-urls=" + peerUrl(member),
              "--initial-cluster=" + cluster,
              "--initial-cluster-state=" + state);
      try {
        return StoreServer.start(StoreConfig.read(flags, Map.of()));
      } catch (IOException e) {
        throw new IllegalStateException(e);
      }
    }

    private String peerUrl(int member) {
      return "http://project_etcd_" + member + ":" + ports.get(member + 2);
    }

    private ManagedChannel channel(int member) {
      return NettyChannelBuilder.forAddress("127.0.0.1", ports.get(member - 1))
          .usePlaintext()
          .build();
    }

    private static PutRequest put(String key, String value) {
      return PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8(key))
          .setValue(ByteString.copyFromUtf8(value))
          .build();
    }

    private static String get(ManagedChannel channel, String key) {
      RangeRequest range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
      return KVGrpc.newBlockingStub(channel).range(range).getKvs(0).getValue().toStringUtf8();
    }
  }
}
