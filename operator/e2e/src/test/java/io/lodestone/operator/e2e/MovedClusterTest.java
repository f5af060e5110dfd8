package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdMigrationStatus;
import io.lodestone.operator.crd.MigrationResource;
import io.lodestone.operator.crd.ReplicaResource;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Migrations and replicas between pods, with a client that writes through a Service. */
@OnNode
@Tag("slow")
final class MovedClusterTest {
  static final String MOVE =
      "source: old, destination: new, leaseGrace: 1s, accept: [two-lock-holders, clients-left-behind], service: {name: clients, disconnectClients:"
          + " true}";

  /**
   * Declares two clusters, and returns a connection through the Service that leads to the old one.
   */
  static EtcdConnection declareBothSides(TestNamespace here, int members) {
    here.declareEtcd("old", members);
    here.declareEtcd("new", members);
    here.apply(
        """
        apiVersion: v1
        kind: Service
        metadata: {name: clients}
        spec: {selector: {app: old}, ports: [{port: 2379}]}
        """);
    here.awaitReason(ClusterResource.class, "old", "Healthy");
    here.awaitReason(ClusterResource.class, "new", "Healthy");
    return here.connectToService("clients");
  }

  /** Declares the suspended Job {@code announce}, which runs a command line of a shell. */
  static void declareCutoverJob(TestNamespace here, String command) {
    here.kubectl("label", "namespace/" + here.name(), "pod-security.kubernetes.io/enforce-");
    here.apply(
        """
        apiVersion: batch/v1
        kind: Job
        metadata: {name: announce}
        spec:
          suspend: true
          backoffLimit: 0
          template:
            spec:
              restartPolicy: Never
              containers: [{name: announce, image: "localhost/peers:test", command: [busybox, sh, -c, "COMMAND"]}]
        """
            .replace("COMMAND", command));
  }

  @CanIgnoreReturnValue
  static EtcdMigrationStatus step(TestNamespace here, String change, String reason) {
    here.change(MigrationResource.class, "move", change);
    return here.awaitReason(MigrationResource.class, "move", reason).getStatus();
  }

  /** Returns the longest time for which the writer has waited. */
  @CanIgnoreReturnValue
  static Duration assertInUse(TestNamespace here, String cluster, SteadyWriter writer) {
    Duration waited = writer.awaitWrites();
    try (EtcdConnection members = here.connectToPods("app=" + cluster)) {
      writer.assertNothingLostIn(members);
    }
    return waited;
  }

  @Test
  void aClientMovesAndComesBackWithoutLosingAWrite(TestNamespace here) {
    moveAndComeBack(here, 1);
  }

  /** Also prints how long the client has waited. */
  static void moveAndComeBack(TestNamespace here, int members) {
    try (EtcdConnection clients = declareBothSides(here, members);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      here.declare("EtcdMigration", "move", MOVE + ", dryRun: true");
      assertThat(here.awaitReason(MigrationResource.class, "move", "Planned").getStatus().plan)
          .contains("FINE destination: it is empty");
      assertThat(step(here, "dryRun: false", "Following").progress.orElseThrow().sourceFenced())
          .isFalse();
      writer.awaitWrites();

      EtcdMigrationStatus.MoveProgress moved =
          step(here, "cutover: true", "CutOver").progress.orElseThrow();
      assertThat(moved.sourceFenced()).isTrue();
      Duration waited = assertInUse(here, "new", writer);
      here.awaitRollout("statefulset/old");
      here.awaitReason(ClusterResource.class, "old", "Alarm");

      step(here, "rollback: true", "RolledBack");
      System.out.println(
          "cutover: "
              + moved.writersWaitedMillis().orElseThrow()
              + " ms; the client waited "
              + waited.toMillis()
              + " ms, and "
              + assertInUse(here, "old", writer).toMillis()
              + " ms for the rollback");
      here.awaitThat(MigrationResource.class, "move", over -> over.getFinalizers().isEmpty());
    }
  }

