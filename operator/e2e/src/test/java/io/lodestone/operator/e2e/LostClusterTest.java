package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdBackupStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePhase;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.repository.keys.Keyset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A stock etcd of three pods is backed up, damaged and lost, and comes back in each of the three
 * ways.
 */
@OnNode
@Tag("slow")
final class LostClusterTest {
  @Test
  @Tag("ci")
  void itComesBackAsItWasTenSecondsBeforeABadDelete(TestNamespace here) {
    here.declareEtcd("etcd", 3);
    here.declareEtcd("spare", 1);
    backUpOnceTheSecretIsRight(here);
    here.declareBackup("spare", "spare");

    String point;
    String lostLineage;
    long revision;
    int hash;
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      EtcdBackupStatus backup = here.awaitDurable("etcd", etcd.revision());
      lostLineage = backup.lineage.orElseThrow();
      assertThat(backup.secondsBehind.orElseThrow()).isLessThan(15);
      Instant good = Instant.now();
      TestNamespace.eventually("ten seconds of writes")
          .until(() -> Instant.now().isAfter(good.plusSeconds(10)));
      long deletion = SteadyWriter.deleteAll(etcd);
      writer.stop();
      here.awaitDurable("etcd", deletion);

      point = "backup: etcd, toTime: '" + good + "'";
      here.declare("EtcdRestore", "through-api", "cluster: spare, " + point);
      here.declare(
          "EtcdRestore",
          "keys",
          "cluster: etcd, backup: etcd, toRevision: "
              + (deletion - 1)
              + ", keys: {prefixes: [/steady/], rename: {/steady/: /saved/}, dryRun: true}");
      assertThat(completed(here, "keys").keyNames.orElseThrow().created())
          .isNotEmpty()
          .allMatch(key -> key.startsWith("/saved/"));
      assertThat(SteadyWriter.revisions(etcd, "/saved/")).isEmpty();
      here.change(RestoreResource.class, "keys", "keys: {dryRun: false}");
      assertThat(completed(here, "keys").keys.orElseThrow().created()).isEqualTo(deletion - 2);
      assertThat(SteadyWriter.revisions(etcd, "/saved/")).hasSize((int) deletion - 2);

      revision = completed(here, "through-api").point.orElseThrow().revision();
      assertThat(revision).isBetween(backup.durableRevision.orElseThrow(), deletion - 2);
      hash = SteadyWriter.hash(etcd, revision);
    }
    assertRestored(here, "through-api", "spare", revision, hash);

    String replace =
        "cluster: spare, " + point + ", volumes: {members: 1, bumpRevision: false, replace: ";
    here.declare("EtcdRestore", "not-lost", replace + "ifLost}");
    assertThat(
            here.awaitReason(RestoreResource.class, "not-lost", "ClusterHasQuorum")
                .getStatus()
                .phase)
        .isEqualTo(RestorePhase.FAILED);
    here.declare("EtcdRestore", "replacing", replace + "always}");
    here.declare(
        "EtcdRestore", "volumes", "cluster: etcd, volumes: {bumpRevision: false}, " + point);
    here.awaitReason(RestoreResource.class, "volumes", "MembersRunning");
    here.kubectl(
        "delete", "statefulset/etcd", "pvc/data-etcd-0", "pvc/data-etcd-1", "pvc/data-etcd-2");
    here.awaitReason(RestoreResource.class, "volumes", "StatefulSetNotFound");
    here.declareEtcd("etcd", 3, 0);
    assertRestored(here, "volumes", "etcd", revision, hash);
    assertRestored(here, "replacing", "spare", revision, hash);

