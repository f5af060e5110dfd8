package io.lodestone.e2e.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberRemoveRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.e2e.lab.SystemdMachine;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.production.ProductionCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejoins the founding member of a cluster with TLS and authentication, whose settings name no
 * other member. It runs under a real systemd, set up as Debian's package does it.
 */
@Tag("slow")
@EnabledIf("io.lodestone.e2e.lab.SystemdMachine#isPossible")
final class RecoverRejoinTest {
  private static final Logger LOG = LoggerFactory.getLogger(RecoverRejoinTest.class);
  private static final String RECOVER = "lodestone recover --yes --quorum-timeout=1m";
  private static final String SETTINGS = "/etc/default/etcd";
  private static final String DATA = "/var/lib/etcd/default";

  @TempDir Path folder;
  private ProductionCluster cluster;
  private SystemdMachine machine;

  private void start(String version, String... flags) throws Exception {
    EtcdRelease release = EtcdRelease.of(version);
    cluster = new ProductionCluster(release, folder, flags);
    machine = new SystemdMachine(folder.resolve("machine"), "m1");
    cluster.grow();
    cluster.etcdctl("put", "precious", "original-value");
    Files.copy(
        release.etcd(), machine.path("/usr/local/bin/etcd"), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(cluster.caFile(), Files.createDirectories(machine.path("/etc/etcd")).resolve("ca"));
    Files.copy(cluster.root().certificate(), machine.path("/etc/etcd/cert"));
    Files.copy(cluster.root().key(), machine.path("/etc/etcd/key"));
    machine.unit(
        "etcd",
        "Environment=ETCD_NAME=%H ETCD_DATA_DIR="
            + DATA
            + "\nEnvironmentFile=-/etc/default/%p\nType=notify\nUser=etcd\nExecStart=/usr/local/bin/etcd\n");
    String tls =
        "ETCD_CERT_FILE=/etc/etcd/cert\nETCD_KEY_FILE=/etc/etcd/key\nETCD_TRUSTED_CA_FILE=/etc/etcd/ca\nETCD_CLIENT_CERT_AUTH=true\n";
    machine.write(
        SETTINGS,
        tls
            + tls.replace("ETCD_", "ETCD_PEER_")
            + """
      ETCD_LISTEN_PEER_URLS=%1$s
      ETCD_INITIAL_ADVERTISE_PEER_URLS=%1$s
      ETCD_INITIAL_CLUSTER=m1=%1$s
      ETCD_LISTEN_CLIENT_URLS=%2$s
      ETCD_ADVERTISE_CLIENT_URLS=%2$s
      """
                .formatted(cluster.member(0).peerUrl(), cluster.endpoints().get(0)));
    machine.boot();
    cluster.member(0).kill();
    machine.run(
        "mkdir /var/lib/etcd && cp -r %s %s && chown -R etcd /var/lib/etcd /etc/etcd && systemctl start etcd"
            .formatted(cluster.member(0).dataDir(), DATA));
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
    machine.close();
  }

  private EtcdConnection connect(int member) {
    return EtcdConnection.open(
        ClientOptions.of(cluster.endpoints().get(member))
            .withTls(
                TlsOptions.trusting(cluster.caFile())
                    .withClientCertificate(cluster.root().certificate(), cluster.root().key())));
  }

  private String via() {
    return " --via=" + cluster.endpoints().get(1);
  }

  private void assertRejoined() throws Exception {
    try (EtcdConnection own = connect(0);
        EtcdConnection other = connect(1)) {
      assertThat(own.clusterId()).isEqualTo(other.clusterId());
      assertThat(own.memberList()).hasSize(3).noneMatch(Member::getIsLearner);
      cluster.member(2).kill();
      await("a write that needs the new member's vote")
          .atMost(SystemdMachine.TIMEOUT)
          .ignoreExceptions()
          .until(() -> put(own, "after") > 0);
      assertThat(
              own.range(
                      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("precious")).build())
                  .getKvs(0)
                  .getValue()
                  .toStringUtf8())
          .isEqualTo("original-value");
    }
  }

