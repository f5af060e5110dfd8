package io.lodestone.backup.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.owner.ForeignBackupException;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.machine.find.AgentInstaller;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves real agents while etcd 3.5 replaces three members of 3.4, with mutual TLS. */
@NullMarked
@Tag("slow")
final class AgentMoveTest {
  private static final String LAUNCHER = "lodestone.launcher";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path folder;
  private final Closer closer = Closer.create();
  private final List<EtcdMember> voters = new ArrayList<>();
  private final List<String> members = new ArrayList<>();
  private CertificateAuthority ca;
  private Identity server;
  private AgentMachine old;
  private AgentMachine fresh;

  @BeforeEach
  void startClusterAndBackup() throws Exception {
    Optional<String> launcher =
        Optional.ofNullable(System.setProperty(LAUNCHER, "/usr/bin/lodestone"));
    closer.<Closeable>register(
        () ->
            launcher.ifPresentOrElse(
                before -> System.setProperty(LAUNCHER, before),
                () -> System.clearProperty(LAUNCHER)));
    ca = CertificateAuthority.named("ca", folder);
    server = ca.issuePkcs8("server");
    addVoter("3.4");
    old = new AgentMachine(folder.resolve("old"));
    fresh = new AgentMachine(folder.resolve("fresh"));
    old.write(
        AgentUnit.SETTINGS,
        """
        agent-id: old
        spool-directory: %s
        defaults:
          source:
            cacert: %s
            cert: %s
            key: %s
        clusters:
          shop:
            source:
              endpoints: ["%s"]    # ours
            repository: {address: %s, keyset: %s}
            keep-files: [%s]
            hash-interval: 2s
            etcd-binary: /old/etcd
        """
            .formatted(
                folder,
                old.write("/etc/kubernetes/ca.crt", Files.readString(ca.caFile())),
                old.write("/etc/kubernetes/server.crt", Files.readString(server.certificate())),
                old.write("/etc/kubernetes/server.key", Files.readString(server.key())),
                members.get(0),
                folder.resolve("repository"),
                old.write("/etc/lodestone/shop.keyset.json", Keyset.generate().toJson()),
                old.settings));
    new AgentInstaller(AgentUnit.of(old.machine, old.settings)).install();
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(LodestoneException.class)
        .untilAsserted(() -> assertBackedUp(old));
  }

  @AfterEach
  void stop() throws IOException {
    try (closer) {
      old.close();
      fresh.close();
    }
  }

  @Test
  void keepsOneHistoryThroughRollbackAndSecondMove() throws Exception {
    for (String release : List.of("3.4", "3.4", "3.5", "3.5", "3.5")) {
      addVoter(release);
    }
    List<String> added = members.subList(3, 6);
    String original = Files.readString(old.settings);
    String source = old.move.sourceSettings(members);
    String bundle = old.move.export(members);
    assertThat(fresh.move.obstacleToInstall(bundle)).isEmpty();
    configureMember(added.get(0));

    fresh.move.install(bundle, added);
    fresh.move.install(bundle, added);
    old.move.repoint(members, added, Optional.empty(), Optional.empty());
    old.move.retire(members);
    assertThat(old.runsAgent()).isFalse();
    assertThat(fresh.settings)
        .content()
        .contains("/etc/etcd/pki/ca.crt", "/etc/etcd/pki/server.key")
        .doesNotContain("/old/", "agent-id");
    assertBackedUp(fresh);

    old.move.restoreSource(members, source);
    fresh.move.uninstall();
    fresh.move.uninstall();
    assertThat(old.settings).hasContent(original);
    assertThat(fresh.settings.getParent()).isEmptyDirectory();
    assertThat(fresh.runsAgent()).isFalse();
    assertBackedUp(old);

    fresh.move.install(bundle, added);
    old.move.repoint(
        members,
        added,
        Optional.of(server.certificate().toString()),
        Optional.of(server.key().toString()));
    assertBackedUp(old);
    assertOnlyFirstBase();
    assertThat(voters).allMatch(EtcdMember::isAlive);
    for (int i = 0; i < 3; i++) {
      removeOldest();
    }
    assertThat(old.settings).content().contains("]    # ours", "key: " + server.key());
    assertBackedUp(old);
    old.move.retire(members);
    assertBackedUp(fresh);
  }

  @Test
  void sendsNoAuthStatusWhileMemberOf34IsDown() throws Exception {
    addVoter("3.5");
    addVoter("3.5");
    voters.get(0).close();
    ClientOptions source =
        ClusterValues.source(AgentSettings.read(old.settings).cluster(Optional.empty()), Map.of());
    try (EtcdConnection cluster =
        EtcdConnection.open(source.withEndpoints(List.of(Endpoint.parse(members.get(2)))))) {
      assertThat(cluster.authRevision()).isEmpty();
      removeOldest();
      await().atMost(TIMEOUT).until(() -> cluster.authRevision().isPresent());
    }
  }

