package io.lodestone.cli.production;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.cli.Cli;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.server.DataDirectorySink;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.production.ProductionCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of etcd 3.5.16 that grew by learners, so its database has stale member rows. */
@Tag("slow")
final class JoinedMembersTest {
  @TempDir Path folder;
  private ProductionCluster cluster;

  @BeforeEach
  void growAndTakeSnapshot() throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5.16");
    cluster = new ProductionCluster(release, folder, "--strict-reconfig-check=false");
    cluster.grow();
    List<String> save =
        new ArrayList<>(
            List.of(
                release.etcdctl().toString(),
                "snapshot",
                "save",
                snapshot().toString(),
                "--endpoints=" + cluster.endpoints().get(0)));
    save.addAll(cluster.tlsFlags("--"));
    ProgramRunner.run(save);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private Path snapshot() {
    return folder.resolve("snapshot.db");
  }

  private String repository() {
    return folder.resolve("backup").toString();
  }

  private RecoverySource fromSnapshot() {
    return RecoverySource.snapshot(SnapshotArchive.at(snapshot()));
  }

  private RecoverySource fromRepository() {
    return RecoverySource.repository(repository(), ContentCipher.NONE, Optional.empty());
  }

  /** Makes a machine in a folder that is set up for a member. Its programs do nothing. */
  private Machine machineOf(int member) throws IOException {
    Path root = Files.createTempDirectory(folder, "machine");
    Files.copy(cluster.caFile(), root.resolve("ca"));
    Files.copy(cluster.root().certificate(), root.resolve("cert"));
    Files.copy(cluster.root().key(), root.resolve("key"));
    Files.writeString(
        Files.createDirectories(root.resolve("etc/systemd/system")).resolve("etcd.service"),
        "[Service]\nExecStart=/usr/bin/etcd --data-dir=/data --trusted-ca-file=/ca"
            + " --cert-file=/cert --key-file=/key --name="
            + cluster.member(member).name()
            + " --initial-advertise-peer-urls="
            + cluster.member(member).peerUrl()
            + " --advertise-client-urls="
            + cluster.endpoints().get(member)
            + "\n");
    Path programs = Files.createDirectories(root.resolve("usr/bin"));
    for (String name : List.of("systemctl", "etcd")) {
      Path program = Files.writeString(programs.resolve(name), "#!/bin/sh\n");
      assertThat(program.toFile().setExecutable(true)).isTrue();
    }
    return new Machine(root, "host" + member, Optional.empty());
  }

  private static String plannedMembers(RecoverySource source, Machine machine) throws Exception {
    try (Recovery recovery = Recovery.from(source).on(machine)) {
      return InitialCluster.format(recovery.plan().plan().members());
    }
  }

