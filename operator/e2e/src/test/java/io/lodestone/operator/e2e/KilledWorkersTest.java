package io.lodestone.operator.e2e;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.ResourceNotFoundException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.EtcdMigrationStatus;
import io.lodestone.operator.crd.MigrationResource;
import io.lodestone.operator.crd.RestoreResource;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pods of restores and of a migration are killed in the middle of a database of 300 MiB. */
@OnNode
@LongForm
@Tag("slow")
final class KilledWorkersTest {
  private static final int KEYS = 9_600;
  private static final int VALUE_BYTES = 32 << 10;

  @Test
  void theNextPodCompletesTheWork(TestNamespace here) {
    here.putCredentials();
    here.declareEtcd("spare", 1);
    here.declareEtcd("stopped", 1, 0);
    try (EtcdConnection old = MovedClusterTest.declareBothSides(here, 1)) {
      fill(old);
      here.declareBackup("old", "old");
      long revision = old.revision();
      here.awaitDurable("old", revision);
      int hash = SteadyWriter.hash(old, revision);

      here.declare("EtcdRestore", "spare", "cluster: spare, backup: old");
      here.awaitThat(RestoreResource.class, "spare", restore -> restore.getStatus().percent > 55);
      kill(here, "spare-restore");
      here.declare(
          "EtcdRestore",
          "stopped",
          "cluster: stopped, backup: old, volumes: {members: 1, bumpRevision: false}");
      TestNamespace.eventually("the worker's claim")
          .ignoreException(ResourceNotFoundException.class)
          .until(
              () ->
                  here.get(Job.class, "stopped-restore-0")
                      .getMetadata()
                      .getAnnotations()
                      .containsKey("lodestone.io/report"));
      kill(here, "stopped-restore-0");
      for (String cluster : List.of("spare", "stopped")) {
        LostClusterTest.assertRestored(here, cluster, cluster, revision, hash);
      }

      try (SteadyWriter writer = SteadyWriter.start(old)) {
        here.declare("EtcdMigration", "move", MovedClusterTest.MOVE + ", cutover: true");
        here.awaitThat(
            MigrationResource.class,
            "move",
            move ->
                move.getStatus()
                    .progress
                    .flatMap(EtcdMigrationStatus.MoveProgress::lagRevisions)
                    .isPresent());
        kill(here, "move-migration");
        here.awaitReason(MigrationResource.class, "move", "CutOver");
        MovedClusterTest.assertInUse(here, "new", writer);
        kill(here, "move-migration");
        MovedClusterTest.step(here, "rollback: true", "RolledBack");
        MovedClusterTest.assertInUse(here, "old", writer);
      }
    }
  }

  private static void kill(TestNamespace here, String job) {
    here.pods("job-name=" + job).forEach(here.node()::kill);
  }

  private static void fill(EtcdConnection cluster) {
    Random random = new Random(1);
    byte[] value = new byte[VALUE_BYTES];
    for (int key = 0; key < KEYS; key++) {
      random.nextBytes(value);
      cluster.write(
          KVGrpc.getPutMethod(),
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("/large/" + key))
              .setValue(ByteString.copyFrom(value))
              .build());
    }
    cluster.compact(KEYS / 2);
  }
}
