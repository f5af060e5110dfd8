package io.lodestone.e2e.kubeadm;

import static io.lodestone.e2e.kubeadm.KubeadmAccidents.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabMachine;
import io.lodestone.sandbox.EtcdRelease;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Isolated;

/** After a recovery to an earlier point, kubelets and kube-proxy have newer state than etcd. */
@NullMarked
@Tag("slow")
@Tag("lab")
@Isolated
@EnabledIf("io.lodestone.e2e.lab.KubeadmLab#isPossible")
@Timeout(value = 45, unit = TimeUnit.MINUTES)
final class KubeadmServicesTest {
  private static final String LATE_WORKER = "cp8";

  @Test
  void servesOnlyServicesOfEarlierPointOnEveryNode() throws Exception {
    try (KubeadmLab lab = new KubeadmLab(EtcdRelease.of("3.5"), "services")) {
      KubeadmCluster cluster = new KubeadmCluster(lab);
      LabMachine cp1 = lab.machine("cp1");
      List<LabMachine> founders = cluster.allNodes();
      ProbeService kept = cluster.createService("kept");
      ProbeService deleted = cluster.createService("deleted");
      deleted.assertAnswersOn(founders);
      String point = cluster.backedUpTime();

      deleted.delete();
      cp1.run("kubectl delete pods --selector probe=kept"); // The new ones get other addresses.
      cluster.addWorker(LATE_WORKER);
      ProbeService late = cluster.createService("late");
      late.assertAnswersOn(cluster.allNodes());
      deleted.assertGoneFrom(founders);
      cluster.assertWriteReachesBackup();

      String recover = "lodestone recover --yes --replace-running" + HOSTS + " --at " + point;
      assertThat(cp1.run(recover + " && exit 1; test $? = 3"))
          .containsPattern("(?m)joined after this point: " + LATE_WORKER + "$")
          .contains("systemctl restart kubelet");

      cluster.assertLastWriteIsUndone();
      kept.assertAnswersOn(founders);
      deleted.assertAnswersOn(founders);
      late.assertGoneFrom(founders);

      lab.machine(LATE_WORKER).run("systemctl restart kubelet");

      kept.assertAnswersOn(cluster.allNodes());
      deleted.assertAnswersOn(cluster.allNodes());
      late.assertGoneFrom(List.of(lab.machine(LATE_WORKER)));
      cluster.assertHealthy();
    }
  }
}
