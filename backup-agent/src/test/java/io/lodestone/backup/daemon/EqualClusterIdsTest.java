package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.backup.Backup;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.owner.ForeignBackupException;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two unrelated servers with one cluster id, which are backed up into one repository. */
@Tag("slow")
final class EqualClusterIdsTest {
  private static final Clock CLOCK = Clock.systemUTC();

  @TempDir Path folder;
  private EtcdCluster shop;
  private EtcdCluster mill;
  private Repository repository;

  @BeforeEach
  void start() throws Exception {
    String peer = "http://127.0.0.1:" + FreePorts.take(1).get(0);
    shop = server("shop", peer);
    mill = server("mill", peer);
    repository = Repository.openOrCreate(ObjectStores.open(address()));
  }

  @AfterEach
  void stop() {
    shop.close();
    mill.close();
    repository.close();
  }

  @Test
  @Tag("ci")
  void refusesSecondClusterInAgentStatusAndRestore() throws Exception {
    try (RunningDaemon first =
        new RunningDaemon(folder, "first", "clusters:", section("shop", shop))) {
      first.awaitDurable("shop", 3);
      try (RunningDaemon second =
          new RunningDaemon(folder, "second", "clusters:", section("mill", mill))) {
        second.awaitState("mill", "failing");

        assertThat(second.get("/health").body()).contains("belongs to cluster shop");
      }
    }
    assertThat(status("shop", shop).problems()).isEmpty();
    assertThatThrownBy(() -> status("mill", mill)).hasMessageContaining("belongs to cluster shop");
    assertThatThrownBy(() -> toRestore("mill", mill))
        .hasMessageContaining("no backup of cluster mill");
  }

  @Test
  void refusesOneOfTwoClustersOfOneAgent() throws Exception {
    try (RunningDaemon agent =
        new RunningDaemon(
            folder, "both", "clusters:", section("shop", shop), section("mill", mill))) {
      await()
          .atMost(Duration.ofSeconds(40))
          .untilAsserted(
              () ->
                  assertThat(agent.get("/health").body())
                      .contains("writing", "belongs to cluster"));
    }
    assertThat(repository.lineages()).hasSize(1);
  }

  @Test
  void refusesClusterWithSameNameAfterCompactionWhileFirstAgentIsDown() throws Exception {
    Lineage lineage = backup(shop).named("default").run().lineage();
    mill.etcdctl("put", "later", "1");
    mill.etcdctl("compact", "4");

    assertThatThrownBy(() -> status("default", mill)).isInstanceOf(ForeignBackupException.class);
    assertThatThrownBy(backup(mill).named("default")::run)
        .isInstanceOf(ForeignBackupException.class);
    assertThatThrownBy(backup(mill).snapshot().takeOver()::run)
        .isInstanceOf(ForeignBackupException.class);
    assertThatThrownBy(() -> toRestore("default", mill)).isInstanceOf(LineageChoiceException.class);
    assertThat(toRestore("default", shop)).isEqualTo(lineage);
  }

  @Test
  void protectsLineageWithoutOwnerRecord() throws Exception {
    Lineage lineage = backup(shop).run().lineage();
    Files.delete(folder.resolve("repository/lineages/" + lineage + "/owner.json"));

    assertThatThrownBy(backup(mill).named("mill")::run).isInstanceOf(ForeignBackupException.class);
    assertThat(backup(shop).named("shop").run().lineage()).isEqualTo(lineage);
    assertThat(new OwnerRecords(repository.origins()).read(lineage).name()).contains("shop");
  }

  @Test
  void continuesLineageOfRenamedClusterFromAnotherHost() throws Exception {
    Lineage lineage = backup(shop).named("shop").run().lineage();
    shop.etcdctl("put", "later", "1");
    shop.etcdctl("compact", "4");

    Path owner = folder.resolve("repository/lineages/" + lineage + "/owner.json");
    Files.writeString(
        owner, Files.readString(owner).replace('"' + ThisHost.name() + '"', "\"elsewhere\""));
    assertThat(new OwnerRecords(repository.origins()).read(lineage).describe())
        .contains("on elsewhere");

    backup(shop).named("store").run();

    assertThat(repository.lineages()).containsExactly(lineage);
    assertThat(new LineageResolver(repository, CLOCK).describe(lineage)).contains("cluster store");
    assertThat(toRestore("shop", shop)).isEqualTo(lineage);
  }

