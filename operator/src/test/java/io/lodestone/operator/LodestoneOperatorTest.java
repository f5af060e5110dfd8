package io.lodestone.operator;

import static io.lodestone.operator.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.operator.access.References;
import io.lodestone.operator.access.WorkloadIdentity;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ResourceJson;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.AzuriteServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the chart and the operator do before any pod runs. The operator starts after one of its two
 * namespaces was deleted, and backs up the API server's own etcd in the other.
 */
@Tag("slow")
@EnabledIf("io.lodestone.operator.ControlPlane#isPossible")
final class LodestoneOperatorTest {
  private static final String VALUES =
      """
      operator: {namespaces: [shop, team]}
      imagePullSecrets: [{name: registry}]
      env:
        - {name: HTTPS_PROXY, valueFrom: {secretKeyRef: {name: proxy, key: url}}}
        - {name: NO_PROXY, valueFrom: {secretKeyRef: {name: spare, key: hosts, optional: true}}}
      """;

  @TempDir static Path folder;
  private static ControlPlane cluster;
  private static S3Server objects;
  private static ChildProcess operator;

  @BeforeAll
  static void start() throws Exception {
    cluster = new ControlPlane(folder);
    objects = S3Server.start(folder.resolve("s3"));
    cluster.kubectl("create namespace shop");
    cluster.kubectl("create namespace team");
    cluster.helmUpgrade(VALUES);
    cluster.kubectl("delete namespace team");
    operator = cluster.startOperator("shop", "team");
    cluster.kubectl(
        "create secret generic backups -n shop --from-literal=AWS_ACCESS_KEY_ID="
            + objects.accessKey()
            + " --from-literal=AWS_SECRET_ACCESS_KEY="
            + objects.secretKey());
    declare("EtcdCluster", "own", "endpoints: ['" + cluster.etcdEndpoint() + "']");
    declare(
        "EtcdBackup",
        "own",
        "cluster: own, accept: [lost-encryption], schedules: {drill: never}, repository: {credentialsSecret: backups, address: 's3://"
            + objects.bucket()
            + "/own?region=us-east-1&endpoint="
            + objects.endpoint()
            + "'}");
    awaitReason("etcdbackup/own", "Writing");
  }

  /** Resources that wait take a step each second. */
  @AfterEach
  void deleteWhatWaits() throws Exception {
    cluster.kubectl(
        "delete -n shop ers,em,etcdreplicas,ec --field-selector=metadata.name!=own --wait=false");
  }

  @AfterAll
  static void stop() {
    // After a start that has failed, some are missing.
    Optional.ofNullable(operator).ifPresent(ChildProcess::close);
    Optional.ofNullable(objects).ifPresent(S3Server::close);
    Optional.ofNullable(cluster).ifPresent(ControlPlane::close);
  }

  @Test
  void aDeletedNamespaceIsWarnedOfAndServedOnceItIsBack() throws Exception {
    assertThat(operator.output()).contains("skipping a namespace");
    assertThat(cluster.helmUpgrade(VALUES)).contains("the namespace team does not exist");
    assertThat(cluster.kubectl("get roles -n shop")).contains("lodestone-operator");

    cluster.kubectl("create namespace team");
    assertThat(cluster.helmUpgrade(VALUES)).doesNotContain("WARNING");
    cluster.apply("team", resource("EtcdCluster", "late", "statefulSet: {name: none}"));

    eventually()
        .until(() -> cluster.kubectl("get ec/late -n team").contains("StatefulSetNotFound"));
  }

  @Test
  void startsThoughTheApiServerIsStillFillingItsCache() throws Exception {
    try (BusyApiServer busy = BusyApiServer.before(cluster.administrator());
        ChildProcess second = cluster.startOperatorAt(busy.url(), "shop")) {
      eventually()
          .until(() -> !second.isAlive() || second.output().contains("operator is running"));

      assertThat(second.output()).contains("operator is running");
      assertThat(busy.hasRefusedAWatch()).isTrue();
    }
  }