  @CanIgnoreReturnValue
  private static long put(EtcdConnection member, String key) {
    return member
        .write(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
        .getHeader()
        .getRevision();
  }

  private static void changeStoredValue(Path dataDirectory) throws IOException {
    Path database = dataDirectory.resolve("member/snap/db");
    String bytes = Files.readString(database, StandardCharsets.ISO_8859_1);
    assertThat(bytes.contains("original-value")).isTrue();
    Files.writeString(
        database, bytes.replace("original-value", "diverged-value"), StandardCharsets.ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5.16", "3.5"})
  void rejoinsFounderThatRestartedEmptyWhileClientsWrite(String version) throws Exception {
    start(version);
    // After an earlier recovery, the ids that its settings lead to are not the cluster's.
    machine.run("echo ETCD_INITIAL_CLUSTER_TOKEN=earlier >>" + SETTINGS);
    machine.run("systemctl stop etcd; rm -r " + DATA + "; systemctl start etcd");
    AtomicBoolean done = new AtomicBoolean();
    try (EtcdConnection other = connect(1);
        EtcdConnection own = connect(0);
        BackgroundTask<Long> writer =
            BackgroundTask.start(
                "writer",
                () -> {
                  AtomicLong count = new AtomicLong();
                  await("the end of the rejoin")
                      .atMost(10, TimeUnit.MINUTES)
                      .pollInSameThread()
                      .pollInterval(50, TimeUnit.MILLISECONDS)
                      .until(
                          () -> {
                            put(other, "w/" + count.getAndIncrement());
                            return done.get();
                          });
                  return count.get();
                })) {
      LOG.warn(machine.run(RECOVER + " --rejoin" + via()));
      done.set(true);
      long written = writer.result();
      assertThat(
              own.range(
                      RangeRequest.newBuilder()
                          .setKey(ByteString.copyFromUtf8("w/"))
                          .setRangeEnd(ByteString.copyFromUtf8("w0"))
                          .build())
                  .getCount())
          .isEqualTo(written);
    }
    machine.run("systemctl restart etcd");
    assertRejoined();
  }

  @Test
  void resumesAfterKillAtEachStep() throws Exception {
    start("3.5.16");
    machine.run(
        "systemctl stop etcd; dd if=/dev/zero of="
            + DATA
            + "/member/snap/db bs=8k count=1 conv=notrunc");
    for (String step :
        List.of(
            "stopping",
            "removing the",
            "adding the",
            "setting the",
            "starting the",
            "verifying",
            "promoting")) {
      try (ChildProcess run =
          ChildProcess.start(
              machine.within("exec " + RECOVER + " --rejoin" + via()),
              Map.of(),
              folder.resolve(step + ".log"))) {
        await()
            .atMost(SystemdMachine.TIMEOUT)
            .until(() -> ProcessHandle.of(run.pid()).orElseThrow().children().count() == 1);
        ProcessHandle program =
            ProcessHandle.of(run.pid()).orElseThrow().children().findFirst().orElseThrow();
        await()
            .atMost(SystemdMachine.TIMEOUT)
            .pollInterval(Duration.ofMillis(2))
            .until(() -> run.output().contains(step) || !run.isAlive());
        program.destroyForcibly();
        int unused = run.waitFor(60);
        assertThat(run.output()).contains(step);
      }
      // A reboot would start the member on whatever is there.
      machine.run("systemctl reset-failed; systemctl start --no-block etcd");
    }
    assertThat(machine.run(RECOVER + " --rejoin --output=json")).contains("\"proved\" : true");
    assertThat(machine.run(RECOVER + " --rejoin")).contains("will not be repeated");
    assertThatThrownBy(() -> machine.run(RECOVER + " --undo"))
        .hasMessageContaining("cannot be undone");
    assertThat(machine.run("ls " + DATA + "/lodestone-recover-*/old/member/snap/db").lines())
        .hasSize(1);
    assertRejoined();
  }

  @Test
  void replacesDivergedMemberAndClearsItsAlarm() throws Exception {
    start("3.5");
    try (EtcdConnection own = connect(0)) {
      long id = own.status(own.endpoints().get(0)).getHeader().getMemberId();
      var unused =
          own.write(
              MaintenanceGrpc.getAlarmMethod(),
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setAlarm(AlarmType.CORRUPT)
                  .setMemberID(id)
                  .build());
    }
    machine.run("systemctl stop etcd");
    changeStoredValue(machine.path(DATA));

    machine.run(
        "LODESTONE_PASSWORD="
            + ProductionCluster.ROOT_PASSWORD
            + " "
            + RECOVER
            + " --rejoin --user=root");

    assertRejoined();
  }

  @Test
  void doesNotPromoteLearnerWithDifferentData() throws Exception {
    start("3.5");
    // The learner cannot be reached at first, which stops the run before the comparison.
    machine.run(
        "echo ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:" + FreePorts.take() + " >>" + SETTINGS);
    assertThatThrownBy(() -> machine.run("lodestone recover --yes --rejoin --quorum-timeout=15s"))
        .hasMessageContaining("starting the learner did not succeed within 15 s");
    machine.run("systemctl stop etcd; sed -i '$d' " + SETTINGS);
    changeStoredValue(machine.path(DATA));

    assertThatThrownBy(() -> machine.run(RECOVER + " --rejoin"))
        .hasMessageContaining("exit code 3")
        .hasMessageContaining("was not promoted");

    try (EtcdConnection other = connect(1)) {
      long learner =
          other.memberList().stream()
              .filter(Member::getIsLearner)
              .findFirst()
              .orElseThrow()
              .getID();
      var unused =
          other.write(
              ClusterGrpc.getMemberRemoveMethod(),
              MemberRemoveRequest.newBuilder().setID(learner).build());
    }
    machine.run(RECOVER + " --rejoin");
    assertRejoined();
  }

  @Test
  void refusesWhileAnotherMemberIsDownOrDiverged() throws Exception {
    start("3.5");
    String members = cluster.etcdctl("member", "list");
    cluster.member(2).kill();
    assertThatThrownBy(() -> machine.run(RECOVER + " --rejoin"))
        .hasMessageContaining("needs all other voters");

    changeStoredValue(cluster.member(2).dataDir());
    cluster.member(2).start();
    assertThatThrownBy(() -> machine.run(RECOVER + " --rejoin"))
        .hasMessageContaining("have different data");

    machine.run("echo ETCD_FORCE_NEW_CLUSTER=true >>" + SETTINGS);
    assertThatThrownBy(() -> machine.run(RECOVER + " --rejoin"))
        .hasMessageContaining("force-new-cluster");
    assertThat(machine.run("systemctl is-active etcd")).startsWith("active");
    assertThat(cluster.etcdctl("member", "list")).isEqualTo(members);
  }

  @Test
  void refusesReleaseThatWouldCrashTheOtherMembers() throws Exception {
    start("3.4");
    String members = cluster.etcdctl("member", "list");
    machine.run("systemctl stop etcd; rm -r /usr/local/bin/etcd " + DATA);
    Optional<EtcdRelease> real = EtcdRelease.find("3.6");
    if (real.isPresent()) {
      Files.copy(real.get().etcd(), machine.path("/usr/local/bin/etcd"));
    } else {
      machine.program("etcd", "echo 'etcd Version: 3.6.14'");
    }

    assertThatThrownBy(() -> machine.run(RECOVER + " --rejoin" + via()))
        .hasMessageContainingAll("m1 has etcd 3.6.", "cannot join members of 3.4.");
    assertThat(cluster.etcdctl("member", "list")).isEqualTo(members);

    Files.copy(
        EtcdRelease.of("3.4").etcd(),
        machine.path("/usr/local/bin/etcd"),
        StandardCopyOption.REPLACE_EXISTING);
    machine.run(RECOVER + " --rejoin" + via());
    assertRejoined();
  }

  @Test
  void proposesRejoinOnReplacedMachineAndReplacesPackageDefaults() throws Exception {
    start("3.5", "--snapshot-count=100");
    Path keyset = Files.writeString(folder.resolve("keyset.json"), Keyset.generate().toJson());
    String backup = " --repository=" + folder.resolve("backup") + " --keyset=" + keyset;
    machine.run(
        "cd /etc/etcd; mv cert cert-1; ln -s /etc/etcd/cert-1 cert; ln -s etcd.service /etc/systemd/system/etcd2.service");
    machine.run(
        "lodestone backup snapshot --keep-files=auto --endpoints="
            + cluster.endpoints().get(1)
            + " "
            + String.join(" ", cluster.tlsFlags("--"))
            + backup);
    assertThatThrownBy(
            () -> machine.run(RECOVER + backup + " --at='before the last mass deletion'"))
        .hasMessageContaining("restore objects");
    machine.run(
        "systemctl stop etcd; rm -r /var/lib/etcd /etc/etcd /etc/systemd/system/etcd2.service; echo '# defaults' >"
            + SETTINGS);
    // The leader keeps 5,000 entries, so after these it has to send a snapshot.
    try (EtcdConnection other = connect(1)) {
      var kv = KVGrpc.newFutureStub(other.channel(other.endpoints().get(0)));
      PutRequest filler = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("filler")).build();
      for (int batch = 0; batch < 27; batch++) {
        Futures.allAsList(IntStream.range(0, 200).mapToObj(i -> kv.put(filler)).toList()).get();
      }
    }
    assertThatThrownBy(() -> machine.run(RECOVER + backup))
        .hasMessageContaining("recover --rejoin");

    String output =
        machine.run(
            "LODESTONE_PASSWORD="
                + ProductionCluster.ROOT_PASSWORD
                + " "
                + RECOVER
                + " --rejoin --user=root"
                + backup);

    LOG.warn(output);
    assertThat(output).containsPattern("replace +" + SETTINGS);
    assertThat(machine.path("/var/lib/etcd.log")).content().contains("applying snapshot");
    assertThat(machine.run("cat /var/lib/lodestone-recover/*/replaced" + SETTINGS))
        .contains("# defaults");
    assertThat(machine.run("readlink /etc/etcd/cert"))
        .isEqualToIgnoringNewLines("/etc/etcd/cert-1");
    assertRejoined();
  }
}
