package io.lodestone.operator;

import static io.lodestone.operator.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.client.Config;
import io.lodestone.operator.client.StatefulSetClient;
import io.lodestone.operator.client.StatefulSetName;
import io.lodestone.operator.client.StatefulSetSetup;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the operator in a namespace that admits only the users of its range, as OpenShift's {@code
 * restricted-v2} does. The policy also refuses the pods of any resource named {@code denied}.
 */
@Tag("slow")
@EnabledIf("io.lodestone.operator.ControlPlane#isPossible")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NullMarked
final class PodAdmissionTest {
  private static final String USER = "1000650000";
  private static final String REFUSAL = "outside of the range";
  private static final String POLICY =
      """
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: restricted}
      spec:
        matchConstraints:
          resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
        variables:
          - {name: first, expression: '1000650000'}
          - name: containers
            expression: object.spec.containers + object.spec.?initContainers.orValue([])
        validations:
          - message: a user or group is outside of the range
            reason: Forbidden
            expression: >-
              object.spec.?securityContext.?runAsUser.orValue(variables.first) >= variables.first &&
              object.spec.?securityContext.?fsGroup.orValue(variables.first) >= variables.first &&
              variables.containers.all(c, c.?securityContext.?runAsUser.orValue(variables.first) >= variables.first)
          - message: this pod is denied
            expression: "!has(object.metadata.labels) || object.metadata.labels.all(k, object.metadata.labels[k] != 'denied')"
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: restricted}
      spec: {policyName: restricted, validationActions: [Deny]}
      """;

  private final Closer servers = Closer.create();
  private ControlPlane cluster;
  private S3Server objects;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    cluster = new ControlPlane(folder, "statefulset-controller");
    servers.register(cluster::close);
    objects = S3Server.start(folder.resolve("s3"));
    servers.register(objects::close);
    cluster.apply("default", POLICY);
    cluster.helmUpgrade("podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}");
    servers.register(cluster.startOperator()::close);
    System.setProperty(
        Config.KUBERNETES_KUBECONFIG_FILE, cluster.administrator().getFile().toString());
    servers.register(() -> System.clearProperty(Config.KUBERNETES_KUBECONFIG_FILE));