  @Test
  void aNamespaceCannotBorrowTheIdentityOfTheOperator() throws Exception {
    String address =
        "address: 's3://none/none?region=us-east-1&endpoint=" + objects.endpoint() + "'";
    cluster.kubectl(
        "create secret generic wrapped -n shop --from-literal=keyset.json={\"wrappedBy\":\"\"}");
    declare("EtcdBackup", "bare", "cluster: own, repository: {" + address + "}");
    declare(
        "EtcdBackup",
        "wrapped",
        "cluster: own, repository: {credentialsSecret: backups, keysetSecret: wrapped, "
            + address
            + "}");

    assertThat(awaitReason("etcdbackup/bare", "WorkloadIdentityNotAllowed"))
        .contains("no credentialsSecret", "workloadIdentity.namespaces");
    assertThat(awaitReason("etcdbackup/wrapped", "WorkloadIdentityNotAllowed")).contains("wrapped");
    cluster.kubectl("delete -n shop etcdbackup/bare etcdbackup/wrapped");
  }

  @Test
  void theTableOfBackupsShowsTheAgeOfTheirStatus() {
    eventually()
        .untilAsserted(
            () ->
                assertThat(cluster.kubectl("get etcdbackup/own -n shop"))
                    .containsPattern("BEHIND +DURABLE")
                    .containsPattern("Writing +own +\\d+ +[\\d.]+ +\\d+s "));
  }

  @Test
  void aBackupThatCanBeRestoredSaysSo() {
    eventually().until(() -> condition("etcdbackup/own", "Restorable").equals("True"));
  }

  @Test
  void unmarksRevisionWithCommandOfWarning() throws Exception {
    eventually().until(() -> !field("etcdbackup/own", ".status.lastBase").isEmpty());
    try (KubernetesClient client = ResourceJson.client(cluster.administrator())) {
      References references =
          new References(
              client,
              "shop",
              folder.resolve("read-secrets"),
              new WorkloadIdentity(Set.of(), Optional.empty(), Map.of()));
      BackupResource backup = references.require(BackupResource.class, "own");
      RepositorySettings settings =
          references
              .repository(backup.getSpec().repository())
              .toRepository(references.secrets().root());
      try (ObjectStore store = settings.open()) {
        Repository repository = Repository.open(store, settings.cipher());
        Lineage lineage = new LineageResolver(repository, Clock.systemUTC()).current();
        long revision = backup.getStatus().lastBase.orElseThrow().revision();
        new Marks(repository.log(lineage))
            .set(
                new Mark(
                    revision,
                    Clock.systemUTC().instant(),
                    Optional.of(Instant.now().plusSeconds(3600))));
        // A task makes the operator read the marks again.
        cluster.kubectl(
            "patch -n shop etcdbackup/own --type=merge -p {\"spec\":{\"request\":{\"action\":\"verify\"}}}");
        String warning =
            eventually()
                .until(
                    () -> field("etcdbackup/own", ".status.warnings[*]"),
                    all -> all.contains("many keys"));

        cluster.kubectl(warning.replaceFirst(".*\\(kubectl (.*) '(.*)'\\).*", "$1 $2"));

        eventually()
            .until(() -> !field("etcdbackup/own", ".status.warnings").contains("many keys"));
        assertThat(new Marks(repository.log(lineage)).list()).isEmpty();
      }
    }
  }

  @Test
  void reportsRepairContainerThatWasRemoved() throws Exception {
    declareMembers("repaired", 0, "Parallel", "");
    String address = "s3://none/repaired?region=us-east-1&endpoint=" + objects.endpoint();
    cluster.kubectl(
        "patch -n shop statefulset/repaired -p "
            + ("{'spec':{'template':{'spec':{'initContainers':[{'name':'repair','image':'lodestone',"
                    + "'args':['recover','--if-needed','--installation=container','--repository="
                    + address
                    + "'],"
                    + "'env':[{'name':'REPAIR_SETTINGS','value':'copied'}]}]}}}}")
                .replace('\'', '"'));
    declare(
        "EtcdBackup",
        "repaired",
        "cluster: repaired, accept: [lost-encryption], schedules: {drill: never}, repository: {credentialsSecret: backups, address: '"
            + address
            + "'}");
    awaitReason("etcdbackup/repaired", "RepairOutdated");

    cluster.kubectl(
        "patch -n shop statefulset/repaired -p {\"spec\":{\"template\":{\"spec\":{\"initContainers\":null}}}}");

    String message = awaitReason("etcdbackup/repaired", "RepairRemoved");
    assertThat(message).contains("lodestone init --auto-repair --statefulset shop/repaired");
    cluster.kubectl(message.replaceFirst(".*'kubectl (.*)'", "$1"));
    eventually().until(() -> condition("etcdbackup/repaired", "RepairIsCurrent").isEmpty());
    cluster.kubectl("delete -n shop etcdbackup/repaired");
  }

