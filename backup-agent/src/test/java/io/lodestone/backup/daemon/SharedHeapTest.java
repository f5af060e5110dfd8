package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.backup.Backup;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.Closeable;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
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

/**
 * Several clusters in one agent with a small heap, while the bucket of all but one does not answer.
 */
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
      assertThat(
              RepositoryVerifier.verify(repositories.get(1), VerifyReport.Progress.NONE).problems())
          .isEmpty();
    }
  }

  @Test
  void runsTasksWhileAnotherClustersCopyHangs(@TempDir Path folder) throws Exception {
    Path copyFolder = folder.resolve("copy");
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        EtcdCluster stuck = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("a")).start();
        EtcdCluster healthy = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("b")).start();
        Repository copy = Repository.openOrCreate(ObjectStores.open(copyFolder.toString()))) {
      // With an empty repository, the agent would ask the bucket before it has any task.
      Backup.of(stuck.endpoints().get(0), folder.resolve("stuck").toString())
          .spoolDirectory(folder.resolve("first"))
          .snapshot()
          .run();
      silent.setSoTimeout(120_000);
      String bucket =
          "{address: 's3://copy/prod?region=us-east-1&endpoint=http://127.0.0.1:%s', access-key-file: %s, secret-key-file: %<s}"
              .formatted(silent.getLocalPort(), Files.writeString(folder.resolve("key"), "unused"));
      List<String> settings =
          List.of(
              "spool-directory: " + folder.resolve("spool"),
              "clusters:",
              copyingCluster("stuck", stuck, folder, bucket),
              copyingCluster("healthy", healthy, folder, copyFolder.toString()));
      // This heap has room for one task.
      try (ChildProcess agent =
              AgentProcess.start(Files.write(folder.resolve("agent.yaml"), settings), "-Xmx112m");
          Socket unanswered = silent.accept()) {
        assertThat(unanswered.getInputStream().read()).as("the start of a request").isPositive();
        for (long revision : List.of(2L, 3L, 4L)) {
          healthy.etcdctl("put", "key", "value");
          await()
              .atMost(Duration.ofSeconds(45))
              .pollInterval(Duration.ofMillis(500))
              .untilAsserted(
                  () ->
                      assertThat(FlakyBucket.ends(copy))
                          .as("%s", agent.output())
                          .containsExactly(revision));
        }
      }
    }
  }

  private static String copyingCluster(String name, EtcdCluster etcd, Path folder, String copy) {
    return "  %s: {source: {endpoints: %s}, repository: %s, copy-to: %s, accept: [lost-encryption], schedules: {copy: every 1s}}"
        .formatted(name, etcd.endpoints(), folder.resolve(name), copy);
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
