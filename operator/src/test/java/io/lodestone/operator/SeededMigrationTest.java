package io.lodestone.operator;

import static io.lodestone.operator.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.lodestone.api.LeaseId;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.leases.LeaseKeepAlive;
import io.lodestone.operator.crd.MigrationResource;
import io.lodestone.operator.crd.ResourceJson;
import io.lodestone.operator.migration.LocalMigrationWorkers;
import io.lodestone.operator.restore.WorkerMounts;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Migrates a repaired cluster with a real API server and stock etcd. No pod gets a node, so the
 * test starts and stops their programs.
 */
@Tag("slow")
@EnabledIf("io.lodestone.operator.ControlPlane#isPossible")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NullMarked
final class SeededMigrationTest {
  private static final long BUMP = 2_000_000_000;
  private static final String LOCK_TTL = "10";

  private final Closer servers = Closer.create();
  private Path folder;
  private ControlPlane cluster;
  private KubernetesClient client;
  private EtcdCluster source;
  private ChildProcess operator;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    folder = temporary;
    cluster = new ControlPlane(folder, "statefulset-controller");
    servers.register(cluster::close);
    client = servers.register(ResourceJson.client(cluster.administrator()));
    cluster.helmUpgrade("{}");
    operator = cluster.startOperator();
    servers.register(() -> operator.close());
    source = startRepairedSource();
    servers.register(source::close);
    for (String password : List.of("first", "second")) {
      Path secret = Files.createDirectories(folder.resolve("secrets").resolve(password));
      Files.writeString(secret.resolve("username"), "root");
      Files.writeString(secret.resolve("password"), password);
      cluster.kubectl("create secret generic " + password + " --from-file=" + secret);
    }
    declare(
        "EtcdCluster",
        "source",
        "loginSecret: first, endpoints: ['" + source.endpoints().get(0) + "']");
  }

  private EtcdCluster startRepairedSource() throws Exception {
    Path snapshot = folder.resolve("snapshot.db");
    try (EtcdCluster lost =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("lost"))
            .flags("--bcrypt-cost=4")
            .start()) {
      for (String line :
          List.of(
              "put route old",
              "user add app:app",
              "user add root:first",
              "user grant-role root root",
              "auth enable")) {
        lost.etcdctl(line.split(" "));
      }
      lost.etcdctl("--user=root:first", "snapshot", "save", snapshot.toString());
    }
    EtcdCluster.Plan plan =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).flags(newJwtFlag());
    ClusterSpec members =
        new ClusterSpec(
            plan.token(), List.of(new MemberSpec("m1", List.copyOf(plan.peerUrls().values()))));
    Restore.from(RestoreSource.snapshotFile(snapshot))
        .into(RestoreTarget.dataDirectory(plan.dataDir("m1"), "m1", members))
        .withBump(RevisionBump.of(BUMP))
        .run();
    return plan.start();
  }

  private String newJwtFlag() throws IOException {
    return "--auth-token=jwt,sign-method=HS256,priv-key="
        + Files.writeString(
            Files.createTempFile(folder, "jwt", ".key"), UUID.randomUUID().toString());
  }

  @AfterEach
  void deleteWhatWaits() throws Exception {
    cluster.kubectl("delete etcdmigrations,ec --field-selector=metadata.name!=source --wait=false");
  }

  @AfterAll
  void stop() throws IOException {
    servers.close();
  }

  @Test
  void keepsLockAndPasswordThroughKillsAndRollsBack() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(cluster, folder, "moved", newJwtFlag());
        EtcdConnection old =
            EtcdConnection.open(
                ClientOptions.of(source.endpoints().get(0)).withUser("root", "first"));
        LeaseKeepAlive holder = new LeaseKeepAlive(old)) {
      set.start();
      for (String line :
          List.of("user add root:second", "user grant-role root root", "auth enable")) {
        set.etcdctl(line);
      }
      String lease = putLeased("lock", LOCK_TTL);
      holder.keep(new LeaseId(Long.parseUnsignedLong(lease, 16)));
      holder.start();
      String ending = putLeased("session", "600");
      declareMigration(
          "moved", "dryRun: true, copyUsers: true, leaseGrace: 1s, accept: [two-lock-holders]");
      ChildProcess worker = startWorker("moved");
      awaitReason("moved", "Planned");
      assertThat(migration("moved").getStatus().plan)
          .anyMatch(line -> line.startsWith("FINE seed"))
          .anyMatch(line -> line.contains("keeps the password of root"))
          .noneMatch(line -> line.contains("transactions") || line.contains("Raft index"));
      assertThat(migration("moved").getStatus().seed).isEmpty();

      patch("moved", "{\"dryRun\":false,\"cutover\":true}");
      awaitReplicas("moved", 0);
      worker.kill();
      set.stop();
      seedDespiteCompactionAndKills(set, old, ending);
      set.start();
      assertThat(set.etcdctl("lease timetolive --keys " + lease))
          .contains("TTL(" + LOCK_TTL + "s)", "lock")
          .containsPattern("remaining\\(\\d{9}s");
      assertThat(set.etcdctl("member list"))
          .contains(Files.readString(set.volume(1).resolve("data/member_id")).strip());

      compactSource(old); // beyond the seed
      startWorker("moved");
      eventually()
          .during(Duration.ofSeconds(3))
          .until(
              () -> migration("moved").getStatus().progress.orElseThrow().phase(),
              "STEADY"::equals);
      set.markReady();
      awaitReason("moved", "CutOver");
      assertThat(set.etcdctl("user list")).contains("app");
      assertThat(set.etcdctl("lease list")).contains(lease).doesNotContain(ending);
      set.etcdctl("put route new");

      patch("moved", "{\"rollback\":true}");
      assertThat(awaitReason("moved", "RolledBack")).doesNotContain("HashKV");
      assertThat(atSource("get route")).contains("new");
      assertThat(atSource("lease timetolive --keys " + lease))
          .contains("lock")
          .containsPattern("remaining\\(\\d{1,2}s");
      assertThat(old.revision()).isGreaterThan(BUMP);
    }
  }

  private void seedDespiteCompactionAndKills(
      LocalStatefulSet set, EtcdConnection old, String ending) throws Exception {
    Future<?> first = startSeed("moved", set, 0);
    awaitReport("moved", 0, 1, "STAGED");
    compactSource(old);
    first.cancel(true);
    Future<?> second = startSeed("moved", set, 1);
    awaitReport("moved", 1, 2, "STAGED");
    second.cancel(true);

    atSource("lease revoke " + ending); // The two snapshots of this round differ.
    startSeed("moved", set, 0).get(90, TimeUnit.SECONDS);
    operator.kill();
    operator = cluster.startOperator();
    compactSource(old); // The swap no longer needs the source.
    startSeed("moved", set, 1).get(90, TimeUnit.SECONDS);
    awaitReplicas("moved", 2);
  }

  @Test
  void keepsKeyThatArrivesBeforeDestinationStops() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(cluster, folder, "used")) {
      set.start();
      set.etcdctl("put early value");
      requestSeed("used");
      assertThat(awaitReason("used", "PreflightFailed")).contains("1 key");
      awaitReplicas("used", 2);

      set.etcdctl("del early");
      awaitReplicas("used", 0);
      set.etcdctl("put late value");
      set.stop();
      startSeed("used", set, 0).get(90, TimeUnit.SECONDS);

      assertThat(awaitReason("used", "SeedFailed"))
          .contains("a client wrote", "no data was replaced");
      awaitReplicas("used", 2);
      set.start();
      assertThat(set.etcdctl("get late")).contains("value");
    }
  }

  @Test
  void seedsDestinationWithWalDirectory() throws Exception {
    try (LocalStatefulSet set =
        new LocalStatefulSet(cluster, folder, "logged", "--wal-dir=/volume-wal/log")) {
      atSource("put before-seed copied");
      Future<?> first = stageFirstVolume("logged", set);
      startSeed("logged", set, 1).get(90, TimeUnit.SECONDS);
      first.get(90, TimeUnit.SECONDS);

      set.start();

      assertThat(set.etcdctl("get before-seed")).contains("copied");
      assertThat(set.volume(0).resolve("data/member/wal")).doesNotExist();
    }
  }

  @Test
  void restartsDestinationWhenMigrationIsDeleted() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(cluster, folder, "deleted")) {
      Future<?> first = stageFirstVolume("deleted", set);

      cluster.kubectl("delete etcdmigration/deleted --timeout=90s");

      awaitReplicas("deleted", 2);
      first.get(90, TimeUnit.SECONDS);
      assertThat(set.volume(0).toFile().list()).containsExactly("data");
    }
  }

  @Test
  void replacesNothingIfManagerStartsDestination() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(cluster, folder, "synced")) {
      Future<?> first = stageFirstVolume("synced", set);

      cluster.kubectl("scale statefulset/synced --replicas=2");

      assertThat(awaitReason("synced", "SeedFailed")).contains("GitOps", "no data was replaced");
      first.get(90, TimeUnit.SECONDS);
      assertThat(set.volume(0).toFile().list()).containsExactly("data");
    }
  }

  @Test
  void failsIfManagerStartsDestinationDuringSwap() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(cluster, folder, "mixed")) {
      stageFirstVolume("mixed", set).cancel(true);
      startSeed("mixed", set, 1).get(90, TimeUnit.SECONDS);

      cluster.kubectl("scale statefulset/mixed --replicas=2");

      assertThat(awaitReason("mixed", "SeedFailed")).contains("during the swap");
      startSeed("mixed", set, 0).get(90, TimeUnit.SECONDS);
      assertThat(set.volume(0).resolve("data/member_id")).doesNotExist();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      live    | ProbeKillsFencedMembers | livenessProbe.enabled | "livenessProbe":{"exec":{"command":["SCRIPTS/healthcheck.sh"]}}
      startup | ProbeKillsFencedMembers | startupProbe.enabled | "startupProbe":{"exec":{"command":["SCRIPTS/healthcheck.sh"]}}
      hooked  | HookRemovesMembers | removeMemberOnContainerTermination | "lifecycle":{"preStop":{"exec":{"command":["SCRIPTS/prestop.sh"]}}}
      erasing | DisasterRecoveryEnabled | disasterRecovery.enabled | "env":[{"name":"ETCD_DISASTER_RECOVERY","value":"yes"}]
      """)
  void refusesUnsafeChartSetting(String name, String reason, String value, String setting)
      throws Exception {
    new LocalStatefulSet(cluster, folder, name).close();
    new LocalStatefulSet(cluster, folder, name + "-new").close();
    cluster.kubectl(
        "patch statefulset/"
            + name
            + " -p {\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"etcd\","
            + setting.replace("SCRIPTS", "/opt/bitnami/scripts/etcd")
            + "}]}}}}");
    cluster.kubectl("create service clusterip " + name + "-clients --tcp=2379");

    declare(
        "EtcdMigration",
        name,
        "source: N, destination: N-new, service: {name: N-clients, disconnectClients: true}"
            .replace("N", name));

    assertThat(awaitReason(name, reason))
        .contains("StatefulSet " + name, "--set " + value + "=false");
    assertThat(job(name + "-migration")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "wide-old, tier=etcd, '', source, wide-old-new",
    "wide-new, app=wide-new, 'tier: etcd', destination, wide-new"
  })
  void refusesSelectorThatMatchesBothSides(
      String name, String oldSelector, String newSelector, String side, String otherCluster)
      throws Exception {
    for (String set : List.of(name, name + "-new")) {
      new LocalStatefulSet(cluster, folder, set).close();
      addSharedLabel(set);
    }
    cluster.kubectl("create service clusterip " + name + "-clients --tcp=2379");
    cluster.kubectl("set selector service/" + name + "-clients " + oldSelector);

    declare(
        "EtcdMigration",
        name,
        "source: N, destination: N-new, service: {name: N-clients, selector: {S}}"
            .replace("N", name)
            .replace("S", newSelector));

    assertThat(awaitReason(name, "SelectorMatchesBothSides"))
        .contains(side + "'s selector {tier=etcd} also matches the pods of " + otherCluster);
    assertThat(job(name + "-migration")).isEmpty();
  }

  @Test
  void refusesToDisconnectClientsByRestartThatErasesData() throws Exception {
    new LocalStatefulSet(cluster, folder, "erased").close();
    new LocalStatefulSet(cluster, folder, "erased-new").close();
    cluster.kubectl("set env statefulset/erased ETCD_WAL_DIR=/tmp/wal");
    cluster.kubectl("create service clusterip erased-clients --tcp=2379");
    declare(
        "EtcdMigration",
        "erased",
        "source: erased, destination: erased-new, service: {name: erased-clients, disconnectClients: true}");
    assertThat(awaitReason("erased", "DataNotKept")).contains("/tmp/wal is on no volume");

    cluster.kubectl("set env statefulset/erased ETCD_WAL_DIR-");
    eventually().until(() -> job("erased-migration").isPresent());
    // Without the EtcdCluster, the operator cannot act, so the worker must check by itself.
    cluster.kubectl("delete etcdcluster/erased");
    cluster.kubectl(
        "patch statefulset/erased --type=json -p [{\"op\":\"remove\",\"path\":\"/spec/template/spec/containers/0/volumeMounts\"}]");
    Config account = cluster.account("default", "erased-migration");

    eventually()
        .untilAsserted(
            () ->
                assertThatThrownBy(
                        () ->
                            LocalMigrationWorkers.rehearseSwitch(
                                account, "erased-migration", migration("erased").getSpec()))
                    .hasMessageContaining("restarting the pod erased-1 erases"));
  }

  @Test
  void refusesCutoverIfSelectorMatchesBothSidesSinceThePlan() throws Exception {
    new LocalStatefulSet(cluster, folder, "late").close();
    new LocalStatefulSet(cluster, folder, "late-new").close();
    addSharedLabel("late");
    cluster.kubectl("create service clusterip late-clients --tcp=2379");
    cluster.kubectl("set selector service/late-clients tier=etcd");
    declare(
        "EtcdMigration",
        "late",
        "source: late, destination: late-new, service: {name: late-clients}");
    eventually().until(() -> job("late-migration").isPresent());

    addSharedLabel("late-new");
    patch("late", "{\"cutover\":true}");

    awaitReason("late", "SelectorMatchesBothSides");
    // Without its finalizer, the worker does not cut over.
    assertThat(migration("late").getFinalizers()).isEmpty();
  }

  private void addSharedLabel(String set) throws Exception {
    cluster.kubectl(
        "patch statefulset/"
            + set
            + " -p {\"spec\":{\"template\":{\"metadata\":{\"labels\":{\"tier\":\"etcd\"}}}}}");
  }

  private Future<?> stageFirstVolume(String name, LocalStatefulSet set) throws Exception {
    set.start();
    requestSeed(name);
    awaitReplicas(name, 0);
    set.stop();
    Future<?> worker = startSeed(name, set, 0);
    awaitReport(name, 0, 1, "STAGED");
    return worker;
  }

  /** Leaves the report of a worker that has died after its plan. */
  private void requestSeed(String name) throws Exception {
    declareMigration(name, "");
    eventually().until(() -> job(name + "-migration").isPresent());
    cluster.kubectl(
        "annotate job/" + name + "-migration lodestone.io/report={\"awaitsSeed\":true}");
  }

  @CanIgnoreReturnValue
  private ChildProcess startWorker(String name) throws Exception {
    String job = name + "-migration";
    eventually().until(() -> job(job).isPresent());
    Path kubeconfig =
        Files.writeString(folder.resolve("worker.kubeconfig"), cluster.kubeconfig("default", job));
    ChildProcess worker =
        ChildProcess.start(
            JavaProgram.command(
                LocalMigrationWorkers.class,
                List.of(cluster.hostsOption()),
                kubeconfig.toString(),
                job,
                folder.resolve("secrets").toString(),
                folder.resolve(job).toString()),
            Map.of(),
            Files.createTempFile(folder, job, ".log"));
    servers.register(worker::close);
    return worker;
  }

  private Future<?> startSeed(String name, LocalStatefulSet set, int ordinal) throws Exception {
    String job = name + "-seed-" + ordinal;
    eventually().until(() -> job(job).isPresent());
    Future<?> worker =
        LocalMigrationWorkers.startSeed(
            cluster.account("default", job),
            job,
            new WorkerMounts(folder.resolve("secrets"), set.volume(ordinal)));
    servers.register(() -> worker.cancel(true));
    return worker;
  }

  private String putLeased(String key, String ttl) throws Exception {
    String lease = atSource("lease grant " + ttl).split(" ", 3)[1];
    atSource("put " + key + " held --lease=" + lease);
    return lease;
  }

  private void compactSource(EtcdConnection old) throws Exception {
    atSource("put counter more");
    atSource("compact --physical " + old.revision());
  }

  @CanIgnoreReturnValue
  private String atSource(String line) throws Exception {
    return source.etcdctl(("--user=root:first " + line).split(" "));
  }

  private void declareMigration(String name, String options) throws Exception {
    declare("EtcdMigration", name, "source: source, destination: " + name + ", " + options);
  }

  private void declare(String kind, String name, String spec) throws Exception {
    cluster.apply(
        "default",
        "apiVersion: lodestone.io/v1alpha1\nkind: "
            + kind
            + "\nmetadata: {name: "
            + name
            + "}\nspec: {"
            + spec
            + "}");
  }

  private void patch(String name, String spec) throws Exception {
    cluster.kubectl("patch etcdmigration/" + name + " --type=merge -p {\"spec\":" + spec + "}");
  }

  private void awaitReplicas(String name, int count) {
    eventually()
        .until(
            () ->
                client
                        .resources(StatefulSet.class)
                        .inNamespace("default")
                        .withName(name)
                        .require()
                        .getSpec()
                        .getReplicas()
                    == count);
  }

  private void awaitReport(String name, int ordinal, int round, String state) {
    eventually()
        .untilAsserted(
            () ->
                assertThat(
                        job(name + "-seed-" + ordinal)
                            .orElseThrow()
                            .getMetadata()
                            .getAnnotations()
                            .get("lodestone.io/report"))
                    .contains("\"round\":" + round, state));
  }

  /** Waits until the migration's {@code Ready} has this reason, and returns its message. */
  @CanIgnoreReturnValue
  private String awaitReason(String name, String reason) {
    return eventually()
        .until(
            () -> migration(name).condition("Ready"),
            ready -> ready.filter(one -> one.getReason().equals(reason)).isPresent())
        .orElseThrow()
        .getMessage();
  }

  private Optional<Job> job(String name) {
    return Optional.ofNullable(
        client.resources(Job.class).inNamespace("default").withName(name).get());
  }

  private MigrationResource migration(String name) {
    return client
        .resources(MigrationResource.class)
        .inNamespace("default")
        .withName(name)
        .require();
  }
}