  @Test
  void aRestoreFixesItsPointOrSaysWhyThereIsNone() throws Exception {
    String spec = "cluster: own, backup: own, keys: {prefixes: [/registry/], dryRun: true}";

    declare("EtcdRestore", "newest", spec);
    declare("EtcdRestore", "beyond", spec + ", toRevision: 999999999");
    declare("EtcdRestore", "future", spec + ", toTime: '2999-01-01T00:00:00Z'");

    awaitReason("etcdrestore/newest", "AsAsked");
    assertThat(condition("etcdrestore/newest", "PointIsPlain")).isEqualTo("True");
    assertThat(awaitReason("etcdrestore/beyond", "PointNotFound"))
        .contains("999999999")
        .doesNotContain(" --");
    assertThat(awaitReason("etcdrestore/future", "InvalidSpec"))
        .contains("future")
        .doesNotContain(" --");
    assertThat(cluster.kubectl("get jobs -n shop -o name")).doesNotContain("beyond", "future");
  }

  @Test
  void passesNamedDeletionOnToJob() throws Exception {
    String create = "create configmap -n shop -o jsonpath={.metadata.resourceVersion} ";
    long created = Long.parseLong(cluster.kubectl(create + "lost").strip());
    cluster.kubectl("delete configmap -n shop lost");
    String undo =
        "before deletion " + (created + 1) + "-" + cluster.kubectl(create + "later").strip();

    declare(
        "EtcdRestore",
        "undo",
        "cluster: own, backup: own, keys: {prefixes: [/registry/], dryRun: true}, toTime: " + undo);

    eventually().until(() -> cluster.kubectl("get jobs -n shop -o json").contains(undo));
    assertThat(field("etcdrestore/undo", ".status.point.revision")).isEqualTo("" + created);
  }

  @Test
  void aReplicaGetsItsPodsAndServicesAndIsScaled() throws Exception {
    declare("EtcdReplica", "near", "cluster: own, replicas: 2");

    eventually()
        .until(() -> field("etcdreplica/near", ".status.endpoint").contains("near-replica.shop"));
    assertThat(cluster.kubectl("get services -n shop -o name").lines())
        .contains("service/near-replica", "service/near-replica-pods");
    assertThat(field("statefulset/near-replica", ".spec.replicas")).isEqualTo("2");
    assertThat(field("statefulset/near-replica", ".spec.template.spec.containers[0].args"))
        .contains(cluster.etcdEndpoint());
    assertThat(condition("etcdreplica/near", "Ready")).isEqualTo("False");

    cluster.kubectl("scale -n shop etcdreplica/near --replicas=3");

    eventually().until(() -> field("statefulset/near-replica", ".spec.replicas").equals("3"));
  }

  @Test
  void aStandbyGetsTheRepositoryAndNotTheCluster() throws Exception {
    cluster.kubectl(
        "create secret generic reader -n shop --from-literal=AWS_ACCESS_KEY_ID=id --from-literal=AWS_SECRET_ACCESS_KEY=hidden");
    String repository =
        "repository: {address: 's3://b/p?endpoint=http://127.0.0.1:1&region=r', credentialsSecret: reader}";
    declare(
        "EtcdReplica",
        "late",
        "cluster: own, promote: {}, standby: {delay: 1h, " + repository + "}");

    eventually()
        .until(() -> field("etcdreplica/late", ".status.endpoint").contains("late-replica"));
    assertThat(field("statefulset/late-replica", ".spec.template.spec.containers[0]"))
        .contains("--delay=3600000ms", "--from-repository=s3://b/p", "AWS_SECRET_ACCESS_KEY")
        .doesNotContain(cluster.etcdEndpoint(), "hidden");
    assertThat(
            field(
                "statefulset/late-replica",
                ".spec.persistentVolumeClaimRetentionPolicy.whenDeleted"))
        .isEqualTo("Retain");
    assertThatThrownBy(
            () -> declare("EtcdReplica", "two", "cluster: own, replicas: 2, promote: {}"))
        .hasMessageContaining("only a single copy");
  }