    here.awaitThat(
        BackupResource.class,
        "etcd",
        backup ->
            !backup.getStatus().lineage.orElseThrow().equals(lostLineage)
                && backup.getStatus().durableRevision.orElseThrow() == revision);
    assertThat(here.kubectl("events", "--for=etcdrestore/volumes"))
        .contains("MembersRunning", "Completed");
    System.out.println(here.kubectl("get", "lodestone"));
  }

  private static void backUpOnceTheSecretIsRight(TestNamespace here) {
    here.applyExample("operator/backup.yaml");
    assertThat(
            TestNamespace.message(here.awaitReason(BackupResource.class, "etcd", "SecretNotFound")))
        .contains("no Secret backups");
    here.awaitReason(ClusterResource.class, "etcd", "Healthy");
    Map<String, String> secret =
        new HashMap<>(
            Map.of(
                "AWS_ACCESS_KEY_ID",
                "test-access",
                "AWS_SECRET_ACCESS_KEY",
                "mistyped",
                "keyset.json",
                Keyset.generate().toJson()));
    here.putSecret("backups", secret);
    assertThat(TestNamespace.message(here.awaitReason(BackupResource.class, "etcd", "Failing")))
        .containsIgnoringCase("signature")
        .doesNotContain("mistyped");
    secret.put("AWS_SECRET_ACCESS_KEY", "test-secret\n");
    here.putSecret("backups", secret);
    here.awaitReason(BackupResource.class, "etcd", "Writing");
  }

  private static EtcdRestoreStatus completed(TestNamespace here, String restore) {
    return here.awaitReason(RestoreResource.class, restore, "Completed").getStatus();
  }

  static void assertRestored(
      TestNamespace here, String restore, String cluster, long revision, int hash) {
    EtcdRestoreStatus status = completed(here, restore);
    assertThat(status.hashKvEqual).contains(true);
    assertThat(status.reachedRevision).contains(revision);
    try (EtcdConnection restored = here.connect(cluster)) {
      assertThat(restored.revision()).isEqualTo(revision);
      assertThat(SteadyWriter.hash(restored, revision)).isEqualTo(hash);
    }
  }

  @Test
  @LongForm
  void oneRestoreBringsBackAClusterThatLostItsQuorumOrItsData(TestNamespace here)
      throws IOException {
    here.kubectl("label", "namespace/" + here.name(), "pod-security.kubernetes.io/enforce-");
    here.declareEtcd("etcd", 3, 0);
    // As etcd's own image runs: as root, with its capabilities.
    here.kubectl(
        "patch",
        "statefulset/etcd",
        "--type=json",
        "--patch=[{op: replace, path: /spec/replicas, value: 3},"
            + " {op: remove, path: /spec/template/spec/securityContext},"
            + " {op: replace, path: /spec/template/spec/containers/0/securityContext,"
            + " value: {runAsUser: 0}}]");
    here.putCredentials();
    here.declareBackup("etcd", "etcd");
    long revision;
    int hash;
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      writer.stop();
      revision = etcd.revision();
      hash = SteadyWriter.hash(etcd, revision);
      here.awaitDurable("etcd", revision);
    }
    String lineage = here.get(BackupResource.class, "etcd").getStatus().lineage.orElseThrow();
    String restore =
        "cluster: etcd, backup: etcd, lineage: "
            + lineage
            + ", volumes: {replace: ifLost, bumpRevision: false}";

    for (String member : List.of("etcd-1", "etcd-2")) {
      try (Stream<Path> logs = Files.list(dataOf(here, member).resolve("member/wal"))) {
        for (Path log : logs.toList()) {
          Files.writeString(log, "damaged");
        }
      }
    }
    here.kubectl("delete", "pod/etcd-1", "pod/etcd-2");
    here.declare("EtcdRestore", "no-quorum", restore);
    assertRestored(here, "no-quorum", "etcd", revision, hash);
    String old = completed(here, "no-quorum").oldData.orElseThrow();
    assertThat(dataOf(here, "etcd-0").resolve(old).resolve("member/snap/db")).isNotEmptyFile();

    here.kubectl("scale", "statefulset/etcd", "--replicas=0");
    here.kubectl("delete", "pvc", "--all");
    here.kubectl("scale", "statefulset/etcd", "--replicas=3");
    here.awaitRollout("statefulset/etcd");
    try (EtcdConnection empty = here.connect("etcd")) {
      assertThat(empty.revision()).isEqualTo(1);
    }
    here.declare("EtcdRestore", "no-data", restore);
    assertRestored(here, "no-data", "etcd", revision, hash);
  }

  /** Where the node keeps a member's data directory. */
  static Path dataOf(TestNamespace here, String member) {
    String volume =
        here.get(PersistentVolumeClaim.class, "data-" + member).getSpec().getVolumeName();
    PersistentVolume bound = here.node().client().persistentVolumes().withName(volume).get();
    return Path.of(bound.getSpec().getHostPath().getPath(), member + ".etcd");
  }

  @Test
  @LongForm
  void aRestoreLeavesDataAloneThatAreThere(TestNamespace here) {
    here.declareEtcd("etcd", 1);
    here.putCredentials();
    here.declareBackup("etcd", "etcd");
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      here.awaitDurable("etcd", etcd.revision());
      here.declare("EtcdRestore", "running", "cluster: etcd, backup: etcd");
      here.declare(
          "EtcdRestore", "mistyped", "cluster: etcd, backup: etcd, keys: {prefixes: [/stedy/]}");
      RestoreResource waiting = here.awaitReason(RestoreResource.class, "running", "Retrying");
      assertThat(TestNamespace.message(waiting))
          .containsPattern("it has \\d+ key")
          .contains("keeps retrying");
      assertThat(waiting.getStatus().phase).isEqualTo(RestorePhase.PENDING);
      RestoreResource failed = here.awaitReason(RestoreResource.class, "mistyped", "RestoreFailed");
      assertThat(TestNamespace.message(failed)).contains("no key begins with /stedy/");
      assertThat(failed.getStatus().phase).isEqualTo(RestorePhase.FAILED);
      here.kubectl("wait", "job/mistyped-restore", "--for=condition=Complete", "--timeout=1m");
      writer.stop();
      here.kubectl("scale", "statefulset/etcd", "--replicas=0");
      here.declare("EtcdRestore", "volumes", "cluster: etcd, backup: etcd, volumes: {members: 1}");
      here.awaitReason(RestoreResource.class, "volumes", "VolumeNotEmpty");

      here.kubectl("delete", "etcdrestores", "--all");
      TestNamespace.eventually("the Jobs' end").until(() -> here.pods("job-name").isEmpty());
      here.kubectl("scale", "statefulset/etcd", "--replicas=1");
      here.awaitRollout("statefulset/etcd");
      try (EtcdConnection again = here.connect("etcd")) {
        writer.assertNothingLostIn(again);
      }
    }
  }

  @Test
  @LongForm
  void rootWithoutCapabilitiesStartsOnVolumesThatAreRestoredOnceTheOldOnesAreDeleted(
      TestNamespace here) {
    here.kubectl("label", "namespace/" + here.name(), "pod-security.kubernetes.io/enforce-");
    here.declareEtcd("etcd", 1);
    here.putCredentials();
    here.declareBackup("etcd", "etcd");
    long revision;
    int hash;
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      writer.stop();
      revision = etcd.revision();
      hash = SteadyWriter.hash(etcd, revision);
      here.awaitDurable("etcd", revision);
    }
    here.kubectl("delete", "etcdbackup/etcd");
    String restore =
        "cluster: etcd, repository: {credentialsSecret: backups, address: '"
            + here.repository("etcd")
            + "'}, volumes: {members: 1, bumpRevision: false";
    here.change(
        StatefulSet.class,
        "etcd",
        "replicas: 0, template: {spec: {securityContext: {runAsNonRoot: false, runAsUser: 0}}}");

    here.declare("EtcdRestore", "wrong-user", restore + ", runAsUser: 1001}");
    here.awaitReason(RestoreResource.class, "wrong-user", "SpecContradictsPods");
    // Now only the image knows the user.
    here.kubectl(
        "patch",
        "statefulset/etcd",
        "--type=json",
        "--patch=[{op: remove, path: /spec/template/spec/securityContext/runAsUser}]");
    here.awaitReason(RestoreResource.class, "wrong-user", "VolumeNotAccessible");
    here.kubectl("delete", "pvc/data-etcd-0", "--timeout=1m");
    assertThat(
            TestNamespace.message(
                here.awaitReason(RestoreResource.class, "wrong-user", "MembersNotRunning")))
        .contains("pod etcd-0", "volumes.runAsUser");

    here.kubectl("delete", "etcdrestore/wrong-user");
    here.kubectl("scale", "statefulset/etcd", "--replicas=0");
    here.kubectl("delete", "pvc/data-etcd-0", "--timeout=1m");
    here.change(StatefulSet.class, "etcd", "template: {spec: {securityContext: {runAsUser: 0}}}");
    here.declare("EtcdRestore", "as-root", restore + "}");
    assertRestored(here, "as-root", "etcd", revision, hash);
  }
}
