package io.lodestone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc.KVBlockingStub;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code --quota-backend-bytes} limits: the size of the store as a database of etcd. */
final class QuotaTest {
  private static final EtcdRelease ETCD = EtcdRelease.of("3.5");
  private static final long QUOTA_BYTES = 4 << 20;
  private static final String QUOTA = "--quota-backend-bytes=" + QUOTA_BYTES;

  /** Of small keys, services, pods and one large map, as Kubernetes has them side by side. */
  private static final int[] VALUE_BYTES = {100, 450, 450, 1500, 6000, 102_400};

  @TempDir Path folder;

  @Test
  void aSnapshotOfAFullStoreIsServedByEtcdWithTheSameQuota() throws Exception {
    Path file = folder.resolve("snapshot.db");
    try (EmbeddedStore store = EmbeddedStore.builder().flags(QUOTA).start()) {
      fill(store.target());
      new Etcdctl(ETCD, store).run("snapshot", "save", file.toString());
    }
    assertThat(Files.size(file)).isBetween(QUOTA_BYTES * 98 / 100, QUOTA_BYTES);

    EtcdCluster.Plan plan = EtcdCluster.of(ETCD, folder.resolve("etcd")).flags(QUOTA);
    restore(file, plan);
    try (EtcdCluster etcd = plan.start()) {
      assertThat(etcd.etcdctl("put", "one", "more")).contains("OK");
      assertThat(etcd.etcdctl("alarm", "list")).isEmpty();
    }
  }

  /** Puts compressible values until there is no room for another one of some size. */
  private static void fill(String target) {
    ManagedChannel channel = NettyChannelBuilder.forTarget(target).usePlaintext().build();
    try {
      KVBlockingStub keys = KVGrpc.newBlockingStub(channel);
      Random random = new Random(7);
      int put = 0;
      while (sizeBytes(channel) < QUOTA_BYTES - 110_000) {
        keys.put(pod(put++, VALUE_BYTES[random.nextInt(VALUE_BYTES.length)]));
      }
      keys.put(pod(put, (int) (QUOTA_BYTES - sizeBytes(channel)) - 30_000));
      assertThatThrownBy(() -> keys.put(pod(0, 30_000)))
          .hasMessageContaining("etcdserver: mvcc: database space exceeded");
    } finally {
      channel.shutdownNow();
    }
  }

  private static long sizeBytes(ManagedChannel channel) {
    return MaintenanceGrpc.newBlockingStub(channel)
        .status(StatusRequest.getDefaultInstance())
        .getDbSize();
  }

  private static PutRequest pod(int number, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("/registry/pods/" + number))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static void restore(Path file, EtcdCluster.Plan plan) throws Exception {
    String url = plan.peerUrls().get("m1");
    Files.createDirectories(plan.dataDir("m1").getParent());
    ProgramRunner.run(
        List.of(
            ETCD.snapshotTool().toString(),
            "snapshot",
            "restore",
            file.toString(),
            "--name=m1",
            "--data-dir=" + plan.dataDir("m1"),
            "--initial-cluster=m1=" + url,
            "--initial-advertise-peer-urls=" + url,
            "--initial-cluster-token=" + plan.token()));
  }
}
