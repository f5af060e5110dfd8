package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.cli.Cli;
import io.lodestone.client.ClientOptions;
import io.lodestone.inspect.ClusterInspections;
import io.lodestone.inspect.InspectionFinding;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.Kubernetes;
import io.lodestone.testkit.OwnThread;
import io.lodestone.testkit.kine.KineServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Backs up, restores and moves a server with kine's restrictions, through its Unix socket. */
@Tag("slow")
final class KineTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path folder;

  private KineServer kine;
  private EtcdCluster.Plan plan;
  private String repository;

  @BeforeEach
  void start() throws Exception {
    kine = new KineServer(folder.resolve("kine.sock"));
    plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("new"));
    repository = "--repository=" + folder.resolve("backup");
  }

  @AfterEach
  void stop() {
    kine.close();
  }

  /** Ends with a revision that changes only a key of kine's own. */
  private void write(String name) {
    for (int i = 0; i < 30; i++) {
      kine.put(
          "/registry/" + name + "/" + i % 20, "value " + i, i % 3 == 0 ? 3600 + name.length() : 0);
    }
    kine.delete("/registry/" + name + "/4");
    kine.put("compact_rev_key_apiserver", name, 0);
  }

  private void backUp() {
    Cli.run(Cli.words("backup run --until-caught-up", "--endpoints=" + kine.endpoint(), repository))
        .succeeded();
  }

  private static List<KeyValue> keysAt(EtcdCluster etcd, long revision) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(KeyRange.all().start())
            .setRangeEnd(KeyRange.all().end())
            .setRevision(revision)
            .build();
    return KVGrpc.newBlockingStub(etcd.channel(0)).range(all).getKvsList().stream()
        .map(key -> key.toBuilder().clearVersion().build())
        .toList();
  }

  private EtcdCluster restored() throws Exception {
    Cli.run(
            Cli.words(
                "restore --bump-revision 0 --name m1",
                repository,
                "--initial-cluster=m1=" + plan.peerUrls().get("m1"),
                "--data-dir=" + plan.dataDir("m1")))
        .succeeded();
    return plan.start();
  }

  @Test
  void everyRevisionOfABackupIsRestoredIntoEtcdWithItsNumberAndItsLeases() throws Exception {
    write("a");
    long first = kine.revision();
    backUp();
    write("bb");
    backUp();
    write("ccc");
    backUp();
    Cli.run(Cli.words("backup verify", repository)).succeeded();
    Cli.run(Cli.words("restore", repository, "--store-dir=" + folder.resolve("store"))).succeeded();

    try (EtcdCluster etcd = restored()) {
      for (long revision = first; revision <= kine.revision(); revision++) {
        assertThat(keysAt(etcd, revision)).isEqualTo(kine.keysAt(revision));
      }
      assertThat(etcd.etcdctl("lease", "timetolive", Long.toHexString(3603)))
          .contains("granted with TTL(3603s)");
      etcd.etcdctl("lease", "revoke", Long.toHexString(3601));
      assertThat(keysAt(etcd, kine.revision() + 1)).noneMatch(key -> key.getLease() == 3601);
    }
  }

  @Test
  void anAgentThatACompactionHasOvertakenTakesANewBaseAndFollows() throws Exception {
    write("a");
    Cli.run(Cli.words("backup snapshot", "--endpoints=" + kine.endpoint(), repository)).succeeded();
    write("bb");
    kine.compact();
    Path settings =
        Files.writeString(
            folder.resolve("agent.yaml"),
            """
            spool-directory: %s/spool
            clusters:
              k3s:
                source: {endpoints: ['%s']}
                repository: %1$s/backup
            """
                .formatted(folder, kine.endpoint()));
    try (ChildProcess agent =
        Cli.start(folder.resolve("agent.log"), "backup", "agent", "--config=" + settings)) {
      awaitBackupOf("/registry/bb/1");
      write("ccc");
      kine.put("/last", "value", 0);
      awaitBackupOf("/last");
      assertThat(agent.output()).doesNotContain("is not supported", "not implemented", "ERROR");
    }
    try (EtcdCluster etcd = restored()) {
      assertThat(keysAt(etcd, kine.revision())).isEqualTo(kine.keysAt(0));
    }
  }

  private void awaitBackupOf(String key) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(Cli.run("backup", "get", key, repository).succeeded().out())
                    .contains("value"));
  }

  private Cli.Outcome migrate(String command) {
    return Cli.run(
        Cli.words(
            "migrate " + command,
            "--endpoints=" + kine.endpoint(),
            "--to-endpoints=" + plan.endpoints().get(0),
            "--to-initial-cluster=m1=" + plan.peerUrls().get("m1"),
            "--to-data-dir=" + folder.resolve("new"),
            "--dir=" + folder.resolve("migration")));
  }

  private Cli.Outcome verify(String options) {
    return Cli.run(
        Cli.words(
            "migrate verify" + options,
            "--endpoints=" + kine.endpoint(),
            "--to-endpoints=" + plan.endpoints().get(0)));
  }

  private CompletableFuture<Cli.Outcome> startMigration() {
    CompletableFuture<Cli.Outcome> run =
        OwnThread.supply(() -> migrate("run --fence none --lease-grace 1ms --output json"));
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                run.isDone()
                    || Cli.run(
                            "migrate",
                            "status",
                            "--output=json",
                            "--dir=" + folder.resolve("migration"))
                        .out()
                        .contains("STEADY"));
    return run;
  }

  private EtcdCluster cutOver(CompletableFuture<Cli.Outcome> run) throws Exception {
    CompletableFuture<Cli.Outcome> asked = OwnThread.supply(() -> migrate("cutover --fence none"));
    await().atMost(TIMEOUT).until(() -> run.isDone() || Files.exists(plan.dataDir("m1")));
    EtcdCluster etcd = plan.start();
    try {
      assertThat(run.join().succeeded().json().path("proof").asText()).isEqualTo("RANGE");
      asked.join().succeeded();
      return etcd;
    } catch (AssertionError | IOException e) {
      etcd.close();
      throw e;
    }
  }

  @Test
  void thePlanNamesWhatKineCannotDo() {
    Cli.Outcome outcome = migrate("plan --by-log --keep-rollback");

    assertThat(outcome.exitCode()).isNotZero();
    assertThat(outcome.out())
        .contains(
            "only be migrated with a late seed",
            "kine cannot refuse writes",
            "--fence-command",
            "cannot be replayed on kine");
  }

  @Test
  void aMigrationKeepsEveryRevisionAndItsComparisonFindsAChangedKey() throws Exception {
    write("a");
    long first = kine.revision();
    CompletableFuture<Cli.Outcome> run = startMigration();
    write("bb");

    try (EtcdCluster etcd = cutOver(run)) {
      for (long revision = first; revision <= kine.revision(); revision++) {
        assertThat(keysAt(etcd, revision)).isEqualTo(kine.keysAt(revision));
      }
      verify("").succeeded();
      kine.put("/registry/a/1", "here", 0);
      etcd.etcdctl("put", "/registry/a/1", "there");
      Cli.Outcome differing = verify("");
      assertThat(differing.exitCode()).isNotZero();
      assertThat(differing.out() + differing.err()).contains("/registry/a/1");
    }
  }

  @Test
  @EnabledIf("io.lodestone.testkit.Kubernetes#isInstalled")
  void anApiServerFindsItsObjectsInEtcdWithTheirResourceVersions() throws Exception {
    CompletableFuture<Cli.Outcome> run;
    String before;
    try (Kubernetes old = Kubernetes.start(folder.resolve("before"), kine.endpoint())) {
      old.kubectl("create", "configmap", "early");
      run = startMigration();
      old.kubectl("create", "configmap", "late");
      old.kubectl("create", "configmap", "gone");
      old.kubectl("label", "configmap", "early", "changed=yes");
      old.kubectl("delete", "configmap", "gone");
      before = old.kubectl("get", "configmaps", "--output=yaml");
    }

    try (EtcdCluster etcd = cutOver(run);
        Kubernetes moved = Kubernetes.start(folder.resolve("after"), etcd.endpoints().get(0))) {
      assertThat(moved.kubectl("get", "configmaps", "--output=yaml"))
          .isEqualTo(before)
          .contains("late");
      moved.kubectl(
          "replace",
          "--filename="
              + Files.writeString(folder.resolve("old.yaml"), before.replace("\"yes\"", "again")));
    }
  }

  @Test
  void inspectsKineWithoutFalseAlarm() throws Exception {
    write("a");
    ClusterInspections inspections = ClusterInspections.withConsistency(2L << 30, 1 << 28);
    ClientOptions server = ClientOptions.of(kine.endpoint());
    assertThat(inspections.run(server, Clock.systemUTC()).entries())
        .isNotEmpty()
        .allMatch(entry -> entry.finding().verdict() == InspectionFinding.Verdict.FINE);
    kine.close();
    assertThat(inspections.run(server, Clock.systemUTC()).entries())
        .anyMatch(entry -> entry.finding().verdict() == InspectionFinding.Verdict.PROBLEM);
  }
}
