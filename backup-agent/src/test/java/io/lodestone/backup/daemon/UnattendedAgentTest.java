package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.MemberRemoveRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.backup.Backup;
import io.lodestone.backup.StopCondition;
import io.lodestone.backup.notify.WebhookServer;
import io.lodestone.backup.setup.AgentService;
import io.lodestone.backup.setup.BackupSetup;
import io.lodestone.client.ClientOptions;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes around an agent whose settings nobody updates. */
@Tag("slow")
final class UnattendedAgentTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path folder;

  private EtcdCluster start(String name, int members) throws Exception {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name))
        .members(members)
        .flags("--strict-reconfig-check=false")
        .start();
  }

  private RunningDaemon agent(List<String> endpoints, String more) throws IOException {
    return new RunningDaemon(
        folder,
        "agent",
        "clusters:",
        "  prod: {source: {endpoints: "
            + endpoints
            + "}, flush-interval: 100ms, repository: "
            + folder.resolve("repository")
            + more
            + "}");
  }

  private static long put(EtcdCluster cluster, int member) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    return await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(
            () ->
                KVGrpc.newBlockingStub(cluster.channel(member))
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .put(put)
                    .getHeader()
                    .getRevision(),
            revision -> true);
  }

  @Test
  void followsRemainingMembersAlsoAfterRestart() throws Exception {
    try (EtcdCluster etcd = start("etcd", 3)) {
      List<String> first = List.of(etcd.member(0).endpoint());
      try (RunningDaemon agent = agent(first, "")) {
        agent.awaitDurable("prod", put(etcd, 0));
        try (Repository repository =
            Repository.open(ObjectStores.open(folder.resolve("repository").toString()))) {
          await()
              .atMost(TIMEOUT)
              .until(
                  () ->
                      RecordedMembers.lastReported(
                              new RepositorySource(repository, repository.lineages().get(0)))
                          .isPresent());
        }
        long id =
            MaintenanceGrpc.newBlockingStub(etcd.channel(0))
                .status(StatusRequest.getDefaultInstance())
                .getHeader()
                .getMemberId();
        assertThat(
                ClusterGrpc.newBlockingStub(etcd.channel(1))
                    .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build())
                    .getMembersList())
            .hasSize(2);
        etcd.member(0).kill();
        agent.awaitDurable("prod", put(etcd, 1));
      }
      try (RunningDaemon restarted = agent(first, "")) {
        restarted.awaitDurable("prod", put(etcd, 1));
      }
    }
  }

  /** As after a recovery on fewer machines: this cluster has never had the lost member. */
  @Test
  void usesUnlistedMembersIfSettingsListFormerOne() throws Exception {
    try (EtcdCluster etcd = start("etcd", 3);
        RunningDaemon agent =
            agent(List.of(etcd.member(0).endpoint(), "127.0.0.1:" + FreePorts.take()), "")) {
      agent.awaitDurable("prod", put(etcd, 0));

      etcd.member(0).kill();

      agent.awaitDurable("prod", put(etcd, 1));
    }
  }

  @Test
  void trustsMajorityOverFirstEndpoint() throws Exception {
    try (EtcdCluster healthy = start("healthy", 2);
        EtcdCluster emptied = start("emptied", 1);
        RunningDaemon agent =
            agent(
                List.of(
                    emptied.member(0).endpoint(),
                    healthy.member(0).endpoint(),
                    healthy.member(1).endpoint()),
                "")) {
      agent.awaitDurable("prod", put(healthy, 0));
    }
  }

  @Test
  void reportsMissingRepositoryUntilItIsMounted() throws Exception {
    try (EtcdCluster etcd = start("etcd", 1);
        RunningDaemon agent = agent(etcd.endpoints(), ", create-repository: false")) {
      agent.awaitState("prod", "failing");
      assertThat(agent.get("/health").body()).contains("is missing");
      assertThat(folder.resolve("repository")).doesNotExist();

      OneCapture.run(etcd, folder.resolve("disk").toString(), Duration.ZERO, StopCondition.BASE);
      Files.move(folder.resolve("disk"), folder.resolve("repository"));
      agent.awaitDurable("prod", put(etcd, 0));
    }
  }

  @Test
  void failsSetupWhoseUnitWritesNothing() throws Exception {
    try (EtcdCluster etcd = start("etcd", 1)) {
      Path settings = folder.resolve("agent.yaml");
      BackupSetup.Result setup =
          BackupSetup.of(
                  ClientOptions.of(etcd.endpoints().get(0)),
                  folder.resolve("repository").toString(),
                  settings)
              .withoutEtcdSearch()
              .run();
      AgentService unit =
          new AgentService(
              new AgentUnit(
                  new Machine(folder, "host", Optional.empty()),
                  folder.resolve("lodestone"),
                  settings));
      assertThatThrownBy(() -> unit.awaitWriting(setup, Duration.ZERO))
          .hasMessageContaining("has written nothing");
    }
  }

  private String webhook(WebhookServer server) throws IOException {
    return ", notify: {webhook-file: "
        + Files.writeString(folder.resolve("webhook"), server.url("hook"))
        + "}";
  }

  @Test
  void reportsRepositoryThatWasSwappedForAnother() throws Exception {
    try (EtcdCluster etcd = start("etcd", 1);
        EtcdCluster other = start("other", 1);
        WebhookServer server = new WebhookServer()) {
      OneCapture.run(
          other, folder.resolve("repository").toString(), Duration.ZERO, StopCondition.BASE);
      for (int run = 0; run < 2; run++) {
        try (RunningDaemon agent =
            agent(etcd.endpoints(), ", create-repository: false" + webhook(server))) {
          agent.awaitDurable("prod", put(etcd, 0));
          await().atMost(TIMEOUT).until(() -> !server.bodiesOf("hook").isEmpty());
        }
      }
      assertThat(server.bodiesOf("hook"))
          .filteredOn(body -> body.contains("backup_missing"))
          .hasSize(1);
    }
  }

  @Test
  void writesNothingBelowBareMountPoint() throws Exception {
    Path mountPoint = folder.resolve("repository");
    try (EtcdCluster etcd = start("etcd", 1)) {
      OneCapture.run(etcd, mountPoint.toString(), Duration.ZERO, StopCondition.BASE);
      try (RunningDaemon agent = agent(etcd.endpoints(), ", create-repository: false")) {
        agent.awaitDurable("prod", put(etcd, 0));
        Files.move(mountPoint, folder.resolve("disk"));
        Files.createDirectory(mountPoint);
        // The audit looks every five seconds.
        await()
            .during(Duration.ofSeconds(7))
            .atMost(TIMEOUT)
            .untilAsserted(() -> assertThat(mountPoint).isEmptyDirectory());
        long revision = put(etcd, 0);
        agent.awaitState("prod", "failing");

        Files.move(folder.resolve("disk"), mountPoint, StandardCopyOption.ATOMIC_MOVE);
        agent.awaitDurable("prod", revision);
      }
    }
  }

  @Test
  void expiresEarlyIfRepositoryIsFullAtStart() throws Exception {
    try (EtcdCluster etcd = start("etcd", 1);
        SmallDisk disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), 16)) {
      Path repository =
          Files.createSymbolicLink(
              folder.resolve("repository"), Files.createDirectory(disk.root().resolve("backups")));
      byte[] value = new byte[300_000];
      new Random(1).nextBytes(value);
      var unused =
          KVGrpc.newBlockingStub(etcd.channel(0))
              .put(
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("large"))
                      .setValue(ByteString.copyFrom(value))
                      .build());
      for (int base = 0; base < 3; base++) {
        put(etcd, 0);
        Backup.of(etcd.endpoints().get(0), repository.toString()).snapshot().run();
      }
      disk.fill();
      disk.leave(DiskReserve.Space.at(repository).reserveBytes() - 8192);

      try (RunningDaemon agent = agent(etcd.endpoints(), ", keep: 2 bases")) {
        agent.awaitDurable("prod", put(etcd, 0));
      }
    }
  }
}
