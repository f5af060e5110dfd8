package io.lodestone.e2e.kubeadm;

import static io.lodestone.e2e.kubeadm.KubeadmAccidents.BACKUP;
import static io.lodestone.e2e.kubeadm.KubeadmAccidents.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabMachine;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.Combinations;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Lets recoveries follow each other on one kubeadm cluster with three control planes, a worker, and
 * Secrets that are encrypted at rest. Each test goes on with the cluster of the one before it, and
 * also runs alone.
 */
@Tag("slow")
@Tag("lab")
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledIf("io.lodestone.e2e.lab.KubeadmLab#isPossible")
final class KubeadmSequenceTest {
  private static final String WORKER = "cp8";
  private static final String ROLL_BACK = "lodestone recover --yes --replace-running" + HOSTS;
  private static final String ENCRYPTION = "/etc/kubernetes/pki/encryption.yaml";

  private KubeadmLab lab;
  private KubeadmCluster cluster;
  private LabMachine cp1;

  @BeforeAll
  @Timeout(value = 45, unit = TimeUnit.MINUTES)
  void createCluster() throws Exception {
    lab = new KubeadmLab(EtcdRelease.of("3.5"), "sequence");
    cluster = new KubeadmCluster(lab);
    cluster.addWorker(WORKER);
    cp1 = lab.machine("cp1");
  }

  @AfterAll
  void closeLab() throws IOException {
    lab.close();
  }

  private void onControlPlanes(String line) throws Exception {
    for (String node : cluster.nodes()) {
      lab.machine(node).run(line);
    }
  }

  @Test
  @Order(1)
  void runsPodsAndKeepsOneHistoryAfterUndo() throws Exception {
    String point = cluster.backedUpTime();
    cp1.run("kubectl create configmap after-point");
    cp1.run(ROLL_BACK + " --at " + point);
    cluster.assertPodsRun();
    cp1.run("kubectl create configmap while-recovered");
    String kubelet = "systemctl show --property=MainPID kubelet";
    String workersKubelet = lab.machine(WORKER).query(kubelet);

    assertThat(cp1.followGuide("lodestone recover --undo" + HOSTS))
        .contains("so clients never see it decrease");

    cluster.assertHealthy();
    assertThat(lab.machine(WORKER).query(kubelet)).isEqualTo(workersKubelet);
    assertThat(cp1.query("kubectl get configmaps"))
        .contains("after-point")
        .doesNotContain("while-recovered");
    assertThat(cp1.run(ROLL_BACK + " --dry-run --at " + cluster.backedUpTime()))
        .containsPattern("point +revision 4000000");
    assertStatusListsAllLineages();
  }

  private void assertStatusListsAllLineages() throws Exception {
    List<String> lineages =
        Pattern.compile("[0-9a-f]{16}-[0-9]+")
            .matcher(cp1.run("lodestone backup list --output json"))
            .results()
            .map(MatchResult::group)
            .distinct()
            .toList();
    assertThat(lineages).hasSizeGreaterThan(1);
    assertThat(cp1.followGuide("lodestone status").lines())
        .filteredOn(line -> line.matches(" *(earlier backup|backup before the .* UTC): .*"))
        .hasSize(lineages.size() - 1);
  }

  @Test
  @Order(2)
  void rollsBackAcrossRotationOfEncryptionKey() throws Exception {
    String point = cluster.backedUpTime();
    String key =
        "{name: second, secret: \"" + cp1.query("head -c 32 /dev/urandom | base64") + "\"}";
    onControlPlanes(
        "sed -i 's|keys: \\[|&" + key + ", |' " + ENCRYPTION + "; pkill -9 kube-apiserver");
    cluster.awaitApiServers();
    cp1.awaitSuccess("kubectl get secrets -A -o json | kubectl replace --validate=false -f -");
    onControlPlanes(
        "sed -i 's|, {name: lab[^}]*}||' " + ENCRYPTION + "; kubeadm certs renew all >/dev/null");
    String certificate = cp1.query("sha256sum /etc/kubernetes/pki/apiserver.crt");

    String output = cp1.run(ROLL_BACK + " --at " + point);

    assertThat(output)
        .containsPattern("add +the aesgcm key lab for secrets, to " + ENCRYPTION)
        .contains("the data do not depend on them");
    assertThat(output.lines()).filteredOn(line -> line.contains("  leave ")).isEmpty();
    assertThat(cp1.query("sha256sum /etc/kubernetes/pki/apiserver.crt")).isEqualTo(certificate);
    cluster.assertHealthy();
  }

  @Test
  @Order(3)
  void replacesFilesWhenResumedWithThatOption() throws Exception {
    String command = ROLL_BACK + " --at " + cluster.backedUpTime();
    String authority = "/etc/kubernetes/pki/front-proxy-ca.crt";
    cp1.run("echo broken >" + authority);
    assertThat(cp1.run("! " + command + " --quorum-timeout 60s"))
        .containsPattern("leave +" + authority)
        .contains("kube-apiserver is not ready");

    assertThat(cp1.run(command + " --replace-files"))
        .contains("Resuming the plan")
        .containsPattern("replace +" + authority)
        .doesNotContain("missing file");

    cluster.assertHealthy();
  }

  @Test
  @Order(4)
  void goesOnWithOneMachineAndGrowsAgain() throws Exception {
    cluster.assertWriteReachesBackup();
    lab.destroy(List.of("cp2", "cp3"));
    cp1.awaitSuccess(
        "cd /etc/kubernetes/pki/etcd; etcdctl --cacert ca.crt --cert peer.crt --key peer.key endpoint status 2>&1 | grep 'no leader'");
    assertThat(cp1.followGuide("lodestone recover" + HOSTS, 1)).contains("--hosts root@cp1)");
    assertThat(cp1.run("lodestone recover --dry-run"))
        .contains("lodestone recover --hosts root@cp1");

    assertThat(cp1.followGuide("lodestone recover --hosts root@cp1"))
        .contains("to grow again", "lodestone recover --rejoin");

    cp1.awaitSuccess("kubectl delete node --ignore-not-found cp3");
    for (String node : List.of("cp2", "cp3")) {
      lab.replaceNodes(List.of(node));
      cluster.equip(node).followGuide("lodestone recover --rejoin" + BACKUP);
    }
    cluster.assertHealthy();
    assertThat(cp1.query("kubectl get nodes -l node-role.kubernetes.io/control-plane -o name"))
        .hasLineCount(3);
  }

  @Test
  @Order(5)
  @EnabledIfSystemProperty(named = Combinations.PROPERTY, matches = "true")
  void listsEveryLineageAfterSecondRecoveryToNewestPoint() throws Exception {
    cluster.assertWriteReachesBackup();

    cp1.run(ROLL_BACK);

    cluster.assertHealthy();
    assertStatusListsAllLineages();
  }
}
