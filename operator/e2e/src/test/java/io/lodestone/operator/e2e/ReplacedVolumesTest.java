package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePhase;
import io.lodestone.operator.crd.RestoreResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restore with {@code volumes.replace} loses no old data to Kubernetes or to a GitOps tool. */
@OnNode
@Tag("slow")
final class ReplacedVolumesTest {
  private static final String RESTORE =
      "cluster: etcd, backup: etcd, volumes: {members: 1, replace: always}, toRevision: ";

  @Test
  void keepsTheClaimsOfAStatefulSetThatWouldDeleteThem(TestNamespace here) {
    long revision = declareBackedUpMember(here);
    here.change(
        StatefulSet.class, "etcd", "persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}");
    String claim = claimUid(here);

    here.declare("EtcdRestore", "back", RESTORE + revision);

    here.awaitReason(RestoreResource.class, "back", "ClaimsNotRetained");
    assertThat(here.pods("app=etcd")).hasSize(1);

    here.change(
        StatefulSet.class, "etcd", "persistentVolumeClaimRetentionPolicy: {whenScaled: Retain}");

    EtcdRestoreStatus done =
        here.awaitReason(RestoreResource.class, "back", "Completed").getStatus();
    assertThat(done.hashKvEqual).contains(true);
    assertThat(claimUid(here)).isEqualTo(claim);
    assertThat(
            LostClusterTest.dataOf(here, "etcd-0")
                .resolve(done.oldData.orElseThrow())
                .resolve("member/snap/db"))
        .isNotEmptyFile();
  }

  @Test
  void replacesNothingUnderAMemberThatIsStartedAgain(TestNamespace here) {
    long revision = declareBackedUpMember(here);
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter afterThePoint = SteadyWriter.start(etcd)) {
      afterThePoint.stop();
      here.declare("EtcdRestore", "back", RESTORE + revision);
      here.awaitReason(RestoreResource.class, "back", "Restoring"); // the Job exists

      here.change(StatefulSet.class, "etcd", "replicas: 1");

      assertThat(
              here.awaitReason(RestoreResource.class, "back", "MembersRestarted").getStatus().phase)
          .isEqualTo(RestorePhase.FAILED);
      here.kubectl("wait", "job/back-restore-0", "--for=condition=Complete", "--timeout=2m");
      // Only its next start would show that a member's data was swapped.
      here.kubectl("delete", "pod/etcd-0");
      TestNamespace.eventually("the next pod")
          .until(() -> here.pods("app=etcd").stream().anyMatch(Readiness::isPodReady));
      try (EtcdConnection again = here.connectToPods("app=etcd")) {
        TestNamespace.eventually("the member")
            .ignoreExceptionsInstanceOf(LodestoneException.class)
            .until(() -> again.revision() > 0);
        assertThat(again.revision()).isGreaterThan(revision);
        afterThePoint.assertNothingLostIn(again);
      }
    }
  }

  /** Returns a revision that the backup has. */
  private static long declareBackedUpMember(TestNamespace here) {
    here.declareEtcd("etcd", 1);
    here.putCredentials();
    here.declareBackup("etcd", "etcd");
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      writer.stop();
      long revision = etcd.revision();
      here.awaitDurable("etcd", revision);
      return revision;
    }
  }

  private static String claimUid(TestNamespace here) {
    return here.get(PersistentVolumeClaim.class, "data-etcd-0").getMetadata().getUid();
  }
}
