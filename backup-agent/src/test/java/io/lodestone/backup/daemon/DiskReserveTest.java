package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.backup.Backup;
import io.lodestone.backup.notify.WebhookServer;
import io.lodestone.client.FollowOptions;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.drill.RepositoryDrill;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs on a disk that still has room, but only within its reserve. */
@NullMarked
@Tag("slow")
final class DiskReserveTest {
  private static final String REFUSAL = "must stay free for etcd";
  private static final long FREE_BYTES = 12 << 20;

  private final Random random = new Random(1);
  private Path folder;
  private SmallDisk disk;
  private EtcdCluster etcd;

  @BeforeEach
  void start(@TempDir Path temporary) throws Exception {
    folder = temporary;
    disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), 100);
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
  }

  @AfterEach
  void stop() throws Exception {
    etcd.close();
    disk.close();
  }

  @Test
  void agentStopsNotifiesAndHealsAfterGap() throws Exception {
    try (WebhookServer server = new WebhookServer();
        RunningDaemon agent =
            new RunningDaemon(
                disk.root(),
                "one",
                "clusters:",
                "  prod:",
                "    source: {endpoints: " + etcd.endpoints() + "}",
                "    repository: " + disk.root().resolve("repository"),
                "    flush-interval: 100ms",
                "    notify:",
                "      webhook-file: "
                    + Files.writeString(folder.resolve("url"), server.url("hook")))) {
      agent.awaitDurable("prod", putMegabytes(1));
      fillIntoReserve();

      etcd.etcdctl("compact", "--physical", Long.toString(putMegabytes(70)));
      etcd.etcdctl("defrag");
      awaitAlert(server, "broken");
      agent.awaitState("prod", "failing");
      assertThat(disk.root().toFile().getUsableSpace()).isGreaterThan(FREE_BYTES - (3 << 20));

      disk.makeRoom();
      agent.awaitDurable("prod", putMegabytes(1));
      awaitAlert(server, "healed");
    }
  }

  @Test
  void refusesSnapshotAndDrillButAllowsRestore() throws Exception {
    long unused = putMegabytes(3);
    String address = folder.resolve("repository").toString();
    Backup.of(etcd.endpoints().get(0), address).snapshot().run();
    fillIntoReserve();

    assertThatThrownBy(
            () ->
                Backup.of(etcd.endpoints().get(0), address)
                    .following(FollowOptions.in(disk.root()))
                    .snapshot()
                    .run())
        .hasMessageContaining(REFUSAL);
    try (Repository repository = Repository.open(ObjectStores.open(address))) {
      var lineage = repository.lineages().get(0);
      assertThatThrownBy(
              () ->
                  new RepositoryDrill(repository, disk.root(), Optional.empty(), rows -> {})
                      .run(lineage))
          .hasMessageContaining(REFUSAL);
      assertThat(BackupVerdict.read(repository, lineage).problem()).isEmpty();
    }
    assertThat(disk.root().toFile().getUsableSpace()).isEqualTo(FREE_BYTES);

    Path restored = disk.root().resolve("restored.db");
    Restore.from(RestoreSource.repository(address))
        .into(RestoreTarget.snapshotFile(restored))
        .run();
    assertThat(Files.size(restored)).isGreaterThan(3_000_000);
  }

  private void fillIntoReserve() throws Exception {
    disk.fill();
    disk.leave(FREE_BYTES);
  }

  /** Overwrites one key, and returns the last revision. */
  private long putMegabytes(int count) {
    byte[] value = new byte[1_000_000];
    long revision = 0;
    for (int i = 0; i < count; i++) {
      random.nextBytes(value);
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("key"))
              .setValue(ByteString.copyFrom(value))
              .build();
      revision = KVGrpc.newBlockingStub(etcd.channel(0)).put(put).getHeader().getRevision();
    }
    return revision;
  }

  private static void awaitAlert(WebhookServer server, String event) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(server.bodiesOf("hook"))
                    .anySatisfy(
                        body ->
                            assertThat(body)
                                .contains("\"event\":\"" + event, "\"kind\":\"disk_reserve")));
  }
}
