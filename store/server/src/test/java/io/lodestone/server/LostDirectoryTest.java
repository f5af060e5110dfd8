package io.lodestone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.testkit.CrashDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A store whose files somebody takes away would acknowledge what nobody finds again. */
class LostDirectoryTest {
  /** etcd's time. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int DISK_MIB = 256;

  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  @TempDir Path folder;

  private enum Accident {
    DELETED {
      @Override
      void happen(Path data) throws IOException {
        DurableFiles.deleteTree(data);
      }
    },
    MOVED {
      @Override
      void happen(Path data) throws IOException {
        Files.move(data, data.resolveSibling("elsewhere"));
      }
    },
    REPLACED {
      @Override
      void happen(Path data) throws IOException {
        MOVED.happen(data);
        copy(data.resolveSibling("elsewhere"), data);
      }
    },
    ENGINE_DELETED {
      @Override
      void happen(Path data) throws IOException {
        DurableFiles.deleteTree(new DataDirectory(data).engine());
      }
    };

    abstract void happen(Path data) throws IOException;

    private static void copy(Path from, Path to) throws IOException {
      try (var files = Files.walk(from)) {
        for (Path file : files.toList()) {
          Files.copy(file, to.resolve(from.relativize(file).toString()));
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Accident.class)
  void aLoneStoreEnds(Accident accident) throws Exception {
    try (StoreServer store = start("m1")) {
      accident.happen(folder.resolve("m1"));

      assertEnds(store);
    }
  }

  @Test
  void aMemberOfSeveralEnds() throws Exception {
    List<Integer> ports = FreePorts.take(2);
    String url = "http://127.0.0.1:";
    String cluster = "m1=" + url + ports.get(0) + ",m2=" + url + ports.get(1);
    try (StoreServer first = start("m1", peer(url + ports.get(0), cluster));
        StoreServer second = start("m2", peer(url + ports.get(1), cluster))) {
      DurableFiles.deleteTree(new DataDirectory(folder.resolve("m1")).raft());
      DurableFiles.deleteTree(new DataDirectory(folder.resolve("m2")).engine());

      assertEnds(first);
      assertEnds(second);
    }
  }

  /** Reads would go on, and whoever looks after it would see nothing wrong. */
  @Test
  void aLoneStoreWhoseDiskTakesNothingMoreEnds() throws Exception {
    assumeThat(CrashDisk.isPossible()).as("root, and a loop device").isTrue();
    try (CrashDisk disk = CrashDisk.make(folder.resolve("disk"), DISK_MIB)) {
      try (StoreServer store = start(disk.root().resolve("m1"), "m1")) {
        disk.crash();

        assertThatThrownBy(() -> put(store)).isInstanceOf(StatusRuntimeException.class);

        assertThat(store.ended()).failsWithin(TIMEOUT);
      }
    }
  }

  private static void put(StoreServer store) {
    ListenUrl url = store.clientUrls().get(0);
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(url.host(), url.port()).usePlaintext().build();
    try {
      var unused = KVGrpc.newBlockingStub(channel).put(PUT);
    } finally {
      channel.shutdownNow();
    }
  }

  private static String[] peer(String url, String cluster) {
    return new String[] {
      "--listen-peer-urls=" + url,
      "--initial-advertise-peer-urls=" + url,
      "--initial-cluster=" + cluster
    };
  }

  private StoreServer start(String name, String... flags) throws IOException {
    return start(folder.resolve(name), name, flags);
  }

  private static StoreServer start(Path data, String name, String... flags) throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--name=" + name,
                "--data-dir=" + data,
                "--listen-client-urls=http://127.0.0.1:0",
                "--advertise-client-urls=http://127.0.0.1:0"));
    all.addAll(
        flags.length == 0 ? List.of("--listen-peer-urls=http://127.0.0.1:0") : List.of(flags));
    return StoreServer.start(StoreConfig.read(all, Map.of()));
  }

  private static void assertEnds(StoreServer store) {
    assertThat(store.ended())
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .havingRootCause()
        .isInstanceOf(LodestoneException.class)
        .withMessageContaining("while it was in use");
  }
}
