package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.LodestoneException;
import io.lodestone.cli.Cli;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.production.Applications;
import io.lodestone.testkit.production.ProductionCluster;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up a production-like cluster to a distant bucket, loses it, and restores it under its
 * running applications.
 */
@Tag("slow")
@Tag("ci")
@Tag("jdk")
final class ProductionRestoreTest {
  @TempDir Path folder;

  @Test
  void keepsApplicationsWorking() throws Exception {
    try (ProductionCluster cluster = new ProductionCluster(EtcdRelease.of("3.5.16"), folder);
        S3Server bucket = S3Server.start(Files.createDirectory(folder.resolve("s3")));
        FlakyTcpProxy link = FlakyTcpProxy.to(URI.create(bucket.endpoint()).getAuthority());
        Applications applications =
            new Applications(cluster.connectAsApp(0), Duration.ofSeconds(20))) {
      link.setRoundTrip(Duration.ofMillis(40));
      link.limitBandwidth(20_000_000);
      String address = "s3://" + bucket.bucket() + "/prod?endpoint=http://" + link.endpoint();
      Map<String, String> keys =
          Map.of(
              "AWS_ACCESS_KEY_ID", bucket.accessKey(), "AWS_SECRET_ACCESS_KEY", bucket.secretKey());
      BackupRepository backup =
          RestoreSource.repository(address)
              .withCredentials(new ObjectStoreCredentials(bucket.accessKey(), bucket.secretKey()));
      cluster.grow();
      applications.start();

      long point;
      try (ChildProcess agent =
          Cli.start(
              folder.resolve("agent.log"),
              keys,
              Commands.against(cluster)
                  .arguments("backup run --no-encryption", "--repository=" + address))) {
        awaitRevision(agent, backup, applications.write());
        applications.register(500);
        point = applications.write();
        awaitRevision(agent, backup, point);
        agent.kill();
      }
      cluster.destroy();
      Restore.from(backup)
          .at(point)
          .withMissingLeaseTtl(Duration.ofSeconds(20))
          .into(
              RestoreTarget.dataDirectories(
                  cluster.dataRoot(), InitialCluster.parse(cluster.initialCluster())))
          .withBump(RevisionBump.AUTO)
          .run();
      cluster.start();

      applications.verify(Duration.ofSeconds(90));
      assertThat(cluster.etcdctl("auth", "status")).contains("Authentication Status: true");
      assertThat(link.httpRequests()).containsKeys("PUT", "GET");
    }
  }

  private static void awaitRevision(ChildProcess agent, BackupRepository backup, long revision) {
    await()
        .failFast(() -> assertThat(agent.isAlive()).as(agent.output()).isTrue())
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptionsInstanceOf(LodestoneException.class)
        .until(() -> backup.locate(RecoveryTarget.NEWEST, warning -> {}).revision() >= revision);
  }
}
