package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.notes.MemberHealth;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the status of a backup says of the cluster's members. */
@Tag("slow")
final class MemberStatusTest {
  private static final Keyset KEYSET = Keyset.generate();

  @TempDir Path folder;
  private EtcdCluster etcd;
  private EtcdConnection connection;
  private Repository repository;
  private Lineage lineage;

  @BeforeEach
  void backUp() throws Exception {
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).members(3).start();
    connection = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
    repository =
        Repository.openOrCreate(ObjectStores.open(folder.resolve("backup").toString()), KEYSET);
    lineage = Backup.of(connection, repository).named("shop").snapshot().run().lineage();
    Files.writeString(
        folder.resolve("agent.yaml"),
        "clusters: {shop: {source: {endpoints: ['%s']}, repository: {address: %s, keyset: %s}}}"
            .formatted(
                etcd.endpoints().get(0),
                folder.resolve("backup"),
                Files.writeString(folder.resolve("keyset.json"), KEYSET.toJson())));
  }

  @AfterEach
  void stop() {
    repository.close();
    connection.close();
    etcd.close();
  }

  @Test
  void warnsOfMemberThatStaysDownAndWritesOnlyChanges() throws Exception {
    try (MemberHealthRecorder recorder = healthRecorder()) {
      recorder.poll();
      etcd.member(2).kill();
      recorder.poll();
      recorder.poll();
      assertThat(notes()).isEmpty();

      recorder.poll();
      recorder.poll();
    }
    try (MemberHealthRecorder restarted = healthRecorder()) {
      restarted.poll();
      assertThat(notes()).hasSize(1);
      assertThat(warnings()).singleElement().asString().startsWith("member m3 has not answered");

      etcd.member(2).start();
      etcd.awaitReady(2);
      restarted.poll();
    }
    assertThat(warnings()).isEmpty();
  }

  @Test
  void warnsOfMemberThatCorruptAlarmNames() throws Exception {
    long second =
        connection.memberList().stream()
            .filter(member -> member.getName().equals("m2"))
            .findFirst()
            .orElseThrow()
            .getID();
    try (MemberRecorder recorder =
        new MemberRecorder(
            connection, repository, Clock.systemUTC(), () -> lineage, Optional.empty())) {
      recorder.start();

      connection.write(
          MaintenanceGrpc.getAlarmMethod(),
          AlarmRequest.newBuilder()
              .setAction(AlarmAction.ACTIVATE)
              .setAlarm(AlarmType.CORRUPT)
              .setMemberID(second)
              .build());

      await()
          .atMost(Duration.ofSeconds(90))
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> !notes().isEmpty());
    }
    assertThat(warnings()).singleElement().asString().startsWith("member m2 has had a CORRUPT");
  }

  @Test
  void warnsOfVoterWithoutFilesOnlyIfAnotherOneHasThem() throws Exception {
    keep("backup-host", "unrelated");
    assertThat(warnings()).isEmpty();

    keep("m1.example.com", "unrelated");
    assertThat(warnings()).singleElement().asString().endsWith("of members m2, m3");

    keep(
        "second",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=\"%s\"\nETCD_INITIAL_CLUSTER=m3=%s\n"
            .formatted(etcd.member(1).peerUrl(), etcd.member(2).peerUrl()));
    assertThat(warnings()).singleElement().asString().endsWith("of member m3");

    keep("m3", "unrelated");
    assertThat(warnings()).isEmpty();
  }

  @Test
  void warnsOfVoterWhoseAgentHasStoppedCheckingItsFiles() throws Exception {
    Instant longAgo = Instant.now().minus(Duration.ofDays(3));
    for (String host : List.of("m1", "m2", "m3", "removed")) {
      repository.fileSets().add(host, new FileSet(longAgo, List.of()));
    }
    // The agent of m3 is of an earlier build, and records no checks.
    repository.fileSets().recordCheck("m1", Instant.now());
    repository.fileSets().recordCheck("m2", longAgo);
    repository.fileSets().recordCheck("removed", longAgo);
    assertThat(warnings()).singleElement().asString().contains("m2 have not been backed up since");

    keep("replacement", "ETCD_INITIAL_ADVERTISE_PEER_URLS=" + etcd.member(1).peerUrl());
    assertThat(warnings()).isEmpty();
  }

  @Test
  void failsWithoutKeysetOfEncryptedBackup() throws Exception {
    Files.writeString(
        folder.resolve("agent.yaml"),
        "clusters: {shop: {source: {endpoints: ['%s']}, repository: %s}}"
            .formatted(etcd.endpoints().get(0), folder.resolve("backup")));

    assertThatThrownBy(this::warnings).hasMessageContaining("is encrypted with key");
  }

  private void keep(String host, String settings) throws IOException {
    String content = Base64.getEncoder().encodeToString(settings.getBytes(StandardCharsets.UTF_8));
    KeptFile file = new KeptFile("/etc/default/etcd", "root", "root", 0600, Optional.of(content));
    repository.fileSets().add(host, new FileSet(Instant.now(), List.of(file)));
  }

  private MemberHealthRecorder healthRecorder() {
    return new MemberHealthRecorder(connection, repository, Clock.systemUTC(), () -> lineage);
  }

  private List<MemberHealth> notes() throws IOException {
    return new RepositorySource(repository, lineage)
        .notes()
        .newest(MemberHealth.SERIES, MemberHealth.class, 10);
  }

  private List<String> warnings() throws IOException {
    AgentSettings.Cluster cluster =
        AgentSettings.read(folder.resolve("agent.yaml")).cluster(Optional.empty());
    return BackupStatus.of(cluster, Map.of(), Clock.systemUTC()).warnings().stream()
        .map(BackupStatus.Remark::text)
        .filter(text -> text.contains("member"))
        .toList();
  }
}
