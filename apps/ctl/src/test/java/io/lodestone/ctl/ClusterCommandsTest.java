package io.lodestone.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmResponse;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.ctl.admin.CheckCommands;
import io.lodestone.ctl.command.CommandRunner;
import io.lodestone.ctl.command.CommandStyle;
import io.lodestone.ctl.command.CtlHost;
import io.lodestone.ctl.command.CtlSession;
import io.lodestone.ctl.command.FailureReport;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.CertificateAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that need several members, a second cluster, TLS or files, against stock etcd. */
@Tag("slow")
final class ClusterCommandsTest {
  private static final EtcdRelease ETCD = EtcdRelease.of("3.5");

  @TempDir static Path data;
  @AutoClose private static EtcdCluster etcd;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    etcd = plan(data).start();
  }

  private static EtcdCluster.Plan plan(Path folder) {
    return EtcdCluster.of(ETCD, folder)
        .flags("--unsafe-no-fsync", "--heartbeat-interval=30", "--election-timeout=300");
  }

  private String run(EtcdCluster cluster, String line) throws Exception {
    return RunningCtl.run(folder, cluster.endpoints(), line);
  }

  private RunningCtl start(EtcdCluster cluster, String line) throws IOException {
    return RunningCtl.start(folder, cluster.endpoints(), line);
  }

  @Test
  void sendsNoAuthStatusDuringUpgradeFrom34() throws Exception {
    try (EtcdCluster old = EtcdCluster.of(EtcdRelease.of("3.4"), folder).members(2).start()) {
      EtcdMember second = old.member(1);
      second.close();
      try (EtcdMember upgraded =
          new EtcdMember(
              ETCD,
              second.name(),
              URI.create("//" + second.endpoint()).getPort(),
              URI.create(second.peerUrl()).getPort(),
              second.dataDir(),
              List.of())) {
        upgraded.start();
        List<String> newer = List.of(upgraded.endpoint());
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() -> RunningCtl.run(folder, newer, "put k before"));

        try (RunningCtl status = RunningCtl.start(folder, newer, "auth status")) {
          assertThat(status.exitCode()).isOne();
          assertThat(status.output()).contains("was not sent", "code = Unimplemented");
        }

        assertThat(RunningCtl.run(folder, old.endpoints().subList(0, 1), "put k after"))
            .contains("OK");
      }
    }
    assertThat(run(etcd, "auth status")).contains("Authentication Status: false");
  }

  @Test
  void aWatchAndALeaseOutliveTheirMember() throws Exception {
    try (EtcdCluster three = plan(folder).members(3).start()) {
      String last =
          Splitter.on(", ")
              .splitToList(
                  RunningCtl.run(folder, three.endpoints().subList(2, 3), "endpoint status"))
              .get(1);
      assertThat(run(three, "move-leader " + last)).endsWith(" to " + last + "\n");
      String lease = Splitter.on(' ').splitToList(run(three, "lease grant 2")).get(1);
      // Each of the two followers dies once, since either may be the one that serves.
      List<String> followers = three.endpoints().subList(0, 2);
      try (RunningCtl watch = RunningCtl.start(folder, followers, "watch k --rev=1");
          RunningCtl renewing = RunningCtl.start(folder, followers, "lease keep-alive " + lease)) {
        for (int i = 0; i < 2; i++) {
          run(three, "put k before" + i);
          watch.expect("before" + i);
          three.member(i).kill();
          RunningCtl.run(folder, three.endpoints().subList(2, 3), "put k after" + i);
          watch.expect("after" + i);
          assertThat(run(three, "get k")).contains("after" + i);
          three.member(i).start();
          three.awaitReady(i);
          renewing.expect("keepalived", "keepalived");
        }
        assertThat(watch.output())
            .isEqualTo("PUT\nk\nbefore0\nPUT\nk\nafter0\nPUT\nk\nbefore1\nPUT\nk\nafter1\n");
        run(three, "lease revoke " + lease);
        assertThat(renewing.exitCode()).isZero();
        assertThat(renewing.output()).endsWith("expired or revoked.\n");
      }
    }
  }

  @Test
  void aLockOfEtcdctlAndOneOfOursExcludeEachOther() throws Exception {
    List<String> stock =
        List.of(ETCD.etcdctl().toString(), "--endpoints", etcd.endpoints().get(0), "lock", "both");
    try (RunningCtl first = start(etcd, "lock both")) {
      first.expect("both/");
      try (ChildProcess second = ChildProcess.start(stock, Map.of(), folder.resolve("stock"))) {
        awaitKeys(etcd, "both/", 2);
        try (RunningCtl third = start(etcd, "lock both echo mine")) {
          awaitKeys(etcd, "both/", 3);
          assertThat(second.output()).isEmpty();
          assertThat(first.interrupt().exitCode()).isZero();
          await().until(() -> second.output().contains("both/"));
          assertThat(third.output()).isEmpty();
          ProcessHandle.of(second.pid()).orElseThrow().destroy();
          assertThat(third.exitCode()).isZero();
          assertThat(third.output()).isEqualTo("mine\n");
        }
      }
    }
  }

  @Test
  void anObserverSeesEachLeaderButNoCandidateWhoGaveUp() throws Exception {
    try (RunningCtl observer = start(etcd, "elect -l crown");
        RunningCtl ann = start(etcd, "elect crown ann")) {
      observer.expect("ann\n");
      try (RunningCtl bob = start(etcd, "elect crown bob");
          RunningCtl eve = start(etcd, "elect crown eve")) {
        awaitKeys(etcd, "crown/", 3);
        assertThat(eve.interrupt().exitCode()).isOne();
        assertThat(ann.interrupt().exitCode()).isZero();
        bob.expect("bob\n");
        assertThat(observer.expect("bob\n")).doesNotContain("eve");
        assertThat(observer.interrupt().exitCode()).isZero();
      }
    }
  }

  private void awaitKeys(EtcdCluster cluster, String prefix, int count) {
    await()
        .pollInterval(Duration.ofMillis(20))
        .until(
            () ->
                run(cluster, "get --prefix --count-only -wfields " + prefix)
                    .endsWith(" : " + count + "\n"));
  }

  @Test
  void anInteractiveWatchTakesSeveralKeysAndReportsProgress() throws Exception {
    try (RunningCtl watch = start(etcd, "watch -i")) {
      run(etcd, "put i1 one");
      watch.type("watch i1 --rev=1\n").expect("PUT\ni1\none\n");
      watch.type("watch \"i2\" --prefix\nprogress\n").expect("progress notify: ");
      run(etcd, "put i22 two");
      watch.expect("PUT\ni22\ntwo\n");
      assertThat(watch.exitCode()).isEqualTo(3);
    }
  }

  @Test
  void aMirrorCopiesAPrefixAndLeavesOtherKeysAlone() throws Exception {
    try (EtcdCluster other = plan(folder).start()) {
      run(etcd, "put from/early 1");
      run(other, "put to/own 1");
      try (RunningCtl mirror =
          start(etcd, "make-mirror --prefix=from/ --dest-prefix=to/ " + other.endpoints().get(0))) {
        awaitKeys(other, "to/", 2);
        run(etcd, "del from/early");
        run(etcd, "put from/late 2");
        await().until(() -> run(other, "get to/ --prefix").equals("to/late\n2\nto/own\n1\n"));
        assertThat(mirror.output()).isEmpty();
      }
    }
  }

  @Test
  void etcdStartsFromARestoredAndDefragmentedDirectory() throws Exception {
    run(etcd, "put kept value");
    run(etcd, "snapshot save s.db");
    EtcdCluster.Plan plan = plan(folder);
    String url = plan.peerUrls().get("m1");
    run(
        etcd,
        "snapshot restore s.db --name=m1 --data-dir=m1 --initial-cluster=m1="
            + url
            + " --initial-advertise-peer-urls="
            + url
            + " --bump-revision=1000000 --mark-compacted");
    try (EtcdCluster restored = plan.start()) {
      assertThat(run(restored, "get kept -wfields"))
          .containsPattern("\"Revision\" : 10\\d{5}")
          .contains("\"value\"");
      run(restored, "put large " + "x".repeat(1_000_000));
      run(restored, "del large");
      run(
          restored,
          "compaction --physical "
              + run(restored, "put a b -wfields")
                  .replaceAll("(?s).*\"Revision\" : (\\d+).*", "$1"));
      String hash = run(restored, "endpoint hashkv");
      Path database = folder.resolve("m1/member/snap/db");
      long size = Files.size(database);
      try (RunningCtl defrag = start(restored, "defrag --data-dir=m1")) {
        defrag.expect("waiting for etcd to stop");
        restored.member(0).close();
        assertThat(defrag.exitCode()).isZero();
      }
      assertThat(Files.size(database)).isLessThan(size - 900_000);
      restored.member(0).start();
      assertThat(run(restored, "endpoint hashkv --command-timeout=30s")).isEqualTo(hash);
    }
  }

  @Test
  void aDamagedSnapshotIsNotRestored() throws Exception {
    run(etcd, "snapshot save s.db");
    byte[] bytes = Files.readAllBytes(folder.resolve("s.db"));
    bytes[bytes.length - 1] ^= 1;
    Files.write(folder.resolve("s.db"), bytes);
    try (RunningCtl restore = start(etcd, "snapshot restore s.db")) {
      assertThat(restore.exitCode()).isOne();
    }
    assertThat(folder.resolve("default.etcd")).doesNotExist();
  }

  @Test
  void tlsFilesAreUsedAndAWrongAuthorityIsNamed() throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("ca", folder);
    Path otherCa =
        CertificateAuthority.named("other", Files.createDirectory(folder.resolve("other")))
            .caFile();
    CertificateAuthority.Identity server = authority.issueEc("server");
    CertificateAuthority.Identity client = authority.issueEc("client");
    String own = " --cert=" + client.certificate() + " --key=" + client.key();
    try (EtcdCluster secured =
        plan(folder)
            .flags(
                "--cert-file=" + server.certificate(),
                "--key-file=" + server.key(),
                "--trusted-ca-file=" + authority.caFile(),
                "--client-cert-auth")
            .start()) {
      assertThat(run(secured, "put a 1 --cacert=" + authority.caFile() + own)).isEqualTo("OK\n");
      assertThat(run(secured, "endpoint health --cluster --insecure-skip-tls-verify" + own))
          .startsWith("https://")
          .contains(" is healthy");
      try (RunningCtl refused =
          start(
              secured,
              "get a --command-timeout=1s --debug --password=hidden1 --cacert=" + otherCa + own)) {
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output())
            .contains("hint:  ", "CA")
            .endsWith("Error: context deadline exceeded\n")
            .doesNotContain("hidden1");
      }
    }
  }

  @Test
  void aClientWithACertificateWritesWhileUsersAreAdded() throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("ca", folder);
    CertificateAuthority.Identity server = authority.issueEc("server");
    CertificateAuthority.Identity root = authority.issueEc("root");
    String tls =
        " --cacert="
            + authority.caFile()
            + " --cert="
            + root.certificate()
            + " --key="
            + root.key();
    try (EtcdCluster secured =
        plan(folder)
            .flags(
                "--cert-file=" + server.certificate(),
                "--key-file=" + server.key(),
                "--trusted-ca-file=" + authority.caFile(),
                "--client-cert-auth")
            .start()) {
      for (String line : List.of("user add root --no-password", "auth enable")) {
        run(secured, line + tls);
      }
      try (RunningCtl admin = start(secured, "shell" + tls);
          RunningCtl writer = start(secured, "shell" + tls)) {
        for (int i = 0; i < 200; i++) {
          admin.type("user add u" + i + " --no-password\n");
          writer.type("put k v\n");
        }

        assertThat(admin.exitCode()).as(admin.output()).isZero();
        assertThat(writer.exitCode()).as(writer.output()).isZero();
        assertThat(writer.output().lines()).hasSize(200).containsOnly("OK");
        assertThat(run(secured, "get k -w fields" + tls)).contains("\"Version\" : 200\n");
      }
    }
  }

  @Test
  void anAlarmIsPrintedAsByEtcdctlAndMakesAMemberUnhealthy() throws Exception {
    AlarmResponse unused =
        MaintenanceGrpc.newBlockingStub(etcd.channel(0))
            .alarm(
                AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .setMemberID(-7)
                    .setAlarm(AlarmType.NOSPACE)
                    .build());
    try (RunningCtl health = start(etcd, "endpoint health")) {
      assertThat(health.exitCode()).isOne();
      assertThat(health.output())
          .contains("is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE \n");
      for (String format : List.of("simple", "json", "fields")) {
        assertThat(run(etcd, "alarm list -w" + format))
            .isEqualToIgnoringNewLines(etcd.etcdctl("alarm", "list", "-w" + format));
      }
    } finally {
      assertThat(run(etcd, "alarm disarm"))
          .isEqualTo("memberID:18446744073709551609 alarm:NOSPACE \n");
    }
  }

  @Test
  void loadChecksJudgeAndCleanUp() throws Exception {
    try (EtcdCluster own = plan(folder).start();
        CtlSession session =
            CtlSession.open(
                location -> {
                  throw new IOException("there is no repository");
                })) {
      assertThat(run(own, "check datascale --auto-compact --auto-defrag"))
          .containsSubsequence(
              "[10000 key-value pairs",
              "Compacted with revision 10002\n",
              "Defragmented \"",
              "PASS: Approximate system memory used : ");
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      CtlHost host =
          new StreamHost(
              InputStream.nullInputStream(),
              out,
              out,
              Map.of("ETCDCTL_ENDPOINTS", own.endpoints().get(0)),
              folder,
              Optional.empty());
      CommandRunner runner =
          new CommandRunner(
              Ctl.commands().withChildren(List.of(CheckCommands.group(Duration.ofSeconds(1)))),
              host,
              session,
              CommandStyle.ETCDCTL);
      int exitCode =
          FailureReport.exitCodeOf(
              () ->
                  CommandRunner.run(
                      runner.parse(List.of(Argument.of("check"), Argument.of("perf")))),
              host);
      // The verdict is as much about this machine as about etcd.
      assertThat(out.toString(UTF_8))
          .matches(
              "(?s)(PASS|FAIL): Throughput.*lowest request took .*Stddev .*\n"
                  + (exitCode == 0 ? "PASS\n" : "FAIL\n"));
      assertThat(run(own, "get / --prefix")).isEmpty();
    }
  }
}