  @Test
  void admitsNewMemberOfClusterWithoutKeysToCompare() throws Exception {
    addVoter("3.4");
    etcdctl("del", "--prefix", "");
    old.move.awaitBackup(members, TIMEOUT);
    AgentSettings.Cluster cluster = AgentSettings.read(old.settings).cluster(Optional.empty());
    try (Repository repository =
            Repository.open(
                ClusterValues.repository(cluster, Map.of()).open(),
                ClusterValues.repository(cluster, Map.of()).cipher());
        EtcdConnection connection = EtcdConnection.open(ClusterValues.source(cluster, Map.of()))) {
      Lineage lineage = repository.lineages().get(0);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(
                          new RepositorySource(repository, lineage)
                              .notes()
                              .newest(MemberList.SERIES, MemberList.class, 1))
                      .asString()
                      .contains(members.get(1)));
      ConfiguredCluster moved = ConfiguredCluster.here(Optional.of("shop"), members.subList(1, 2));
      ConfiguredCluster other =
          ConfiguredCluster.here(Optional.of("shop"), List.of("https://other:2379"));

      assertThat(new Ownership(repository, moved, connection::range).admit(lineage)).isTrue();
      assertThatThrownBy(() -> new Ownership(repository, other, connection::range).admit(lineage))
          .isInstanceOf(ForeignBackupException.class);
    }
  }

  @Test
  void deliversAgentToControlPlaneWithExternalEtcd() throws Exception {
    fresh.write("/pki/ca.crt", Files.readString(ca.caFile()));
    fresh.write("/pki/client.crt", Files.readString(server.certificate()));
    fresh.write("/pki/client.key", Files.readString(server.key()));
    fresh.write(
        "/etc/kubernetes/manifests/kube-apiserver.yaml",
        """
        spec:
          containers:
          - name: kube-apiserver
            command: [kube-apiserver, '--etcd-servers=https://etcd1:2379', --etcd-cafile=/pki/ca.crt, --etcd-certfile=/pki/client.crt, --etcd-keyfile=/pki/client.key]
        """);

    try (AgentUpdate update = new AgentUpdate(fresh.machine, Optional.empty(), List::of)) {
      String settings = Files.readString(old.settings);
      assertThat(
              update.check(new AgentDelivery.Bundle(AgentUnit.SETTINGS, settings, Map.of())).keys())
          .containsKey("shop");
      assertThat(update.install()).isTrue();
      update.commit();
    }

    assertThat(fresh.settings)
        .content()
        .contains("/pki/ca.crt", "/pki/client.crt", "/pki/client.key")
        .doesNotContain("/old/etcd");
    assertThat(fresh.runsAgent()).isTrue();
  }

  @Test
  void leavesOtherClustersAndSettingsAlone() throws Exception {
    List<String> other = List.of("https://127.0.0.1:" + FreePorts.take());
    String original = Files.readString(old.settings);
    String bundle = old.move.export(members);
    fresh.write(AgentUnit.SETTINGS, "mine");

    assertThat(fresh.move.obstacleToInstall(bundle).orElseThrow()).contains("already has");
    assertThatThrownBy(() -> fresh.move.install(bundle, members))
        .hasMessageContaining("already has");
    fresh.move.uninstall();
    assertThat(fresh.settings).hasContent("mine");
    assertThat(old.move.backsUp(other)).isFalse();
    assertThat(old.move.otherClusters(members)).isEmpty();
    assertThatThrownBy(() -> old.move.repoint(members, other, Optional.empty(), Optional.empty()))
        .isInstanceOf(LodestoneException.class);
    assertThat(old.settings).hasContent(original);

    Files.writeString(
        old.settings, original + "  bank: {source: {endpoints: '" + other.get(0) + "'}}\n");
    assertThat(old.move.export(members)).isEqualTo(bundle);
    assertThat(old.move.otherClusters(members)).containsExactly("bank");
    old.move.retire(members);
    assertThat(old.runsAgent()).isTrue();
  }

  @Test
  void namesWhatItDoesNotCarryOver() throws Exception {
    assertThat(fresh.move.leftOut(old.move.export(members))).isEmpty();
    old.write("/root/.aws/credentials", "[default]");
    Path absent = folder.resolve("absent");
    Files.writeString(
        old.settings,
        Files.readString(old.settings)
                .replace("keep-files: [", "keep-files: [auto, " + absent + ", ")
            + "console: {listen: '127.0.0.1:0'}\n");
    String bundle = old.move.export(members);

    assertThat(fresh.move.leftOut(bundle))
        .containsOnlyKeys("/root/.aws", "the agent's setting console", absent + " in keep-files");

    fresh.write("/root/.aws/credentials", "[default]");
    assertThat(fresh.move.leftOut(bundle)).doesNotContainKey("/root/.aws");
  }

  @Test
  void readsRepositoryWithVariablesOfUnit() throws Exception {
    Path keyset = old.settings.resolveSibling("shop.keyset.json");
    old.write(
        "/etc/lodestone/agent.env",
        ServiceEnvironment.format(Map.of("KEYS", Files.readString(keyset))));
    Files.writeString(
        old.settings, Files.readString(old.settings).replace(keyset.toString(), "'env:KEYS'"));

    old.move.awaitBackup(members, TIMEOUT);
    old.move.retire(members);

    assertThatThrownBy(() -> old.move.awaitBackup(members, Duration.ZERO))
        .hasMessageContaining("no running agent has backed up revision");
  }

  private void assertBackedUp(AgentMachine machine) throws Exception {
    etcdctl("put", "key", "value");
    machine.move.awaitBackup(members, TIMEOUT);
    AgentSettings.Cluster cluster = AgentSettings.read(machine.settings).cluster(Optional.empty());
    BackupStatus status = BackupStatus.of(cluster, Map.of(), Clock.systemUTC());
    assertThat(status.problems()).isEmpty();
    assertThat(status.warnings())
        .extracting(BackupStatus.Remark::text)
        .allMatch(text -> text.contains("no drill") || text.contains("expires"));
    assertThat(status.earlier()).isEmpty();
    assertThat(status.coverage().ranges()).hasSize(1);
  }

  /**
   * Once all members run 3.5, a base may follow for the changes of users that 3.4 does not show.
   */
  private void assertOnlyFirstBase() throws IOException {
    AgentSettings.Cluster cluster = AgentSettings.read(old.settings).cluster(Optional.empty());
    try (Repository repository =
        Repository.open(
            ClusterValues.repository(cluster, Map.of()).open(),
            ClusterValues.repository(cluster, Map.of()).cipher())) {
      assertThat(RepositoryDescriber.describe(repository, repository.lineages().get(0)).bases())
          .hasSize(1);
    }
  }

  private void configureMember(String url) throws IOException {
    fresh.write(
        "/lib/systemd/system/etcd.service",
        "[Service]\nExecStart=/usr/bin/etcd\nEnvironmentFile=/etc/etcd/member.env\n");
    fresh.write(
        "/etc/etcd/member.env",
        """
        ETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt
        ETCD_CERT_FILE=/etc/etcd/pki/server.crt
        ETCD_KEY_FILE=/etc/etcd/pki/server.key
        ETCD_ADVERTISE_CLIENT_URLS=%s
        """
            .formatted(url));
    fresh.write("/etc/etcd/pki/ca.crt", Files.readString(ca.caFile()));
    fresh.write("/etc/etcd/pki/server.crt", Files.readString(server.certificate()));
    fresh.write("/etc/etcd/pki/server.key", Files.readString(server.key()));
  }

  private void addVoter(String release) throws Exception {
    String name = "m" + members.size();
    int peerPort = FreePorts.take();
    String peerUrl = "http://127.0.0.1:" + peerPort;
    String others =
        voters.stream()
            .map(one -> "," + one.name() + "=" + one.peerUrl())
            .collect(Collectors.joining());
    List<String> flags =
        List.of(
            "--initial-cluster=" + name + "=" + peerUrl + others,
            "--initial-cluster-state=" + (voters.isEmpty() ? "new" : "existing"),
            "--initial-advertise-peer-urls=" + peerUrl,
            "--strict-reconfig-check=false",
            "--cert-file=" + server.certificate(),
            "--key-file=" + server.key(),
            "--trusted-ca-file=" + ca.caFile(),
            "--client-cert-auth");
    EtcdMember member =
        new EtcdMember(
            EtcdRelease.of(release), name, FreePorts.take(), peerPort, folder.resolve(name), flags);
    closer.<Closeable>register(member::close);
    if (voters.isEmpty()) {
      member.start();
    } else {
      etcdctl("member", "add", name, "--learner", "--peer-urls=" + peerUrl);
      member.start();
      etcdctl("member", "promote", idOf(member));
    }
    voters.add(member);
    members.add("https://" + member.endpoint());
    etcdctl("put", name, "joined");
  }

  private void removeOldest() {
    etcdctl("member", "remove", idOf(voters.remove(0)));
    etcdctl("put", "voters", String.valueOf(voters.size()));
  }

  private String idOf(EtcdMember member) {
    return etcdctl("member", "list")
        .lines()
        .filter(line -> line.contains(member.peerUrl() + ","))
        .findFirst()
        .orElseThrow()
        .replaceFirst(",.*", "");
  }

  /** Retries, since the cluster may be electing a leader or a learner catching up. */
  @CanIgnoreReturnValue
  private String etcdctl(String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                EtcdRelease.of("3.5").etcdctl().toString(),
                "--endpoints=" + members.get(members.size() - 1),
                "--cacert=" + ca.caFile(),
                "--cert=" + server.certificate(),
                "--key=" + server.key()));
    command.addAll(List.of(arguments));
    return await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> ProgramRunner.run(command), output -> true);
  }
}
