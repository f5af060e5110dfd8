package io.lodestone.operator;

import static io.lodestone.operator.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.operator.access.ManagerMarks;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.client.SubmittedRestore;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.ChangedHolder;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePhase;
import io.lodestone.operator.crd.LodestoneResource;
import io.lodestone.operator.crd.RepositorySpec;
import io.lodestone.operator.crd.ResourceJson;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.operator.repair.RepairContainer;
import io.lodestone.operator.restore.LocalWorker;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.users.RecordedUsers;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Restores into the volumes of StatefulSets that their real controller manages. No pod gets a node,
 * so the workers run in this process, with their Jobs' accounts and with folders as volumes.
 */
@Tag("slow")
@EnabledIf("io.lodestone.operator.ControlPlane#isPossible")
final class RestoredVolumesTest {
  private static final String NAMESPACE = "default";
  private static final String OLD_FILE = "member/old";

  /** Longer than the pause between two steps of a restore. */
  private static final Duration SOME_STEPS = Duration.ofSeconds(3);

  @TempDir static Path folder;
  private static ControlPlane cluster;
  private static KubernetesClient client;
  private static S3Server objects;
  private static EtcdCluster source;
  private static ChildProcess operator;

  /**
   * The revision before another lease took over the key {@code leader}. Ending its lease takes one
   * more.
   */
  private static long point;

  /** The lease of a lock that keeps its holder as far as the backup knows. */
  private static String bystander;

