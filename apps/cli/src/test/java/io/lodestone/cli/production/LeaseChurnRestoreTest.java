package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.MoreExecutors;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.leases.LeaseRules;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.production.Applications;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores and promotes while leases come and go faster than they are polled. {@code
 * -Dlodestone.leases.points=200} tries more restore points, and {@code -Dlodestone.leases.seed}
 * others.
 */
@Tag("slow")
final class LeaseChurnRestoreTest {
  private static final int POINTS = Integer.getInteger("lodestone.leases.points", 8);
  private static final int POINTS_AT_ONCE = 4;
  private static final Duration PATIENCE = LeaseRules.DEFAULT.missingTtl().plusSeconds(30);

  @TempDir Path folder;
  private EtcdCluster source;
  private Applications applications;
  private Commands backup;
  private ChildProcess agent;

  @BeforeEach
  void start() throws Exception {
    source = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start();
    applications = new Applications(source.channel(0), Duration.ofSeconds(30));
    applications.start();
    backup = Commands.with("--repository=" + folder.resolve("repository"));
    agent =
        backup.start(
            folder.resolve("agent.log"), "backup run", "--endpoints=" + source.endpoints().get(0));
    backup.awaitBackupOf(applications.write());
  }

  @AfterEach
  void stop() {
    agent.kill();
    applications.close();
    source.close();
  }

  @Test
  @Tag("ci")
  void keepsApplicationsWorkingAtRandomPoints() throws Exception {
    long first = applications.write();
    long last = first;
    for (int burst = 0; burst < 5 || last - first < 2L * POINTS; burst++) {
      applications.register(20);
      last = applications.write();
      backup.awaitBackupOf(last);
    }
    stop();

    ExecutorService threads = Executors.newFixedThreadPool(POINTS_AT_ONCE);
    try {
      Map<Long, Future<Path>> results = new TreeMap<>();
      Random random = new Random(Long.getLong("lodestone.leases.seed", 1));
      random
          .longs(first, last + 1)
          .distinct()
          .limit(POINTS)
          .forEach(point -> results.put(point, threads.submit(() -> restoreAndVerify(point))));
      results.forEach(
          (point, result) ->
              assertThat(result)
                  .as("revision %d", point)
                  .succeedsWithin(PATIENCE.multipliedBy(POINTS)));
    } finally {
      MoreExecutors.shutdownAndAwaitTermination(threads, 1, TimeUnit.MINUTES);
    }
  }

  private Path restoreAndVerify(long point) throws Exception {
    Path root = folder.resolve("at-" + point);
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), root);
    backup.run(
        "restore",
        "--at=" + point,
        "--bump-revision=auto",
        "--missing-lease-ttl=15s",
        "--data-dir=" + root,
        "--initial-cluster=m1=" + plan.peerUrls().get("m1"));
    try (EtcdCluster restored = plan.start();
        Applications resumed = applications.resumeAt(restored.channel(0), point)) {
      resumed.verify(PATIENCE);
    }
    DurableFiles.deleteTree(root);
    return root;
  }

  @Test
  @Tag("ci")
  void keepsApplicationsWorkingAfterReplicaPromotion() throws Exception {
    promoteAndVerify("--endpoints=" + source.endpoints().get(0));
  }

  @Test
  void keepsApplicationsWorkingAfterStandbyPromotion() throws Exception {
    promoteAndVerify("--from-repository=" + folder.resolve("repository"), "--follow");
  }

  private void promoteAndVerify(String... upstream) throws Exception {
    String address = "127.0.0.1:" + FreePorts.take();
    try (ChildProcess replica =
            Commands.with(upstream)
                .start(
                    folder.resolve("replica.log"),
                    "replica",
                    "--data-dir=" + folder.resolve("replica"),
                    "--listen-client-urls=http://" + address);
        EtcdConnection copy = EtcdConnection.open(ClientOptions.of(address))) {
      awaitRevision(copy, applications.write());
      applications.register(100);
      awaitRevision(copy, applications.write());
      source.member(0).kill();
      agent.kill();

      Commands.with("--replica=" + address).run("replica promote", "--force");
      applications.moveTo(copy.channel(copy.endpoints().get(0)));

      applications.verify(PATIENCE);
      assertThat(replica.isAlive()).isTrue();
    }
  }

  private static void awaitRevision(EtcdConnection copy, long revision) {
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(LodestoneException.class)
        .until(() -> copy.appliedRevision(copy.endpoints().get(0)) >= revision);
  }
}