  @Test
  void probesPeersOfSnapshotAndNeverGuesses() throws Exception {
    cluster.member(0).kill();
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> plannedMembers(fromSnapshot(), machineOf(0)))
                    .hasMessageContaining("still has a quorum"));

    Machine withoutCertificate = machineOf(0);
    Files.delete(withoutCertificate.resolve("/cert"));
    assertThatThrownBy(() -> plannedMembers(fromSnapshot(), withoutCertificate))
        .hasMessageContaining("needs /cert");

    Machine untrusted = machineOf(0);
    CertificateAuthority.Identity foreign =
        CertificateAuthority.named("foreign", untrusted.root(), Duration.ofDays(1))
            .issuePkcs8("root");
    Files.copy(foreign.certificate(), untrusted.resolve("/cert"), REPLACE_EXISTING);
    Files.copy(foreign.key(), untrusted.resolve("/key"), REPLACE_EXISTING);
    assertThatThrownBy(() -> plannedMembers(fromSnapshot(), untrusted))
        .hasMessageContaining("may still have a quorum");

    cluster.member(1).kill();
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(
            () -> plannedMembers(fromSnapshot(), machineOf(1)), cluster.initialCluster()::equals);

    cluster.member(2).kill();
    assertThatThrownBy(() -> plannedMembers(fromSnapshot(), machineOf(0)))
        .hasMessageContaining("cannot tell which members vote");
    Cli.Outcome refused =
        Commands.with("--from-snapshot-file=" + snapshot())
            .attempt("restore", "--data-dir=" + folder.resolve("restored"));
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).contains("--initial-cluster", cluster.member(2).peerUrl());
  }

  @Test
  @Tag("ci")
  void restoresAllVotersFromCopyOfBackup() throws Exception {
    String first = "--repository=" + folder.resolve("first");
    Commands.against(cluster).run("backup snapshot", first);
    Commands.with(first).run("backup copy", "--to=" + repository());
    cluster.member(0).kill();
    assertThatThrownBy(() -> plannedMembers(fromRepository(), machineOf(0)))
        .hasMessageContaining("a quorum");
    cluster.destroy();

    assertThat(plannedMembers(fromRepository(), machineOf(1))).isEqualTo(cluster.initialCluster());
    Commands.with("--repository=" + repository())
        .run("restore", "--data-dir=" + cluster.dataRoot());
    cluster.start();
    assertThat(cluster.etcdctl("member", "list").lines())
        .hasSize(3)
        .allMatch(line -> line.endsWith("false"));
  }

  /** Serves a recovery for the machine in the folder that its argument names. */
  static final class RemoteHost {
    public static void main(String[] arguments) throws Exception {
      Recovery.serve(
          new Machine(Path.of(arguments[0]), "remote", Optional.empty()),
          DataDirectorySink::new,
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
          new OutputStreamWriter(System.out, StandardCharsets.UTF_8));
    }

    private RemoteHost() {}
  }

  @Test
  void refusesHostsThatLeaveOutRunningMajority() throws Exception {
    cluster.member(0).kill();
    List<String> serve =
        new ArrayList<>(JavaProgram.command(RemoteHost.class, List.of("-Xmx128m")));
    serve.add(machineOf(0).root().toString());

    try (Recovery recovery = Recovery.from(fromSnapshot()).onHosts(Map.of("remote", serve))) {
      assertThatThrownBy(recovery::plan).hasMessageContaining("a quorum");
    }
  }

  @Test
  void acceptsQuorumOfMembersRecoveredByTheSamePlan() throws Exception {
    cluster.destroy();
    List<MemberSpec> members = InitialCluster.parse(cluster.initialCluster()).members();
    for (int i = 0; i < 2; i++) {
      Machine machine = machineOf(i);
      try (Recovery recovery =
          Recovery.from(fromSnapshot())
              .on(machine)
              .withMembers(members)
              .awaitingQuorum(Duration.ZERO)) {
        assertThatThrownBy(recovery::run).hasMessageContaining("no quorum yet");
      }
      Files.createDirectories(cluster.dataRoot());
      Files.move(machine.resolve("/data"), cluster.member(i).dataDir());
      cluster.member(i).start();
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> cluster.etcdctl("get", "none").isEmpty());

    try (Recovery last = Recovery.from(fromSnapshot()).on(machineOf(2)).withMembers(members)) {
      assertThat(last.plan().elsewhere()).containsExactly("m1", "m2");
    }
  }

  @Test
  void recordsMemberRemovedAfterLastBase() throws Exception {
    Restore restore = Restore.from(RestoreSource.repository(repository()));
    try (ChildProcess agent =
        Commands.against(cluster)
            .start(folder.resolve("agent.log"), "backup run", "--repository=" + repository())) {
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> restore.members().size() == 3);
      String id =
          restore.recordedMembers().members().stream()
              .filter(member -> member.name().equals("m3"))
              .findFirst()
              .orElseThrow()
              .id();
      cluster.member(2).kill();

      cluster.etcdctl("member", "remove", id);

      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () ->
                  assertThat(restore.members())
                      .extracting(MemberSpec::name)
                      .containsExactly("m1", "m2"));
      assertThat(agent.isAlive()).isTrue();
    }
  }
}
