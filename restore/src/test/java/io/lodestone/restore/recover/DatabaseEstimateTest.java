package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.source.RecoveryTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class DatabaseEstimateTest {
  @TempDir Path folder;

  @Test
  void estimatesRestoredSizeOfDataThatCompressWell() throws Exception {
    try (RepairedCluster cluster =
        new RepairedCluster("3.5", folder, folder.resolve("backup"), 1)) {
      for (int i = 0; i < 200; i++) {
        var unused =
            KVGrpc.newBlockingStub(cluster.etcd.channel(0))
                .put(
                    PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key" + i))
                        .setValue(ByteString.copyFromUtf8("v".repeat(100_000)))
                        .build());
      }
      cluster.backUp();
      cluster.wipe(0);
      long estimate;
      try (RecoverySource source =
          RecoverySource.repository(
              cluster.repository.toString(), ContentCipher.NONE, Optional.empty())) {
        estimate = source.estimateDatabaseBytes(source.offer(RecoveryTarget.NEWEST).point());
      }

      cluster.repair(0);

      assertThat(estimate).isCloseTo(Files.size(cluster.database(0)), withinPercentage(20));
    }
  }
}