  @Test
  void aReplicaWithTlsOfAClusterWithoutItIsRefused() throws Exception {
    declare("EtcdReplica", "mixed", "cluster: own, tlsSecret: served");

    assertThat(awaitReason("etcdreplica/mixed", "InvalidSpec")).contains("tlsSecret");
    assertThat(cluster.kubectl("get statefulsets -n shop -o name")).doesNotContain("mixed");
  }

  @Test
  void aBackupWarnsOfSecretsThatTheJobOfARestoreWouldLack() throws Exception {
    assertThat(awaitReason("etcdbackup/own", "JobSecretMissing"))
        .contains("no Secret registry for imagePullSecrets", "no Secret proxy for env")
        .doesNotContain("spare");
    assertThat(cluster.kubectl("events -n shop --types=Warning")).contains("JobSecretMissing");

    cluster.kubectl("create secret generic registry -n shop");
    cluster.kubectl("create secret generic proxy -n shop --from-literal=url=none");

    awaitReason("etcdbackup/own", "JobSecretsFound");
  }

  @Test
  void theTableOfClustersShowsTheAgeOfTheirStatus() throws Exception {
    assertThat(cluster.kubectl("get etcdcluster/own -n shop"))
        .containsPattern("OBSERVED +AGE\\n.* \\d+s +\\w+\\n");
  }

  @Test
  void membersThatWouldWaitForEachOtherAreRefusedBeforeAnythingIsChanged() throws Exception {
    String probe =
        "readinessProbe: {httpGet: {path: '/readyz?exclude=data_corruption', port: 2381}}";
    declareMembers("ordered", 3, "OrderedReady", probe);
    declareMembers("parallel", 3, "Parallel", probe);
    declareMembers("unprobed", 3, "OrderedReady", "readinessProbe: {tcpSocket: {port: 2379}}");
    for (String name : List.of("ordered", "parallel", "unprobed")) {
      declare("EtcdRestore", name, "cluster: " + name + ", backup: own, volumes: {}");
    }
    cluster.kubectl("create service clusterip ordered-clients -n shop --tcp=2379");
    declare(
        "EtcdMigration",
        "ordered",
        "source: parallel, destination: ordered, service: {name: ordered-clients, disconnectClients: true}");

    assertThat(awaitReason("etcdrestore/ordered", "OrderedReady"))
        .contains("kubectl delete statefulset ordered --cascade=orphan", "Parallel");
    assertThat(awaitReason("etcdmigration/ordered", "OrderedReady"))
        .contains("StatefulSet ordered");
    assertThat(awaitReason("etcdrestore/parallel", "MembersRunning")).contains("delete its claims");
    awaitReason("etcdrestore/unprobed", "MembersRunning");
    assertThat(field("etcdrestore/ordered", ".status.phase")).isEqualTo("Pending");
    assertThat(cluster.kubectl("get jobs,pvc -n shop -o name")).doesNotContain("ordered");
  }

  @Test
  void aVolumeIsWrittenAsAUserWhoseFilesTheMembersCanRead() throws Exception {
    String hardened = "securityContext: {capabilities: {drop: [ALL]}";
    declareMembers("unknown", 0, "Parallel", hardened + "}");
    declareMembers("hardened", 0, "Parallel", hardened + ", runAsUser: 0}");
    declareMembers("capable", 0, "Parallel", "securityContext: {runAsUser: 0}");
    for (String name : List.of("unknown", "hardened", "capable")) {
      declare("EtcdRestore", name, "cluster: " + name + ", backup: own, volumes: {members: 1}");
    }
    assertThat(awaitReason("etcdrestore/unknown", "UserUnknown")).contains("volumes.runAsUser");
    assertThat(cluster.kubectl("get jobs,pvc -n shop -o name")).doesNotContain("unknown");
    declare(
        "EtcdRestore",
        "given",
        "cluster: unknown, backup: own, volumes: {members: 1, runAsUser: 1001}");

    assertThat(userOf("hardened")).isEqualTo("0 false");
    assertThat(userOf("capable")).isEqualTo("10001 true");
    assertThat(userOf("given")).isEqualTo("1001 true");
  }

