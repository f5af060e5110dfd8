package io.lodestone.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares two clusters that keep their history for less time than a download takes. */
@Tag("slow")
final class SnapshotChainTest {
  private static final long BITS_PER_SECOND = 4_000_000;
  private static final ByteString TWO_SECONDS_OF_DATA = ByteString.copyFrom(new byte[1_000_000]);
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);
  private static final int KEPT_REVISIONS = 8;

  @TempDir Path folder;

  @Test
  void findsEqualClustersEqual() throws Exception {
    assertThat(compare("same", "same"))
        .hasValueSatisfying(result -> assertThat(result.equal()).isTrue());
  }

  @Test
  void namesTheKeyThatDiffers() throws Exception {
    assertThat(compare("one", "other").map(ComparisonResult::keys))
        .contains(List.of(ByteString.copyFromUtf8("key")));
  }

  private Optional<ComparisonResult> compare(String sourceValue, String destinationValue)
      throws Exception {
    Path work = Files.createDirectory(folder.resolve("work"));
    try (EtcdCluster one = start("one", sourceValue);
        EtcdCluster other = start("other", destinationValue);
        FlakyTcpProxy line = FlakyTcpProxy.to(one.endpoints().get(0));
        EtcdConnection source = EtcdConnection.open(ClientOptions.of(line.endpoint()));
        EtcdConnection destination =
            EtcdConnection.open(ClientOptions.of(other.endpoints().get(0)))) {
      line.limitBandwidth(BITS_PER_SECOND);
      ClusterComparison comparison = new ClusterComparison(source, destination, work);
      try (BackgroundTask<Optional<ComparisonResult>> running =
          BackgroundTask.start("compare", () -> comparison.keysWithoutHalting(3, Long.MAX_VALUE))) {
        await()
            .atMost(Duration.ofMinutes(1))
            .pollInterval(WRITE_INTERVAL)
            .until(
                () -> {
                  writeAndCompact(one);
                  writeAndCompact(other);
                  return running.isDone();
                });
        assertThat(work).isEmptyDirectory();
        return running.result();
      }
    }
  }

  private EtcdCluster start(String name, String value) throws Exception {
    EtcdCluster cluster = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).start();
    put(cluster, "ballast", TWO_SECONDS_OF_DATA);
    put(cluster, "key", ByteString.copyFromUtf8(value));
    return cluster;
  }

  private static void writeAndCompact(EtcdCluster cluster) {
    long oldest = put(cluster, "busy", ByteString.EMPTY) - KEPT_REVISIONS;
    if (oldest > 0) {
      KVGrpc.newBlockingStub(cluster.channel(0))
          .compact(CompactionRequest.newBuilder().setRevision(oldest).build());
    }
  }

  private static long put(EtcdCluster cluster, String key, ByteString value) {
    return KVGrpc.newBlockingStub(cluster.channel(0))
        .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value).build())
        .getHeader()
        .getRevision();
  }
}