  @Test
  void aReplicaServesWhatItsClusterHas(TestNamespace here) {
    here.declareEtcd("etcd", 1);
    here.declare("EtcdCluster", "by-service", "service: {name: etcd}");
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      here.declare("EtcdReplica", "copy", "cluster: by-service, verifyInterval: 1s");
      here.awaitReason(ReplicaResource.class, "copy", "Serving");
      try (EtcdConnection copy = here.connectToService("copy-replica")) {
        writer.assertNothingLostIn(copy);
      }
      assertThat(
              here.awaitThat(
                      ReplicaResource.class,
                      "copy",
                      copy -> copy.getStatus().lastComparison.isPresent())
                  .getStatus()
                  .lagRevisions)
          .isPresent();
      here.kubectl("scale", "etcdreplica/copy", "--replicas=0");
      TestNamespace.eventually("the copy's end")
          .until(() -> here.pods("lodestone.io/etcdreplica").isEmpty());
    }
  }

  @Test
  @LongForm
  void aCutoverRunsTheUsersJobAndOutlastsTheDeletionOfItsResource(TestNamespace here) {
    try (EtcdConnection clients = declareBothSides(here, 1);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      here.declare("EtcdMigration", "move", MOVE + ", cutover: true, cutoverJob: announce");
      here.awaitReason(MigrationResource.class, "move", "JobNotFound");
      assertThat(writer.failures()).isEmpty();
      declareCutoverJob(here, "busybox sleep 5");
      TestNamespace.eventually("the cutover")
          .until(() -> !here.pods("job-name=announce").isEmpty());

      here.pods("job-name=move-migration").forEach(here.node()::kill);
      here.kubectl("delete", "etcdmigration/move", "--timeout=3m");

      assertThat(here.get(Job.class, "announce").getStatus().getSucceeded()).isEqualTo(1);
      assertInUse(here, "new", writer);
    }
  }

  @Test
  @LongForm
  void aRollbackThatCannotReplayMergesOnceItIsAskedTo(TestNamespace here) {
    try (EtcdConnection clients = declareBothSides(here, 1);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      here.declare("EtcdMigration", "move", MOVE + ", cutover: true");
      here.awaitReason(MigrationResource.class, "move", "CutOver");
      assertInUse(here, "new", writer);
      here.awaitRollout("statefulset/old");
      here.awaitReason(ClusterResource.class, "old", "Alarm");
      here.kubectl(
          "exec",
          "old-0",
          "--",
          "busybox",
          "sh",
          "-c",
          "etcdctl alarm disarm && etcdctl put /stray/key value");

      assertThat(
              step(here, "rollback: true", "RollbackFailed")
                  .progress
                  .orElseThrow()
                  .writersWaitedMillis()
                  .orElseThrow())
          .isPositive();
      assertInUse(here, "new", writer);
      writer.stop();

      step(here, "merge: true", "RolledBack");

      try (EtcdConnection old = here.connect("old")) {
        assertThat(SteadyWriter.revisions(old, "/").keySet())
            .containsAll(writer.keys())
            .contains("/stray/key");
      }
    }
  }

  @Test
  @LongForm
  void aMigrationThatIsDeletedBeforeItsCutoverLeavesNoTrace(TestNamespace here) {
    try (EtcdConnection clients = declareBothSides(here, 1);
        SteadyWriter writer = SteadyWriter.start(clients)) {
      here.declare("EtcdMigration", "move", MOVE);
      here.awaitReason(MigrationResource.class, "move", "Following");

      here.kubectl("delete", "etcdmigration/move");

      TestNamespace.eventually("the end of its objects")
          .until(
              () ->
                  here.kubectl(
                          "get",
                          "pods,jobs,pvc,roles,sa",
                          "--selector=lodestone.io/etcdmigration",
                          "--output=name")
                      .isEmpty());
      assertInUse(here, "old", writer);
      assertThat(writer.failures()).isEmpty();
    }
  }
}
