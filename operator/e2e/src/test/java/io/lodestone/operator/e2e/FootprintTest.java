package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.BackupResource;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * What the operator costs with the chart's defaults, on a node that does nothing else. Times are
 * printed only.
 */
@OnNode
@Isolated
@LongForm
@Tag("slow")
final class FootprintTest {
  private static final int BACKUPS = 50;

  @Test
  void fiftyBackupsFitIntoHalfAGibibyte(TestNamespace here) {
    KubernetesNode node = here.node();
    TestNamespace.eventually("the end of earlier tests' backups")
        .until(
            () ->
                node.client()
                    .resources(BackupResource.class)
                    .inAnyNamespace()
                    .list()
                    .getItems()
                    .isEmpty());
    here.declareEtcd("etcd", 1);
    here.putCredentials();
    node.operatorNamespace().kubectl("rollout", "restart", "deployment/lodestone-operator");
    node.operatorNamespace().awaitRollout("deployment/lodestone-operator");
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      ProcessHandle operator = node.process(node.operators().get(0)).orElseThrow();
      long idle = peakMebibytes(operator);
      here.declareBackup("backup-0", "etcd");
      here.awaitDurable("backup-0", etcd.revision());
      System.out.println(
          "idle: "
              + idle
              + " MiB; one backup: "
              + peakMebibytes(operator)
              + " MiB; changes took "
              + changeMillis(here)
              + " ms");

      IntStream.range(1, BACKUPS).forEach(number -> here.declareBackup("backup-" + number, "etcd"));
      Instant end = Instant.now().plusSeconds(90);
      double behind = 0;
      while (Instant.now().isBefore(end)) {
        writer.awaitWrites();
        long revision = etcd.revision();
        behind =
            IntStream.range(0, BACKUPS)
                .mapToDouble(
                    number ->
                        here.awaitDurable("backup-" + number, revision).secondsBehind.orElseThrow())
                .max()
                .orElseThrow();
      }
      long busy = peakMebibytes(operator);
      System.out.println(
          BACKUPS
              + " backups: "
              + busy
              + " MiB, up to "
              + behind
              + " s behind; changes took "
              + changeMillis(here)
              + " ms");

      assertThat(idle).isLessThan(200);
      assertThat(busy).isLessThan(512);
    }
  }

  @RepeatedTest(5)
  void aClientMovesBetweenClustersOfThree(TestNamespace here) {
    MovedClusterTest.moveAndComeBack(here, 3);
  }

  /** From the request that changes a spec until the status says that the backup runs with it. */
  private static List<Long> changeMillis(TestNamespace here) {
    List<Long> millis = new ArrayList<>();
    for (int level = 5; level > 0; level--) {
      long begun = System.nanoTime();
      here.change(BackupResource.class, "backup-0", "compressionLevel: " + level);
      here.awaitReason(BackupResource.class, "backup-0", "InEffect");
      millis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
      here.awaitReason(BackupResource.class, "backup-0", "Writing");
    }
    return millis;
  }

  private static long peakMebibytes(ProcessHandle process) {
    return TestNamespace.read(Path.of("/proc/" + process.pid() + "/status"))
        .lines()
        .filter(line -> line.startsWith("VmHWM:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
        .findFirst()
        .orElseThrow();
  }
}
