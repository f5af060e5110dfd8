package io.lodestone.e2e.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabClient;
import io.lodestone.e2e.lab.LabMachine;
import io.lodestone.json.JsonMappers;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the stacked etcd of three control planes to its own machines, as the guide says. */
@Tag("slow")
@Tag("lab")
@Tag("timed")
@Isolated
@EnabledIf("io.lodestone.e2e.lab.KubeadmLab#isPossible")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KubeadmMigrationTest {
  private static final Logger LOG = LoggerFactory.getLogger(KubeadmMigrationTest.class);
  private static final List<String> NEW = List.of("etcd1", "etcd2", "etcd3");
  private static final String INIT =
      "lodestone migrate init --hosts root@etcd1,root@etcd2,root@etcd3";
  private static final String KUBEADM_CONFIG =
      "kubectl -n kube-system get configmap/kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}'";

  private final Map<String, JsonNode> writers = new LinkedHashMap<>();
  private KubeadmLab lab;
  private KubeadmCluster cluster;
  private LabMachine cp1;

  @AfterAll
  void closeLab() throws IOException {
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  void rollsBackThenResumesKilledMigrationThenRecovers() throws Throwable {
    lab = new KubeadmLab(EtcdRelease.of("3.5"), "migration");
    cluster = new KubeadmCluster(lab);
    cp1 = lab.machine("cp1");
    ProbeService workload = cluster.createService("workload");
    for (String name : NEW) {
      lab.addEtcdMachine(name, true);
    }

    rollBack();
    killAndResume();
    recover();
    workload.assertAnswersOn(cluster.allNodes());

    assertThat(writers)
        .allSatisfy(
            (name, result) -> {
              assertThat(result.path("writes").asInt()).as(name).isGreaterThan(100);
              assertThat(result.path("refusals")).as(name).isEmpty();
              assertThat(result.path("longestMillis").asLong())
                  .as("%s: %s", name, result)
                  .isLessThan(2000);
            });
  }

  private void rollBack() throws Throwable {
    List<String> before = configuration();
    cp1.followGuide(INIT + " --keep-rollback");
    whileWriting(
        "rollback",
        () -> {
          cp1.startInBackground("migration", "lodestone migrate run");
          cp1.awaitLine("migration", "REVERSE_SYNC");
          assertThat(cp1.query(KUBEADM_CONFIG)).contains("external:");
          assertThat(cp1.followGuide("lodestone migrate rollback")).contains("ROLLED_BACK");
        });
    assertThat(configuration()).isEqualTo(before);
    cluster.assertHealthy();
  }

  private void killAndResume() throws Throwable {
    cp1.run("rm -r migration.yaml default.migration");
    cp1.followGuide(INIT);
    whileWriting(
        "resume",
        () -> {
          cp1.startInBackground("killed", "lodestone migrate run");
          cp1.awaitLine("killed", "CUTOVER");
          lab.machine("cp2")
              .awaitSuccess("grep 192.0.2.21:2379 /etc/kubernetes/manifests/kube-apiserver.yaml");
          cp1.run("systemctl kill --signal KILL killed");
          assertThat(cp1.followGuide("lodestone migrate run")).contains("DONE");
        });

    assertThat(
            lab.machine("etcd1")
                .query(
                    "cd /etc/etcd/pki; etcdctl --cacert ca.crt --cert server.crt --key server.key member list")
                .lines())
        .map(member -> member.split(", ", -1)[2])
        .containsExactlyInAnyOrderElementsOf(NEW);
    assertThat(lab.machine("etcd3").query("cat /etc/etcd/member.env"))
        .contains("ETCD_ELECTION_TIMEOUT=\"2000\"");
    for (String node : KubeadmLab.FOUNDERS) {
      lab.machine(node)
          .run("test -s /var/lib/etcd/member/snap/db -a ! -e /etc/kubernetes/manifests/etcd.yaml");
    }
    assertThat(cp1.run("kubeadm upgrade diff $(kubeadm version -o short)").lines())
        .noneMatch(line -> line.matches("[-+].*etcd.*"));
    assertWorksWithExternalEtcd();
    assertThat(
            JsonMappers.plain()
                .readTree(cp1.query("lodestone backup list -o json 2>/dev/null"))
                .findValuesAsText("lineage")
                .stream()
                .distinct())
        .hasSize(1);
  }

  private void recover() throws Exception {
    cp1.run("ln -s /usr/lib/lab/{etcd/etcd,kubernetes/kube-apiserver} /usr/bin");
    assertThat(cp1.run("lodestone recover --rehearse"))
        .contains("3 nodes", "files of cp3", "files of etcd3")
        .doesNotContainIgnoringCase("skipped");
    for (String name : NEW) {
      lab.machine(name).run("systemctl stop etcd; rm -r /var/lib/etcd/" + name + "/member");
    }
    cp1.followGuide(
        "lodestone recover --hosts root@etcd1,root@etcd2,root@etcd3,root@cp1,root@cp2,root@cp3");
    cp1.run("kubectl get secret/precious configmap/rollback-100 configmap/resume-100");
    assertWorksWithExternalEtcd();
  }

  private void assertWorksWithExternalEtcd() throws Exception {
    cluster.assertPodsRun();
    cluster.assertWriteReachesBackup();
    cp1.followGuide("lodestone status");
    lab.machine("etcd2").run("systemctl is-active lodestone-agent; lodestone status");
  }

  private void whileWriting(String name, Executable migration) throws Throwable {
    String processes =
        "pgrep -x kubelet; for id in $(ctr -n k8s.io containers list -q 'labels.\"io.kubernetes.pod.name\"~=workload'); do ctr -n k8s.io tasks list | grep $id | xargs; done";
    List<String> before = onEach(KubeadmLab.FOUNDERS, processes);
    try (LabClient writer =
        new LabClient(
            lab.machine("hub"),
            KubernetesWriter.class,
            cp1.file("/etc/kubernetes/admin.conf").toString(),
            name)) {
      assertThat(writer.ask("start")).isEqualTo("started");
      migration.execute();
      writers.put(name, JsonMappers.plain().readTree(writer.ask("stop")));
      LOG.atWarn().addKeyValue(name, writers.get(name)).log("the writer's result");
    }
    assertThat(onEach(KubeadmLab.FOUNDERS, processes))
        .isEqualTo(before)
        .allMatch(one -> one.contains("RUNNING"));
  }

  /** All that a rollback must put back. */
  private List<String> configuration() throws Exception {
    List<String> all =
        onEach(
            KubeadmLab.FOUNDERS,
            "find /etc/kubernetes /etc/lodestone -type f | sort | xargs cksum");
    all.addAll(
        onEach(
            NEW,
            "find /etc -type f \\( -path '*etcd*' -o -path '*lodestone*' \\) | sort; systemctl is-enabled etcd"));
    all.add(cp1.query(KUBEADM_CONFIG));
    return all;
  }

  private List<String> onEach(List<String> machines, String line) throws Exception {
    List<String> answers = new ArrayList<>();
    for (String name : machines) {
      answers.add(lab.machine(name).query(line));
    }
    return answers;
  }
}
