package io.lodestone.operator;

import static io.lodestone.operator.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.operator.client.BucketAccess;
import io.lodestone.operator.client.LocalKeyset;
import io.lodestone.operator.client.RepositoryAccess;
import io.lodestone.operator.client.StatefulSetClient;
import io.lodestone.operator.client.StatefulSetName;
import io.lodestone.operator.client.StatefulSetRestore;
import io.lodestone.operator.client.SubmittedRestore;
import io.lodestone.operator.client.VolumeRecovery;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePhase;
import io.lodestone.operator.crd.LodestoneResource;
import io.lodestone.operator.crd.ResourceJson;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.operator.restore.LocalWorker;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Plans restores that would do harm. They are refused before they change anything. */
@Tag("slow")
@EnabledIf("io.lodestone.operator.ControlPlane#isPossible")
final class RestoreHarmsTest {
  private static final String NAMESPACE = "default";

  @TempDir static Path folder;
  private static ControlPlane cluster;
  private static KubernetesClient client;
  private static S3Server objects;
  private static EtcdCluster source;
  private static ChildProcess operator;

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
    for (int i = 0; i < 3; i++) {
      source.etcdctl("put", "key", "value");
    }
    awaitDurable(4);
  }

  private static void declareBackup(String name, String of) throws Exception {
    declare(
        "EtcdBackup",
        name,
        "cluster: "
            + of
            + ", accept: [lost-encryption], repository: {credentialsSecret: backups, address: 's3://"
            + objects.bucket()
            + "/"
            + name
            + "?region=us-east-1&endpoint="
            + objects.endpoint()
            + "'}");
  }

  private static void awaitDurable(long revision) {
    eventually()
        .until(
            () ->
                get(BackupResource.class, "source").getStatus().durableRevision.orElse(0L)
                    >= revision);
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
  void findsHarmInPlanForStatefulSetThatMayBeAnotherCluster() throws Exception {
    try (LocalStatefulSet set = new LocalStatefulSet(cluster, folder, "namesake")) {
      cluster.kubectl("set env statefulset/namesake ETCD_ROOT_PASSWORD-");
      set.start();
      assertThat(harmsOfRecovery("namesake")).isEmpty();

      set.etcdctl("put own data");

      assertThat(harmsOfRecovery("namesake"))
          .singleElement()
          .asString()
          .contains("LOST_KEYS", "data of their own, at revision 2");
      assertThat(replicas("namesake")).isEqualTo(2);
    }
  }

  @Test
  void findsHarmInKeysFromRepositoryThatIsNotTheStatefulSetsOwn() throws Exception {
    declareMembers("bare");
    assertThat(harmOfKeys("bare")).get().asString().contains("LOST_KEYS", "has no EtcdBackup");

    declareBackup("bare", "bare");
    assertThat(harmOfKeys("bare")).get().asString().contains("LOST_KEYS", "is backed up to");

    cluster.kubectl("delete etcdbackup bare");
    String address = get(BackupResource.class, "source").getSpec().repository().address();
    // Without its Secret, this backup does not write to the repository of the source.
    declare(
        "EtcdBackup",
        "own",
        "cluster: bare, repository: {credentialsSecret: absent, address: '" + address + "'}");
    assertThat(harmOfKeys("bare")).isEmpty();
  }

  private static Optional<Harm> harmOfKeys(String name) throws Exception {
    StatefulSetRestore.Source repository = repositoryOfSource();
    return onStatefulSet(name, api -> StatefulSetRestore.of(api, repository).otherClusterForKeys());
  }

  /** Plans what {@code recover --statefulset} does with the repository of the source. */
  private static List<Harm> harmsOfRecovery(String name) throws Exception {
    StatefulSetRestore.Source repository = repositoryOfSource();
    return onStatefulSet(
        name,
        api -> {
          StatefulSetRestore restore = StatefulSetRestore.of(api, repository);
          SubmittedRestore submitted =
              restore.submit(
                  new StatefulSetRestore.Volumes(false, false, false, Consent.NONE),
                  Duration.ofMinutes(2));
          return new VolumeRecovery(api, restore, submitted, false).plan().harms();
        });
  }

  private static StatefulSetRestore.Source repositoryOfSource() {
    RepositoryAccess repository =
        new RepositoryAccess(
            new BucketAccess(
                get(BackupResource.class, "source").getSpec().repository().address(),
                Map.of(
                    "AWS_ACCESS_KEY_ID",
                    objects.accessKey(),
                    "AWS_SECRET_ACCESS_KEY",
                    objects.secretKey())),
            new LocalKeyset(
                Optional.empty(), folder.resolve("no-keyset"), SettingsLocation.of(Map.of())));
    return new StatefulSetRestore.Source(
        Optional.of(repository), Optional.empty(), RecoveryTarget.NEWEST);
  }

  private static <T> T onStatefulSet(String name, StatefulSetClient.Work<T> work) throws Exception {
    System.setProperty("kubeconfig", cluster.administrator().getFile().getPath());
    try {
      return StatefulSetClient.run(StatefulSetName.parse(NAMESPACE + "/" + name), step -> {}, work);
    } finally {
      System.clearProperty("kubeconfig");
    }
  }

  @Test
  void restoresPointWithoutAuthenticationOnlyIfAccepted() throws Exception {
    try (EtcdCluster guarded =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("guarded")).start()) {
      guarded.etcdctl("put", "key", "open");
      cluster.kubectl("create secret generic guarded --from-literal=etcd-root-password=secret");
      declare(
          "EtcdCluster",
          "guarded",
          "endpoints: ['" + guarded.endpoints().get(0) + "'], loginSecret: guarded");
      declareBackup("guarded", "guarded");
      eventually()
          .until(
              () -> get(BackupResource.class, "guarded").getStatus().durableRevision.isPresent());
      guarded.etcdctl("put", "key", "still open");
      guarded.etcdctl("--command-timeout=1m", "user", "add", "root:secret");
      guarded.etcdctl("user", "grant-role", "root", "root");
      guarded.etcdctl("auth", "enable");
      guarded.etcdctl("--dial-timeout=1m", "--user=root:secret", "put", "key", "guarded");
      String address = get(BackupResource.class, "guarded").getSpec().repository().address();
      Restore newest =
          Restore.from(
              RestoreSource.repository(address)
                  .withCredentials(
                      new ObjectStoreCredentials(objects.accessKey(), objects.secretKey())));
      eventually().until(() -> newest.recordedUsers().requiresLogin());
      declareMembers("opened");
      String restore =
          "cluster: opened, backup: guarded, toRevision: 2, planOnly: true, volumes: {members: 2, replace: always";

      declare("EtcdRestore", "opened", restore + "}");
      assertThat(awaitReason("opened", "AuthenticationIsLost")).contains("lost-authentication");
      assertThat(status("opened").phase).isEqualTo(RestorePhase.FAILED);

      declare("EtcdRestore", "admitted", restore + ", accept: [lost-authentication]}");
      awaitReason("admitted", "Planned");
    }
  }

  @Test
  void restoresGuardedBackupIntoOpenClusterOnlyIfAccepted() throws Exception {
    try (EtcdCluster locked =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("locked"))
                .flags("--bcrypt-cost=4")
                .start();
        EtcdCluster open = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("open")).start()) {
      locked.etcdctl("put", "key", "private");
      locked.etcdctl("user", "add", "root:secret");
      locked.etcdctl("user", "grant-role", "root", "root");
      locked.etcdctl("auth", "enable");
      cluster.kubectl("create secret generic locked --from-literal=etcd-root-password=secret");
      declare(
          "EtcdCluster",
          "locked",
          "endpoints: ['" + locked.endpoints().get(0) + "'], loginSecret: locked");
      declareBackup("locked", "locked");
      declare("EtcdCluster", "open", "endpoints: ['" + open.endpoints().get(0) + "']");
      eventually()
          .until(() -> get(BackupResource.class, "locked").getStatus().durableRevision.isPresent());

      declare("EtcdRestore", "refused", "cluster: open, backup: locked");
      LocalWorker refused = startWorker("refused");
      try (refused) {
        assertThat(awaitReason("refused", "AuthenticationIsLost"))
            .contains("accept: [lost-authentication]");
      }
      assertThat(open.etcdctl("get", "key")).doesNotContain("private");

      declare(
          "EtcdRestore",
          "accepted",
          "cluster: open, backup: locked, accept: [lost-authentication]");
      try (LocalWorker worker = startWorker("accepted")) {
        worker.awaitEnd();
      }
      awaitReason("accepted", "Completed");
      assertThat(open.etcdctl("get", "key")).contains("private");
    }
  }

  private static LocalWorker startWorker(String restore) throws Exception {
    String job = restore + "-restore";
    eventually().until(() -> object(Job.class, job).get() != null);
    return LocalWorker.start(
        cluster.account(NAMESPACE, job), NAMESPACE, job, folder.resolve("secrets"), folder);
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
    eventually().until(() -> get(StatefulSet.class, name).getStatus().getReplicas() == 2);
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

  private static int replicas(String name) {
    return get(StatefulSet.class, name).getSpec().getReplicas();
  }

  private static EtcdRestoreStatus status(String name) {
    return get(RestoreResource.class, name).getStatus();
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