  @Test
  void reportsLossOnceRefusedClusterIsConfirmed() throws Exception {
    backup(shop).named("shop").run();
    shop.etcdctl("put", "later", "1");
    backup(shop).named("shop").run();
    assertThatThrownBy(backup(mill).named("shop")::run).isInstanceOf(ForeignBackupException.class);

    backup(mill).named("shop").sameCluster().run();

    assertThat(backup(mill).named("shop").run().lineage().timeline()).isEqualTo(2);
    assertThat(status("shop", mill).verdict().has(BackupVerdict.Kind.DATA_LOST)).isTrue();
  }

  @Test
  void choosesLineageByNameWhileClustersAreDownAlsoInCopy() throws Exception {
    Lineage ofShop = backup(shop).named("shop").run().lineage();
    Lineage ofFarm;
    try (EtcdCluster farm = server("farm", "http://127.0.0.1:" + FreePorts.take(1).get(0))) {
      ofFarm = backup(farm).named("farm").run().lineage();
    }
    shop.close();

    assertThat(toRestore("shop", shop)).isEqualTo(ofShop);
    try (Repository copy =
        Repository.openOrCreate(ObjectStores.open("file:" + folder.resolve("copy")))) {
      for (Lineage lineage : repository.lineages()) {
        LineageCopier.copy(
            repository,
            copy,
            lineage,
            new RepositoryCopySettings(
                WriterIdentity.here("copy"), 1, WriterSettings.DEFAULT, bytes -> {}));
      }
      assertThat(new LineageResolver(copy, CLOCK).naming(Optional.of("cluster:farm")).current())
          .isEqualTo(ofFarm);
    }
  }

  @Test
  void keepsRefusingClusterWithEqualSettingsOnAnotherHost() throws Exception {
    Lineage lineage = backup(shop).run().lineage();
    ConfiguredCluster first =
        new ConfiguredCluster(Optional.of("default"), "one", List.of("http://etcd:2379"));
    ConfiguredCluster second = new ConfiguredCluster(first.name(), "two", first.endpoints());
    try (EtcdConnection connection =
        EtcdConnection.open(ClientOptions.of(mill.endpoints().get(0)))) {
      new Ownership(repository, first, connection::range).record(lineage);
      Ownership ownership = new Ownership(repository, second, connection::range);

      assertThatThrownBy(() -> ownership.refuseIfDifferent(lineage))
          .isInstanceOf(ForeignBackupException.class);
      assertThatThrownBy(() -> ownership.admit(lineage)).isInstanceOf(ForeignBackupException.class);
      assertThat(new OwnerRecords(repository.origins()).read(lineage).recognizes(first)).isTrue();
    }
  }

  /** The last write is the same on all servers, so that it alone cannot tell them apart. */
  private EtcdCluster server(String name, String peer) throws Exception {
    EtcdCluster etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name))
            .token("etcd-cluster")
            .flags("--initial-advertise-peer-urls=" + peer, "--initial-cluster=m1=" + peer)
            .start();
    etcd.etcdctl("put", "owner", name);
    etcd.etcdctl("put", "ready", "true");
    return etcd;
  }

  private String address() {
    return "file:" + folder.resolve("repository");
  }

  private Backup backup(EtcdCluster etcd) {
    return Backup.of(etcd.endpoints().get(0), address()).spoolDirectory(folder).untilCaughtUp();
  }

  private String section(String name, EtcdCluster etcd) {
    return "  "
        + name
        + ": {source: {endpoints: '"
        + etcd.endpoints().get(0)
        + "'}, repository: '"
        + address()
        + "'}";
  }

  private AgentSettings.Cluster settings(String name, EtcdCluster etcd) throws IOException {
    Path file =
        Files.writeString(folder.resolve("reader.yaml"), "clusters:\n" + section(name, etcd));
    return AgentSettings.read(file).cluster(Optional.empty());
  }

  private BackupStatus status(String name, EtcdCluster etcd) throws IOException {
    return BackupStatus.of(settings(name, etcd), Map.of(), CLOCK);
  }

  private Lineage toRestore(String name, EtcdCluster etcd) throws IOException {
    return new LineageResolver(
            repository.forCluster(Optional.of(settings(name, etcd).identity())), CLOCK)
        .toRestore(RecoveryTarget.NEWEST)
        .lineage();
  }
}