  private final List<LocalWorker> workers = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    cluster = new ControlPlane(folder, "statefulset-controller");
    client = ResourceJson.client(cluster.administrator());
    objects = S3Server.start(folder.resolve("s3"));
    source = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start();
    cluster.helmUpgrade("{}");
    operator = cluster.startOperator();
    Path secret = Files.createDirectories(folder.resolve("secrets/backups"));
    Files.writeString(secret.resolve("AWS_ACCESS_KEY_ID"), objects.accessKey());
    Files.writeString(secret.resolve("AWS_SECRET_ACCESS_KEY"), objects.secretKey());
    cluster.kubectl("create secret generic backups --from-file=" + secret);
    cluster.kubectl("create secret generic second --from-literal=password=second");
    declare("EtcdCluster", "source", "endpoints: ['" + source.endpoints().get(0) + "']");
    declareBackup("source", "source");
    bystander = source.etcdctl("lease", "grant", "3600").split(" ", 3)[1];
    source.etcdctl("put", "other-lock", "held", "--lease=" + bystander);
    point = electLeader();
    awaitDurable(point);
    awaitDurable(electLeader());
  }

  private static void declareBackup(String name, String of) throws Exception {
    declare(
        "EtcdBackup",
        name,
        "cluster: "
            + of
            + ", accept: [lost-encryption], schedules: {drill: never}, repository: {credentialsSecret: backups, address: 's3://"
            + objects.bucket()
            + "/"
            + name
            + "?region=us-east-1&endpoint="
            + objects.endpoint()
            + "'}");
  }

  private static long electLeader() throws Exception {
    String lease = source.etcdctl("lease", "grant", "3600").split(" ", 3)[1];
    source.etcdctl("put", "leader", lease, "--lease=" + lease);
    try (EtcdConnection etcd = EtcdConnection.open(ClientOptions.of(source.endpoints().get(0)))) {
      return etcd.revision();
    }
  }

  private static void awaitDurable(long revision) {
    eventually()
        .until(
            () ->
                get(BackupResource.class, "source").getStatus().durableRevision.orElse(0L)
                    >= revision);
  }

  @AfterEach
  void deleteWhatWaits() throws Exception {
    workers.forEach(LocalWorker::close);
    cluster.kubectl(
        "delete ers,etcdbackups,ec --field-selector=metadata.name!=source --wait=false");
  }

  @AfterAll
  static void stop() {
    // After a start that has failed, some are missing.
    Optional.ofNullable(operator).ifPresent(ChildProcess::close);
    Optional.ofNullable(source).ifPresent(EtcdCluster::close);
    Optional.ofNullable(objects).ifPresent(S3Server::close);
    Optional.ofNullable(client).ifPresent(KubernetesClient::close);
    Optional.ofNullable(cluster).ifPresent(ControlPlane::close);
  }

  @Test
  void stopsTheMembersOnlyOnceTheirClaimsAreRetained() throws Exception {
    declareMembers("doomed");
    setWhenScaled("doomed", "Delete");
    List<String> claims = claimUids("doomed");

    declareRestore("doomed", "replace: always");

    assertThat(awaitReason("doomed", "ClaimsNotRetained")).contains("whenScaled", "Retain");
    assertThat(replicas("doomed")).isEqualTo(2);

    setWhenScaled("doomed", "Retain");

    awaitReason("doomed", "Restoring");
    assertThat(claimUids("doomed")).isEqualTo(claims);
  }

  @Test
  void checksThePolicyAtTheMomentOfTheScaleDown() throws Exception {
    declareMembers("late");
    MemberPods checked = memberPods("late");

    setWhenScaled("late", "Delete");

    assertThatThrownBy(() -> checked.stop(client))
        .isInstanceOfSatisfying(
            KubernetesClientException.class, e -> assertThat(e.getCode()).isEqualTo(409));
    assertThatThrownBy(() -> memberPods("late").stop(client))
        .isInstanceOf(ConditionException.class);
    assertThat(replicas("late")).isEqualTo(2);
  }

  @Test
  void doesNotStopAStoreWhoseClaimsWouldBeDeleted() throws Exception {
    declareMembers("store");
    setWhenScaled("store", "Delete");

    declare("EtcdCluster", "store", "statefulSet: {name: store, members: 0}");

    awaitReason(ClusterResource.class, "store", "ClaimsNotRetained");
    assertThat(replicas("store")).isEqualTo(2);
  }

  @Test
  void replacesNothingIfAManagerStartsTheMembersBeforeAllVolumesAreReady() throws Exception {
    declareMembers("synced");
    cluster.kubectl("annotate statefulset/synced argocd.argoproj.io/tracking-id=shop");
    declareRestore("synced", "replace: always");
    assertThat(awaitReason("synced", "ManagerFound")).contains("tracking-id=shop");
    LocalWorker first = startWorker("synced", 0);
    awaitReport("synced", 0, "\"staged\":true");

    scale("synced", 2);

    assertThat(awaitReason("synced", "MembersRestarted"))
        .contains(
            "gitops scaled",
            "tracking-id=shop",
            "no data was replaced",
            "create this restore again");
    first.awaitEnd();
    assertThat(status("synced").phase).isEqualTo(RestorePhase.FAILED);
    try (Stream<Path> files = Files.walk(dataDir("synced", 0).getParent())) {
      assertThat(files)
          .contains(dataDir("synced", 0).resolve(OLD_FILE))
          .noneMatch(file -> file.endsWith("snap/db"));
    }
    assertStaysAt("synced", 2);
    awaitWarning("synced", "MembersRestarted");
  }

  @Test
  void stopsMembersOnceThatAreStartedOnMixedVolumes() throws Exception {
    declareMembers("mixed");
    declareRestore("mixed", "replace: always");
    LocalWorker first = startWorker("mixed", 0);
    // The second worker has died after it had staged its data.
    cluster.kubectl("annotate job/mixed-restore-1 lodestone.io/report={\"staged\":true}");
    first.awaitEnd();
    // Without the EtcdCluster, the operator cannot act, so the next worker must check by itself.
    cluster.kubectl("delete etcdcluster/mixed");
    awaitReason("mixed", "EtcdClusterNotFound");

    scale("mixed", 2);
    LocalWorker second = startWorker("mixed", 1);
    awaitReport("mixed", 1, "SwapInterrupted");
    declare("EtcdCluster", "mixed", "statefulSet: {name: mixed}");

    assertThat(awaitReason("mixed", "SwapInterrupted"))
        .contains("gitops scaled", "volumes.replace: always");
    assertThat(replicas("mixed")).isZero();
    second.awaitEnd();
    assertThat(oldData("mixed", 0).resolve(OLD_FILE)).exists();
    assertThat(dataDir("mixed", 1).resolve(OLD_FILE)).exists();
    scale("mixed", 2);
    assertStaysAt("mixed", 2);
  }

  @Test
  void retriesASwapThatFailsAndKeepsTheMembersStoppedMeanwhile() throws Exception {
    declareMembers("blocked");
    declareRestore("blocked", "replace: always");
    LocalWorker first = startWorker("blocked", 0);
    awaitReport("blocked", 0, "\"staged\":true");
    Path inTheWay = Files.createFile(oldData("blocked", 0));

    startWorker("blocked", 1).awaitEnd();

    assertThat(awaitReason("blocked", "Retrying")).contains("keeps retrying");
    assertThat(replicas("blocked")).isZero();

    Files.delete(inTheWay);

    first.awaitEnd();
    eventually().until(() -> status("blocked").phase == RestorePhase.STARTING);
    assertVolumesHaveTheExpectedHash("blocked", point + 1);
  }

  @Test
  void reportsMembersThatStartWhileEmptyVolumesAreWritten() throws Exception {
    declareMembers("empty");
    scale("empty", 0);
    declareRestore("empty", "");
    awaitReason("empty", "Restoring");

    scale("empty", 2);

    awaitReason("empty", "MembersRunning");
  }

  @Test
  void namesChangedLockHoldersAndStartsTheMembersOnlyOnce() throws Exception {
    declareMembers("earlier");
    declareRestore("earlier", "replace: always");

    runWorkers("earlier");

    assertThat(awaitReason("earlier", "HoldersChanged"))
        .contains("leader (taken over)", "holders end");
    assertThat(status("earlier").changedLeaseHolders.orElseThrow().keys())
        .containsExactly(new ChangedHolder("leader", "taken over"));
    awaitWarning("earlier", "HoldersChanged");
    assertVolumesHaveTheExpectedHash("earlier", point + 1);
    assertThat(leases("earlier")).hasSize(2).doesNotContain(Long.parseLong(bystander, 16));

    scale("earlier", 0);

    awaitReason("earlier", "MembersStopped");
    assertStaysAt("earlier", 0);
  }

  @Test
  void dropsLeasedKeysFromAllVolumesAlike() throws Exception {
    declareMembers("unleased");
    declareRestore("unleased", "replace: always, dropLeasedKeys: true");

    runWorkers("unleased");

    assertVolumesHaveTheExpectedHash("unleased", point + 1);
    assertThat(get(RestoreResource.class, "unleased").condition("LeaseHoldersUnchanged")).isEmpty();
  }

  @Test
  void refusesDisasterRecoveryThenRestoresWithSettingsOfPods() throws Exception {
    declareMembers("chart");
    cluster.kubectl("create configmap chart --from-literal=ETCD_DISASTER_RECOVERY=yes");
    cluster.kubectl("set env statefulset/chart --from=configmap/chart");
    cluster.kubectl(
        "set env statefulset/chart ETCD_ON_K8S=yes ETCD_INITIAL_ADVERTISE_PEER_URLS=https://$(POD).chart.test:2380");
    Path removalLog = Files.createFile(dataDir("chart", 1).resolveSibling("member_removal.log"));
    scale("chart", 0); // so that the backup has no member to connect to
    declareBackup("chart", "chart");
    cluster.kubectl("set env statefulset/chart ETCD_INITIAL_CLUSTER=chart-0=a,chart-1=b");
    awaitReason(BackupResource.class, "chart", "DisasterRecoveryEnabled");
    cluster.kubectl("delete etcdbackup/chart");
    scale("chart", 2);

    declareRestore("chart", "replace: always");

    assertThat(awaitReason("chart", "DisasterRecoveryEnabled"))
        .contains("--set disasterRecovery.enabled=false");
    assertThat(replicas("chart")).isEqualTo(2);

    cluster.kubectl("set env statefulset/chart ETCD_DISASTER_RECOVERY=no");
    runWorkers("chart");

    assertVolumesHaveTheExpectedHash("chart", point + 1);
    assertThat(status("chart").oldData.orElseThrow()).startsWith("../");
    assertThat(removalLog).doesNotExist();
    assertThat(restored("chart", 1).recordedMembers().members())
        .filteredOn(member -> member.peerUrls().equals(List.of("https://chart-1.chart.test:2380")))
        .singleElement()
        .satisfies(
            own -> assertThat(dataDir("chart", 1).resolve("member_id")).hasContent(own.id()));
    eventually()
        .until(
            () -> ManagerMarks.ofReplicas(get(StatefulSet.class, "chart").getMetadata()).isEmpty());
  }

  @ParameterizedTest
  @CsvSource({
    "nested, /volume/data/wal, data-nested-1",
    "apart, /volume-wal/m$(INDEX), data-apart-1 wal-apart-1",
    "root, /volume-wal, data-root-1 wal-root-1"
  })
  void replacesWalDirectoryInClaim(String name, String walDir, String claims) throws Exception {
    try (LocalStatefulSet set =
        new LocalStatefulSet(cluster, folder, name, "--wal-dir=" + walDir)) {
      set.start();
      set.etcdctl("put replaced old");
      declareRestore(name, "replace: always");
      awaitReason(name, "Restoring");
      set.stop();

      runWorkers(name);

      assertThat(cluster.kubectl("get job/" + name + "-restore-1 -o jsonpath={..claimName}"))
          .isEqualTo(claims);
      assertCompletes(name, set);
      assertThat(set.etcdctl("get replaced")).doesNotContain("replaced");
      try (Stream<Path> files =
          Files.walk(Path.of(set.volume(1) + (claims.contains("wal") ? "-wal" : "")))) {
        assertThat(files).anyMatch(file -> file.toString().matches(".*/old/0+-0+\\.wal"));
      }
    }
  }

  @Test
  void dropsWritesOfMemberThatIsAheadOnlyIfAccepted() throws Exception {
    String restore = "cluster: ahead, backup: source, volumes: {members: 2, replace: ifLost";
    try (LocalStatefulSet set = new LocalStatefulSet(cluster, folder, "ahead")) {
      // A login needs a quorum, so with one the running member could not be asked.
      cluster.kubectl("set env statefulset/ahead ETCD_ROOT_PASSWORD-");
      set.start();
      for (int i = 0; i < point + 5; i++) {
        set.etcdctl("put order paid");
      }
      set.loseQuorum();

      declare("EtcdRestore", "ahead", restore + "}");
      assertThat(awaitReason("ahead", "MemberIsAhead")).contains("ahead-0", "lost-writes");
      assertThat(replicas("ahead")).isEqualTo(2);

      // Only its volume shows that a stopped member is ahead.
      set.stop();
      declare("EtcdRestore", "stopped", restore + "}");
      LocalWorker worker = startWorker("stopped", "ahead", 0);
      assertThat(awaitReason("stopped", "MemberIsAhead")).contains("scaled to 0");
      worker.awaitEnd();
      try (EtcdDatabase old = EtcdDatabase.open(set.volume(0).resolve("data/member/snap/db"))) {
        assertThat(old.revision()).isEqualTo(point + 6);
      }

      declare("EtcdRestore", "accepted", restore + ", accept: [lost-writes]}");
      for (LocalWorker accepted :
          List.of(startWorker("accepted", "ahead", 0), startWorker("accepted", "ahead", 1))) {
        accepted.awaitEnd();
      }
      eventually().until(() -> status("accepted").phase == RestorePhase.STARTING);
    }
  }

  @Test
  void findsThatOriginalOfCopyIsStillBackedUp() throws Exception {
    declareMembers("copy");
    String repository = get(BackupResource.class, "source").getSpec().repository().address();

    declare(
        "EtcdRestore",
        "copy",
        "cluster: copy, planOnly: true, volumes: {members: 2, replace: always},"
            + " repository: {credentialsSecret: backups, address: '"
            + repository
            + "'}");

    awaitReason("copy", "OriginalIsBackedUp");
    assertThat(SubmittedRestore.isCopy(get(RestoreResource.class, "copy"))).isTrue();
  }

  @Test
  void createsAndFillsLostWalClaims() throws Exception {
    try (LocalStatefulSet set =
        new LocalStatefulSet(cluster, folder, "fresh", "--wal-dir=/volume-wal/log")) {
      scale("fresh", 0);
      eventually().until(() -> !memberPods("fresh").anyExists(client));
      cluster.kubectl("delete pvc --selector=app=fresh");
      declareRestore("fresh", "");
      awaitReason("fresh", "Restoring");
      assertThat(cluster.kubectl("get pvc --selector=app=fresh -o name")).contains("wal-fresh-1");

      runWorkers("fresh");

      assertCompletes("fresh", set);
    }
  }

  private static void assertCompletes(String name, LocalStatefulSet set) throws Exception {
    set.start();
    eventually().until(() -> memberPods(name).pods(client).size() == 2);
    set.markReady();
    awaitReason(name, "Completed");
    assertThat(status(name).hashKvEqual).contains(true);
    assertThat(set.etcdctl("get leader")).contains("leader");
  }

  @Test
  void restoresOnceWalDirectoryOutsideOfClaimsIsRemovedAsAdvised() throws Exception {
    declareMembers("scratch");
    cluster.kubectl("set env statefulset/scratch --containers=etcd ETCD_WAL_DIR=/tmp/wal");
    declareBackup("scratch", "scratch");
    eventually()
        .ignoreException(KubernetesClientException.class)
        .untilAsserted(() -> addRepair("scratch"));
    assertThat(repairSettings("scratch")).contains("ETCD_WAL_DIR");
    assertThat(awaitReason(BackupResource.class, "scratch", "NoWalVolume"))
        .contains("only for a restore, after you have scaled the StatefulSet to 0");

    scale("scratch", 0);
    cluster.kubectl("set env statefulset/scratch --containers=etcd ETCD_WAL_DIR-");
    declareRestore("scratch", "replace: always");
    runWorkers("scratch");

    assertVolumesHaveTheExpectedHash("scratch", point + 1);
    assertThat(repairSettings("scratch")).doesNotContain("ETCD_WAL_DIR");
  }

  private static void addRepair(String name) {
    MemberPods pods = memberPods(name);
    RepositorySpec repository = get(BackupResource.class, name).getSpec().repository();
    RepairContainer.apply(
        client,
        pods.set(),
        new RepairContainer(client, pods.set(), pods.etcd(), Optional.empty(), repository)
            .podSpec("lodestone"));
  }

  private static String repairSettings(String name) {
    return RepairContainer.findIn(get(StatefulSet.class, name)).orElseThrow().getEnv().toString();
  }

  @Test
  void refusesFieldsThatContradictPods() throws Exception {
    declareMembers("stated");
    cluster.kubectl("set env statefulset/stated ETCD_INITIAL_CLUSTER_TOKEN=own");
    cluster.kubectl(
        "patch statefulset/stated -p {\"spec\":{\"template\":{\"spec\":{\"securityContext\":{\"runAsUser\":7}}}}}");

    for (String field :
        List.of("dataDir: /data/other", "initialClusterToken: other", "runAsUser: 8")) {
      declareRestore("stated", "replace: always, " + field);

      assertThat(awaitReason("stated", "SpecContradictsPods"))
          .contains(field.substring(0, field.indexOf(':')));
      assertThat(replicas("stated")).isEqualTo(2);
      cluster.kubectl("delete etcdrestore/stated");
    }
  }

  @Test
  void checksLoginBeforeStopAndResetsRootPasswordOnRequest() throws Exception {
    backUpClusterWithLogin();
    declareMembers("again");
    String restore = "cluster: again, backup: locked, volumes: {members: 2, replace: always";
    declare("EtcdRestore", "again", restore + "}");
    awaitReason("again", "LoginNeeded");

    Path secret = Files.createDirectories(folder.resolve("secrets/again"));
    Files.writeString(secret.resolve("etcd-root-password"), "reinstalled");
    cluster.kubectl("create secret generic again --from-file=" + secret);
    cluster.kubectl("set env statefulset/again --from=secret/again");

    assertThat(awaitReason("again", "LoginDiffers"))
        .contains("Secret again", "volumes.resetRootPassword")
        .doesNotContain("reinstalled");
    assertThat(replicas("again")).isEqualTo(2);

    cluster.kubectl("delete etcdrestore/again");
    scale("again", 0); // so that the backup has no member to connect to
    cluster.kubectl("set env statefulset/again ETCD_INITIAL_CLUSTER=again-0=a,again-1=b");
    declare("EtcdCluster", "locked", "statefulSet: {name: again}");
    assertThat(awaitReason(BackupResource.class, "locked", "LoginDiffers"))
        .contains("Secret again");

    declare("EtcdRestore", "again", restore + ", resetRootPassword: true}");
    runWorkers("again");

    assertThat(cluster.kubectl("get job/again-restore-0 -o yaml"))
        .contains("again/etcd-root-password")
        .doesNotContain("reinstalled");
    for (int ordinal = 0; ordinal < 2; ordinal++) {
      RecordedUsers users = restored("again", ordinal).recordedUsers();
      assertThat(users.rejects("root", "reinstalled")).isFalse();
      assertThat(users.rejects("root", "lost")).isTrue();
    }
  }

  private static void backUpClusterWithLogin() throws Exception {
    try (EtcdCluster locked =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("locked"))
            .flags("--bcrypt-cost=4")
            .start()) {
      locked.etcdctl("put", "key", "value");
      locked.etcdctl("user", "add", "root:lost");
      locked.etcdctl("user", "grant-role", "root", "root");
      locked.etcdctl("auth", "enable");
      String endpoints = "endpoints: ['" + locked.endpoints().get(0) + "']";
      declare("EtcdCluster", "locked", endpoints);
      declareBackup("locked", "locked");
      assertThat(awaitReason(BackupResource.class, "locked", "Failing")).contains("loginSecret");

      cluster.kubectl("create secret generic locked --from-literal=etcd-root-password=lost");
      declare("EtcdCluster", "locked", endpoints + ", loginSecret: locked");
      eventually()
          .until(() -> get(BackupResource.class, "locked").getStatus().durableRevision.isPresent());
    }
  }

  private static Restore restored(String name, int ordinal) {
    return Restore.from(RestoreSource.memberDirectory(dataDir(name, ordinal)));
  }

  private static void assertVolumesHaveTheExpectedHash(String name, long revision)
      throws Exception {
    assertThat(restored(name, 0).recordedMembers()).isEqualTo(restored(name, 1).recordedMembers());
    EtcdRestoreStatus.ExpectedHash expected = status(name).hashKv.orElseThrow();
    assertThat(expected.revision()).isEqualTo(revision);
    assertThat(get(RestoreResource.class, name).condition("FitsQuota").map(Condition::getReason))
        .contains("RoomForWrites");
    for (int ordinal = 0; ordinal < 2; ordinal++) {
      assertThat(oldData(name, ordinal).resolve(OLD_FILE)).exists();
      try (EtcdDatabase data =
          EtcdDatabase.open(dataDir(name, ordinal).resolve("member/snap/db"))) {
        assertThat(data.revision()).isEqualTo(revision);
        assertThat(expected.hashes())
            .contains(
                Integer.toUnsignedLong(
                    HashKv.of(data.rows(), expected.compactRevision(), revision).hash()));
      }
    }
  }

  private static List<Long> leases(String name) throws Exception {
    List<Long> leases = new ArrayList<>();
    try (RevisionStream state = restored(name, 0).exactly().openForNewCluster()) {
      for (StreamItem item = state.next(); !(item instanceof StreamItem.End); item = state.next()) {
        if (item instanceof StreamItem.LeaseState lease) {
          leases.add(lease.id().value());
        }
      }
    }
    return leases;
  }

  /** Declares a StatefulSet of two members with old data, and an EtcdCluster of the same name. */
  private static void declareMembers(String name) throws Exception {
    cluster.apply(
        NAMESPACE,
        """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: NAME}
        spec:
          serviceName: NAME
          replicas: 2
          podManagementPolicy: Parallel
          selector: {matchLabels: {app: NAME}}
          template:
            metadata: {labels: {app: NAME}}
            spec:
              initContainers: [{name: volume, image: etcd}] # as the chart's store has
              containers:
                - name: etcd
                  image: etcd
                  args: [--data-dir=/data/etcd]
                  env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
                  volumeMounts: [{name: data, mountPath: /data}]
          volumeClaimTemplates:
            - metadata: {name: data}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """
            .replace("NAME", name));
    declare("EtcdCluster", name, "statefulSet: {name: " + name + "}");
    for (int ordinal = 0; ordinal < 2; ordinal++) {
      Path old = dataDir(name, ordinal).resolve(OLD_FILE);
      Files.createDirectories(old.getParent());
      Files.writeString(old, "old");
    }
    eventually().until(() -> get(StatefulSet.class, name).getStatus().getReplicas() == 2);
  }

  private static void declareRestore(String name, String options) throws Exception {
    declare(
        "EtcdRestore",
        name,
        "cluster: "
            + name
            + ", backup: source, toRevision: "
            + point
            + ", volumes: {members: 2, bumpRevision: false, "
            + options
            + "}");
  }

  private static void declare(String kind, String name, String spec) throws Exception {
    cluster.apply(
        NAMESPACE,
        "apiVersion: lodestone.io/v1alpha1\nkind: "
            + kind
            + "\nmetadata: {name: "
            + name
            + "}\nspec: {"
            + spec
            + "}");
  }

  private LocalWorker startWorker(String name, int ordinal) throws Exception {
    return startWorker(name, name, ordinal);
  }

  private LocalWorker startWorker(String name, String set, int ordinal) throws Exception {
    eventually().until(() -> object(Job.class, name + "-restore-1").get() != null);
    String job = name + "-restore-" + ordinal;
    LocalWorker worker =
        LocalWorker.start(
            cluster.account(NAMESPACE, job),
            NAMESPACE,
            job,
            folder.resolve("secrets"),
            dataDir(set, ordinal).getParent());
    workers.add(worker);
    return worker;
  }

  /** Returns once the operator has started the members on the restored volumes. */
  private void runWorkers(String name) throws Exception {
    for (LocalWorker worker : List.of(startWorker(name, 0), startWorker(name, 1))) {
      worker.awaitEnd();
    }
    eventually().until(() -> status(name).scaledTo.equals(Optional.of(2)));
  }

  private static Path dataDir(String name, int ordinal) {
    return folder.resolve(name + "-" + ordinal).resolve("etcd");
  }

  private static Path oldData(String name, int ordinal) {
    return dataDir(name, ordinal).resolve(status(name).oldData.orElseThrow());
  }

  private static void scale(String name, int replicas) throws Exception {
    cluster.kubectl(
        "patch statefulset/"
            + name
            + " --field-manager=gitops -p {\"spec\":{\"replicas\":"
            + replicas
            + "}}");
  }

  private static void setWhenScaled(String name, String policy) throws Exception {
    cluster.kubectl(
        "patch statefulset/"
            + name
            + " -p {\"spec\":{\"persistentVolumeClaimRetentionPolicy\":{\"whenScaled\":\""
            + policy
            + "\"}}}");
  }

  private static void assertStaysAt(String name, int replicas) {
    eventually().during(SOME_STEPS).until(() -> replicas(name) == replicas);
  }

  private static int replicas(String name) {
    return get(StatefulSet.class, name).getSpec().getReplicas();
  }

  private static MemberPods memberPods(String name) {
    return MemberPods.of(
        client,
        get(StatefulSet.class, name),
        get(ClusterResource.class, name).getSpec().statefulSet().orElseThrow());
  }

  private static List<String> claimUids(String name) {
    return Stream.of(0, 1)
        .map(ordinal -> get(PersistentVolumeClaim.class, "data-" + name + "-" + ordinal))
        .map(claim -> claim.getMetadata().getUid())
        .toList();
  }

  private static EtcdRestoreStatus status(String name) {
    return get(RestoreResource.class, name).getStatus();
  }

  private static void awaitReport(String name, int ordinal, String part) {
    eventually()
        .until(
            () -> get(Job.class, name + "-restore-" + ordinal).getMetadata().getAnnotations(),
            annotations -> annotations.getOrDefault("lodestone.io/report", "").contains(part));
  }

  private static void awaitWarning(String restore, String reason) {
    eventually()
        .until(
            () -> cluster.kubectl("events --types=Warning --for=etcdrestore/" + restore),
            events -> events.contains(reason));
  }

  /** Waits until a condition of a restore has this reason, and returns its message. */
  @CanIgnoreReturnValue
  private static String awaitReason(String restore, String reason) {
    return awaitReason(RestoreResource.class, restore, reason);
  }

  @CanIgnoreReturnValue
  private static String awaitReason(
      Class<? extends LodestoneResource<?, ?>> type, String name, String reason) {
    return eventually()
        .until(
            () -> get(type, name).getStatus().conditions,
            all -> all.stream().map(Condition::getReason).anyMatch(reason::equals))
        .stream()
        .filter(condition -> condition.getReason().equals(reason))
        .findFirst()
        .orElseThrow()
        .getMessage();
  }

  private static <T extends HasMetadata> T get(Class<T> type, String name) {
    return object(type, name).require();
  }

  private static <T extends HasMetadata> Resource<T> object(Class<T> type, String name) {
    return client.resources(type).inNamespace(NAMESPACE).withName(name);
  }
}