  @Test
  void aReplacingRestoreStopsTheMembersOnlyIfItCanStartThemAgain() throws Exception {
    declareMembers("five", 5, "Parallel", "");
    declareMembers("replaced", 1, "Parallel", "");
    declare("EtcdRestore", "five", "cluster: five, backup: own, volumes: {replace: always}");
    declare(
        "EtcdRestore",
        "replaced",
        "cluster: replaced, backup: own, volumes: {members: 1, replace: always}");

    assertThat(awaitReason("etcdrestore/five", "MemberCountDiffers"))
        .contains("volumes.members: 5");
    assertThat(field("statefulset/five", ".spec.replicas")).isEqualTo("5");
    assertThat(userOf("replaced")).as("root wrote the old data").isEqualTo("0 false");
    assertThat(field("statefulset/replaced", ".spec.replicas")).isEqualTo("0");
    assertThat(field("etcdrestore/replaced", ".status.oldData")).endsWith("Z-replaced/old");
  }

  /** No pod runs here, so the test reports in the worker's place. */
  @Test
  void aJobThatRefusesItsVolumeLetsGoOfItAndAnotherWritesTheNextClaim() throws Exception {
    declareMembers("used", 0, "Parallel", "");
    declare("EtcdRestore", "used", "cluster: used, backup: own, volumes: {members: 1}");
    awaitReason("etcdrestore/used", "Restoring");
    String job = "job/used-restore-0";
    cluster.kubectl(
        "annotate -n shop "
            + job
            + " lodestone.io/report={\"failure\":{\"reason\":\"VolumeNotEmpty\",\"message\":\"\"}}");

    awaitReason("etcdrestore/used", "VolumeNotEmpty");
    assertThat(field(job, ".spec.suspend")).isEqualTo("true");
    assertThat(field("etcdrestore/used", ".status.phase")).isEqualTo("Pending");

    cluster.kubectl("delete -n shop pvc/data-used-0");

    awaitReason("etcdrestore/used", "Restoring");
    assertThat(field(job, ".spec.suspend")).isEqualTo("false");
    assertThat(field("pvc/data-used-0", ".status.phase")).isEqualTo("Pending");
  }

  private static String userOf(String restore) throws Exception {
    awaitReason("etcdrestore/" + restore, "Restoring");
    String job = "job/" + restore + "-restore-0";
    String context = ".spec.template.spec.securityContext";
    return field(job, context + ".runAsUser") + " " + field(job, context + ".runAsNonRoot");
  }

  @Test
  void aMigrationWarnsOfWhatCouldStrandItsClients() throws Exception {
    cluster.kubectl("create service clusterip charted -n shop --tcp=2379");
    cluster.kubectl("label service/charted -n shop app.kubernetes.io/managed-by=Helm");
    declareMembers("next", 1, "Parallel", "");
    declare(
        "EtcdMigration",
        "risky",
        "source: own, destination: next, dryRun: true, rollbackJob: back,"
            + " service: {name: charted, selector: {app: mistyped}}");

    awaitReason("etcdmigration/risky", "RiskFound");

    assertThat(field("etcdmigration/risky", ".status.plan"))
        .containsOnlyOnce("WARNING clients")
        .contains("managed-by=Helm", "no pod has the labels {app=mistyped}", "the Job back");
  }

  @Test
  void ofARestoreOnlyTheDryRunCanBeChanged() throws Exception {
    String spec = "cluster: none, backup: none, keys: {prefixes: [/a/], dryRun: true}";
    declare("EtcdRestore", "fixed", spec);
    for (String changed :
        List.of(
            spec.replace("/a/", "/b/"),
            spec.replace("dryRun", "overwrite"),
            spec + ", toRevision: 5",
            "cluster: none, backup: none")) {
      assertThatThrownBy(() -> declare("EtcdRestore", "fixed", changed))
          .hasMessageContaining("cannot be changed");
    }

    declare("EtcdRestore", "fixed", spec.replace("true", "false"));

    assertThatThrownBy(() -> declare("EtcdRestore", "fixed", spec))
        .hasMessageContaining("cannot be changed");
  }