    cluster.kubectl(
        "create secret generic backups --from-literal=AWS_ACCESS_KEY_ID="
            + objects.accessKey()
            + " --from-literal=AWS_SECRET_ACCESS_KEY="
            + objects.secretKey());
    declare("EtcdCluster", "own", "endpoints: ['" + cluster.etcdEndpoint() + "']");
    declareBackup("own");
    awaitReason("etcdbackup/own", "Writing");
    assertThatThrownBy(
            () -> cluster.kubectl("run probe --image=none --labels=app=denied --dry-run=server"))
        .hasMessageContaining("this pod is denied");
  }

  @AfterEach
  void deleteWhatWaits() throws Exception {
    cluster.kubectl(
        "delete ers,em,etcdreplicas,etcdbackups,ec --field-selector=metadata.name!=own --wait=false");
  }

  @AfterAll
  void stop() throws IOException {
    servers.close();
  }

  @Test
  void refusesRootJobAndRootRepairBeforeAnyMemberStops() throws Exception {
    declareMembers("unknown", "{}");
    declareBackup("unknown");
    declareRestore("unknown");

    assertThat(awaitReason("etcdrestore/unknown", "PodRefused"))
        .contains("the Job unknown-restore-0", REFUSAL);
    assertThat(awaitReason("etcdbackup/unknown", "PodRefused"))
        .contains("VolumesCanBeRestored=False", REFUSAL);
    assertThatThrownBy(() -> runInit("unknown", command -> setup(command).restartWarnings()))
        .hasMessageContainingAll("with the repair container", REFUSAL);
    assertThat(field("statefulset/unknown", ".metadata.generation")).isEqualTo("1");
    assertThat(cluster.kubectl("get jobs -o name")).doesNotContain("unknown");
  }

  @Test
  void givesJobAndRepairTheUserThatWasAssignedToMembers() throws Exception {
    // The StatefulSet adopts this pod, which has the user as OpenShift would have written it.
    cluster.apply(
        "default",
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: assigned-0, labels: {app: assigned}}
        spec:
          hostname: assigned-0
          subdomain: assigned
          containers: [{name: etcd, image: etcd, securityContext: {runAsUser: USER}, volumeMounts: [{name: data, mountPath: /data}]}]
          volumes: [{name: data, persistentVolumeClaim: {claimName: data-assigned-0}}]
        """
            .replace("USER", USER));
    declareMembers("assigned", "{runAsNonRoot: true}");
    String revision =
        eventually()
            .until(
                () -> field("statefulset/assigned", ".status.updateRevision"),
                text -> !text.isEmpty());
    cluster.kubectl("label pod/assigned-0 controller-revision-hash=" + revision);
    eventually().until(() -> field("etcdcluster/assigned", ".status.memberUser").equals(USER));
    declareBackup("assigned");
    assertThat(runInit("assigned", command -> setup(command).manifests()).toString())
        .contains("\"runAsUser\":" + USER);

    // The member's pod fills the quota until it stops.
    cluster.kubectl("create quota full --hard=pods=1");
    cluster.kubectl(
        "patch quota/full --subresource=status -p {\"status\":{\"hard\":{\"pods\":\"1\"},\"used\":{\"pods\":\"1\"}}}");
    try {
      declareRestore("assigned");
      awaitReason("etcdrestore/assigned", "Restoring");
    } finally {
      cluster.kubectl("delete quota/full");
    }
    assertThat(cluster.kubectl("get pods -o name")).doesNotContain("assigned");
    assertThat(field("job/assigned-restore-0", ".spec.template.spec.securityContext.runAsUser"))
        .isEqualTo(USER);
  }

  @Test
  void doesNotAdviseRootToMembersThatMustNotBeRoot() throws Exception {
    declareMembers("hardened", "{runAsNonRoot: true}");
    declareRestore("hardened");

    assertThat(awaitReason("etcdrestore/hardened", "UserUnknown"))
        .contains("uid-range")
        .doesNotContain("image");
  }

  @Test
  void stopsNoMemberWhosePodWouldNotBeAdmittedAgain() throws Exception {
    declareMembers("older", "{runAsUser: 1001}");
    declareMembers("next", "{}");
    cluster.kubectl("create service clusterip older-clients --tcp=2379");
    declareRestore("older");
    declare(
        "EtcdMigration",
        "older",
        "source: older, destination: next, service: {name: older-clients, disconnectClients: true}");

    assertThat(awaitReason("etcdrestore/older", "PodRefused")).contains("could not start again");
    assertThat(awaitReason("etcdmigration/older", "PodRefused")).contains("could not start again");
    assertThat(field("statefulset/older", ".spec.replicas")).isEqualTo("1");
  }

  @Test
  void reportsRefusedPodsOfMigrationAndReplica() throws Exception {
    declareMembers("target", "{}");
    declare("EtcdMigration", "denied", "source: own, destination: target");
    declare("EtcdReplica", "denied", "cluster: own");
    declare("EtcdMigration", "seeded", "source: own, destination: target");

    assertThat(awaitReason("etcdmigration/denied", "PodRefused")).contains("this pod is denied");
    assertThat(awaitReason("etcdreplica/denied", "PodRefused")).contains("this pod is denied");
    assertThat(cluster.kubectl("get jobs,statefulsets -o name")).doesNotContain("denied");
    eventually().until(() -> cluster.kubectl("get jobs -o name").contains("seeded-migration"));
    assertThat(field("job/seeded-migration", ".metadata.annotations"))
        .contains("the Job seeded-seed-0", REFUSAL);
  }

  @Test
  void refusesMigrationWhoseCutoverJobCouldNotStart() throws Exception {
    declareMembers("switched", "{runAsUser: " + USER + "}");
    cluster.apply(
        "default",
        """
        apiVersion: batch/v1
        kind: Job
        metadata: {name: switch}
        spec:
          suspend: true
          template:
            spec: {restartPolicy: Never, containers: [{name: own, image: own, securityContext: {runAsUser: 1001}}]}
        """);
    declare("EtcdMigration", "switched", "source: own, destination: switched, cutoverJob: switch");

    assertThat(awaitReason("etcdmigration/switched", "PodRefused"))
        .contains("the pod of the Job switch", REFUSAL);
    assertThat(cluster.kubectl("get jobs -o name")).doesNotContain("switched");
  }

  @Test
  void restoresWithRoleOfEarlierRelease() throws Exception {
    String role = "clusterrole/lodestone-operator.default";
    String rules = field(role, ".rules");
    String earlier = rules.replace("[\"get\",\"list\",\"create\",", "[\"get\",\"list\",");
    assertThat(earlier).isNotEqualTo(rules);
    cluster.kubectl("patch " + role + " -p {\"rules\":" + earlier + "}");
    try {
      declareMembers("earlier", "{runAsUser: " + USER + "}");
      declareRestore("earlier");

      awaitReason("etcdrestore/earlier", "Restoring");
    } finally {
      cluster.kubectl("patch " + role + " -p {\"rules\":" + rules + "}");
    }
  }

  private static StatefulSetSetup setup(StatefulSetClient command) {
    return StatefulSetSetup.of(
        command,
        new StatefulSetSetup.Options(Optional.empty(), false, Optional.empty(), Map.of(), true));
  }

  private <T> T runInit(String name, StatefulSetClient.Work<T> work) throws Exception {
    eventually().until(() -> !field("etcdcluster/" + name, ".status.workerImage").isEmpty());
    return StatefulSetClient.run(StatefulSetName.parse("default/" + name), step -> {}, work);
  }

  private void declareMembers(String name, String securityContext) throws Exception {
    cluster.apply(
        "default",
        """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: NAME}
        spec:
          serviceName: NAME
          podManagementPolicy: Parallel
          updateStrategy: {type: OnDelete}
          selector: {matchLabels: {app: NAME}}
          template:
            metadata: {labels: {app: NAME}}
            spec:
              containers:
                - name: etcd
                  image: etcd
                  command: [etcd, --data-dir=/data/etcd]
                  securityContext: CONTEXT
                  volumeMounts: [{name: data, mountPath: /data}]
          volumeClaimTemplates:
            - metadata: {name: data}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """
            .replace("NAME", name)
            .replace("CONTEXT", securityContext));
    declare("EtcdCluster", name, "statefulSet: {name: " + name + "}");
  }

  private void declareBackup(String name) throws Exception {
    String address =
        "s3://"
            + objects.bucket()
            + "/"
            + name
            + "?region=us-east-1&endpoint="
            + objects.endpoint();
    declare(
        "EtcdBackup",
        name,
        "cluster: "
            + name
            + ", accept: [lost-encryption], schedules: {drill: never}, repository: {credentialsSecret: backups, address: '"
            + address
            + "'}");
  }

  private void declareRestore(String name) throws Exception {
    declare(
        "EtcdRestore",
        name,
        "cluster: " + name + ", backup: own, volumes: {members: 1, replace: always}");
  }

  private void declare(String kind, String name, String spec) throws Exception {
    cluster.declare("default", kind, name, spec);
  }

  private String field(String object, String path) throws Exception {
    return cluster.kubectl("get " + object + " -o jsonpath={" + path + "}");
  }

  @CanIgnoreReturnValue
  private String awaitReason(String resource, String reason) {
    return cluster.awaitReason("default", resource, reason);
  }
}
