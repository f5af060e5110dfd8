package io.lodestone.replica;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ReplicaBuilderTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir static Path shared;
  private static EtcdCluster source;

  @TempDir Path folder;

  @BeforeAll
  static void startSource() throws Exception {
    source = EtcdCluster.of(EtcdRelease.of("3.5"), shared).start();
  }

  @AfterAll
  static void stopSource() {
    source.close();
  }

  /** Returns the revision of the put. */
  private static long put(String key) throws Exception {
    source.etcdctl("put", key, "value");
    try (EtcdConnection cluster =
        EtcdConnection.open(ClientOptions.of(source.endpoints().get(0)))) {
      return cluster.revision();
    }
  }

  private final String url = "http://127.0.0.1:" + FreePorts.take();
  private final List<String> served = new CopyOnWriteArrayList<>();
  private final AtomicLong reached = new AtomicLong();

  private ReplicaBuilder replicaOf(EtcdCluster cluster) {
    return Replica.builder(cluster.endpoints().get(0))
        .dataDir(folder.resolve("replica"))
        .listenClientUrls(url)
        .listener(
            new ReplicaListener() {
              @Override
              public void serving(List<String> clientUrls, long revision) {
                served.addAll(clientUrls);
              }

              @Override
              public void reached(long revision) {
                reached.set(revision);
              }
            });
  }

  @Test
  void theNextRunContinuesAfterAnInterrupt() throws Exception {
    Replica replica = replicaOf(source).build();
    FutureTask<Replica> run =
        new FutureTask<>(
            () -> {
              replica.run();
              return replica;
            });
    Thread thread = new Thread(run);
    thread.start();
    await().atMost(TIMEOUT).until(() -> served.contains(url));

    thread.interrupt();

    assertThatThrownBy(run::get).hasCauseInstanceOf(InterruptedException.class);
    long last = put("a");
    try (RunningJob job = replicaOf(source).build().start()) {
      await().atMost(TIMEOUT).until(() -> reached.get() == last || !job.isRunning());
    }
  }

  @Test
  void theCopyOfAnotherClusterIsAMismatch() throws Exception {
    try (RunningJob job = replicaOf(source).build().start()) {
      await().atMost(TIMEOUT).until(() -> served.contains(url) || !job.isRunning());
    }
    try (EtcdCluster other =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("other")).start()) {
      assertThatThrownBy(replicaOf(other).build()::run).isInstanceOf(SourceMismatchException.class);
    }
  }

  @Test
  void aLearnerNeedsItsPeerUrls() {
    assertThatThrownBy(replicaOf(source).mode(ReplicaMode.RAFT)::build)
        .hasMessageContaining("--listen-peer-urls");
  }
}