  /** Helm 3 creates definitions, so that even the manager "helm" conflicts when it applies them. */
  @Test
  void theDocumentedUpgradeTakesOverDefinitionsOfHelm3() throws Exception {
    String description = "/spec/versions/0/schema/openAPIV3Schema/description";
    cluster.kubectl(
        "patch crd/etcdreplicas.lodestone.io --field-manager=helm --type=json -p "
            + ("[{'op':'add','path':'" + description + "','value':'outdated'}]")
                .replace('\'', '"'));
    String documented =
        Files.readAllLines(Path.of("../docs/guides/operator.md")).stream()
            .filter(line -> line.startsWith("kubectl apply") && line.contains("helm"))
            .findFirst()
            .orElseThrow();

    cluster.kubectl(documented.replace("kubectl ", "").replace("operator/", ""));

    assertThat(cluster.kubectl("get crd/etcdreplicas.lodestone.io -o yaml"))
        .doesNotContain("outdated");
  }

  /** Declares a StatefulSet, which gets no pods here, and an EtcdCluster of the same name. */
  private static void declareMembers(String name, int replicas, String policy, String container)
      throws Exception {
    cluster.apply(
        "shop",
        """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: NAME}
        spec:
          serviceName: NAME
          replicas: REPLICAS
          podManagementPolicy: POLICY
          selector: {matchLabels: {app: NAME}}
          template:
            metadata: {labels: {app: NAME}}
            spec:
              containers:
                - name: etcd
                  image: etcd
                  args: [--data-dir=/data/etcd]
                  volumeMounts: [{name: data, mountPath: /data}]
                  CONTAINER
          volumeClaimTemplates:
            - metadata: {name: data}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """
            .replace("NAME", name)
            .replace("REPLICAS", Integer.toString(replicas))
            .replace("POLICY", policy)
            .replace("CONTAINER", container));
    declare("EtcdCluster", name, "statefulSet: {name: " + name + "}");
  }

  private static String field(String object, String path) throws Exception {
    return cluster.kubectl("get -n shop " + object + " -o jsonpath={" + path + "}");
  }

  private static String condition(String resource, String type) throws Exception {
    return field(resource, ".status.conditions[?(@.type==\"" + type + "\")].status");
  }

  private static void declare(String kind, String name, String spec) throws Exception {
    cluster.apply("shop", resource(kind, name, spec));
  }

  private static String resource(String kind, String name, String spec) {
    return "apiVersion: lodestone.io/v1alpha1\nkind: "
        + kind
        + "\nmetadata: {name: "
        + name
        + "}\nspec: {"
        + spec
        + "}";
  }

  /** Waits until a condition of a resource has this reason, and returns its message. */
  @CanIgnoreReturnValue
  private static String awaitReason(String resource, String reason) {
    return cluster.awaitReason("shop", resource, reason);
  }

  @Test
  void backsUpToAzureAndPings() throws Exception {
    CompletableFuture<String> pinged = new CompletableFuture<>();
    HttpServer receiver =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext(
        "/",
        exchange -> {
          try (exchange) {
            pinged.complete(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(200, -1);
          }
        });
    receiver.start();
    try (AzuriteServer azure =
        AzuriteServer.start(Files.createDirectory(folder.resolve("azure")))) {
      cluster.kubectl(
          "create secret generic azure -n shop --from-literal=AZURE_STORAGE_ACCOUNT="
              + AzuriteServer.ACCOUNT
              + " --from-literal=AZURE_STORAGE_KEY="
              + AzuriteServer.KEYS.get(0));
      cluster.kubectl(
          "create secret generic receivers -n shop --from-literal=ping=http://127.0.0.1:"
              + receiver.getAddress().getPort()
              + "/t0ken");
      String spec =
          "cluster: own, accept: [lost-encryption], schedules: {drill: never}, repository: {credentialsSecret: azure, address: '"
              + azure.address("own")
              + "'}, ";
      declare("EtcdBackup", "azure", spec + "notify: {secret: azure}");
      assertThat(awaitReason("etcdbackup/azure", "SecretIncomplete"))
          .contains("webhook, slack or ping");

      declare(
          "EtcdBackup",
          "azure",
          spec + "baseUploadRate: 5 MiB, notify: {secret: receivers, pingInterval: 1s}");

      awaitReason("etcdbackup/azure", "Writing");
      assertThat(pinged.get(1, TimeUnit.MINUTES)).isEqualTo("/t0ken");
      assertThat(operator.output()).doesNotContain("t0ken", AzuriteServer.KEYS.get(0));
      cluster.kubectl("delete etcdbackup/azure -n shop");
    } finally {
      receiver.stop(0);
    }
  }
}
