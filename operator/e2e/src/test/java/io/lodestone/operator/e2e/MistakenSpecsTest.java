package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.MigrationResource;
import io.lodestone.operator.crd.RestoreResource;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The API server refuses what it can see to be wrong. Conditions name the rest. */
@OnNode
@Tag("slow")
final class MistakenSpecsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          EtcdCluster   | loginSecret: root                                       | set exactly one of endpoints
          EtcdCluster   | endpoints: [a], service: {name: b}                      | set exactly one of endpoints
          EtcdCluster   | kubeadm: true                                           | needs tls
          EtcdCluster   | statefulSet: {name: a, members: 2}                      | 0, 1, 3, 5 or 7
          EtcdCluster   | endpoints: [a], loginSecret: ../other/root              | spec.loginSecret
          EtcdBackup    | cluster: a                                              | spec.repository: Required
          EtcdBackup    | cluster: a, repository: {address: /tmp, credentialsSecret: b} | must begin with s3://
          EtcdBackup    | cluster: a, schedules: {expire: '@daily'}, repository: {address: 's3://a', credentialsSecret: b} | must be set together
          EtcdRestore   | cluster: a                                              | one of backup and repository
          EtcdRestore   | cluster: a, backup: b, toRevision: 5, toTime: yesterday | cannot both be set
          EtcdRestore   | cluster: a, backup: b, keys: {overwrite: true}          | set names or prefixes
          EtcdReplica   | cluster: a, replicas: -1                                | spec.replicas
          EtcdMigration | source: a, destination: a                               | must differ
          EtcdMigration | source: a, destination: b, finish: true                 | finish comes after cutover
          """)
  void theApiServerRefuses(String kind, String spec, String message, KubernetesNode node) {
    assertThatThrownBy(() -> node.operatorNamespace().declare(kind, "mistaken", spec))
        .hasMessageContaining(message);
  }

  @Test
  void whatIsUnderWayCannotBeChangedButDeleted(TestNamespace here) {
    here.declare("EtcdRestore", "restore", "cluster: a, backup: b, toTime: teatime");
    here.declare("EtcdMigration", "move", "source: a, destination: b, cutover: true");
    assertThat(
            TestNamespace.message(
                here.awaitReason(RestoreResource.class, "restore", "InvalidSpec")))
        .contains("teatime");
    here.awaitReason(MigrationResource.class, "move", "EtcdClusterNotFound");

    assertThatThrownBy(() -> here.change(RestoreResource.class, "restore", "cluster: c"))
        .hasMessageContaining("cannot be changed");
    assertThatThrownBy(() -> here.change(MigrationResource.class, "move", "cutover: false"))
        .hasMessageContaining("set rollback");
    assertThat(here.kubectl("delete", "ers/restore", "em/move", "--timeout=1m").lines()).hasSize(2);
  }

  @Test
  void aBackupGoesOnThroughMistakesAndBesideOthersThatFail(TestNamespace here) {
    here.declareEtcd("etcd", 1);
    here.putCredentials();
    here.declare("EtcdCluster", "gone", "endpoints: ['gone." + here.name() + ".svc:2379']");
    here.declareBackup("gone", "gone");
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      here.declareBackup("etcd", "etcd");
      here.change(BackupResource.class, "etcd", "schedules: {drill: '0/5 * * * * ?'}");
      here.awaitThat(
          BackupResource.class, "etcd", backup -> backup.getStatus().lastProof.isPresent());

      here.change(BackupResource.class, "etcd", "schedules: {base: 'every 7h'}");
      assertThat(
              here.awaitReason(BackupResource.class, "etcd", "InvalidSpec")
                  .condition("Accepted")
                  .orElseThrow()
                  .getMessage())
          .contains("'every 7h' is not a schedule", "daily at 02:30");
      here.kubectl("delete", "secret/backups", "etcdcluster/etcd");
      here.awaitReason(BackupResource.class, "etcd", "EtcdClusterNotFound");

      writer.awaitWrites();
      here.awaitDurable("etcd", etcd.revision());
      here.awaitReason(ClusterResource.class, "gone", "Unreachable");
      here.awaitReason(BackupResource.class, "gone", "Failing");
      here.kubectl("delete", "etcdbackup/etcd");
      TestNamespace.eventually("the end of the backup's lease")
          .until(() -> etcd.leases().isEmpty());
    }
  }

  @Test
  void aClusterWithUsersIsReachedOnceItsLoginIsNamed(TestNamespace here) {
    here.declareEtcd("etcd", 1);
    here.awaitReason(ClusterResource.class, "etcd", "NoProblemFound");
    here.kubectl(
        "exec",
        "etcd-0",
        "--",
        "busybox",
        "sh",
        "-c",
        "export ETCDCTL_COMMAND_TIMEOUT=1m; etcdctl user add 'root:pa$(ss)' && etcdctl auth enable");
    here.putCredentials();
    here.declareBackup("etcd", "etcd");
    here.awaitReason(BackupResource.class, "etcd", "Failing");

    here.putSecret("root", Map.of("username", "root\n", "password", "pa$(ss)\r\n"));
    here.change(ClusterResource.class, "etcd", "loginSecret: root");

    assertThat(here.awaitDurable("etcd", 1).lineage).isPresent();
  }
}
