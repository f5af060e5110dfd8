package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.repository.Repository;
import io.lodestone.repository.VerifyReport;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.Closeable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Six clusters in one agent with a small heap, while the bucket of five does not answer. */
@NullMarked
@Tag("slow")
final class SharedHeapTest {
  private static final int CLUSTERS = 6;

  private final List<EtcdCluster> clusters = new ArrayList<>();
  private final List<Repository> repositories = new ArrayList<>();
  private final long[] revisions = new long[CLUSTERS];
  private final Random random = new Random(1);

  @Test
  void keepsHealthyLogGoingWhileOthersAreStuck(@TempDir Path folder) throws Exception {
    try (FlakyBucket bucket = FlakyBucket.start(folder);
        Closer opened = Closer.create()) {
      List<String> settings =
          new ArrayList<>(List.of("spool-directory: " + folder.resolve("spool"), "clusters:"));
      for (int i = 0; i < CLUSTERS; i++) {
        String name = "cluster" + i;
        clusters.add(EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).start());
        opened.<Closeable>register(clusters.get(i)::close);
        repositories.add(bucket.open(name));
        opened.<Closeable>register(repositories.get(i)::close);
        settings.add(
            "  %s: {source: {endpoints: %s}, repository: %s}"
                .formatted(
                    name,
                    clusters.get(i).endpoints(),
                    i == 0 ? bucket.directSettings(name) : bucket.flakySettings(name)));
      }
      writeToAll(10);
      try (ChildProcess agent =
          AgentProcess.start(
              Files.write(folder.resolve("agent.yaml"), settings),
              "-Xmx112m",
              "-Xmn12m",
              "-XX:MaxDirectMemorySize=44m",
              "-XX:+ExitOnOutOfMemoryError",
              "-XX:TieredStopAtLevel=4")) {
        awaitStored(agent, CLUSTERS);

        bucket.line().silence();
        for (int round = 0; round < 3; round++) {
          writeToAll(8);
          awaitStored(agent, 1);
        }
        assertThat(FlakyBucket.ends(repositories.get(1))).doesNotContain(revisions[1]);
        bucket.line().cut();
        bucket.line().heal();

        awaitStored(agent, CLUSTERS);
      }
      assertThat(repositories.get(1).verify(VerifyReport.Progress.NONE).problems()).isEmpty();
    }
  }

  private void writeToAll(int mibEach) {
    byte[] value = new byte[256 << 10];
    for (int put = 0; put < 4 * mibEach; put++) {
      random.nextBytes(value);
      PutRequest request =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("key-" + put))
              .setValue(ByteString.copyFrom(value))
              .build();
      for (int i = 0; i < CLUSTERS; i++) {
        revisions[i] =
            KVGrpc.newBlockingStub(clusters.get(i).channel(0))
                .put(request)
                .getHeader()
                .getRevision();
      }
    }
  }

  private void awaitStored(ChildProcess agent, int firstClusters) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .failFast(
            () ->
                assertThat(agent.output())
                    .doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError"))
        .untilAsserted(
            () -> {
              for (int i = 0; i < firstClusters; i++) {
                assertThat(FlakyBucket.ends(repositories.get(i)))
                    .as("cluster %d; %s", i, agent.output())
                    .containsExactly(revisions[i]);
              }
            });
  }
}
