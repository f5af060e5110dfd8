package io.lodestone.e2e.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ShellWords;
import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A cluster in the {@link KubeadmLab} that is backed up as the guide says. Confined to one thread.
 */
final class KubeadmCluster {
  private final KubeadmLab lab;
  private final String keyset;
  private final List<String> written = new ArrayList<>();
  private final List<String> workers = new ArrayList<>();
  private int probes;
  private List<String> nodes = KubeadmLab.FOUNDERS;

  KubeadmCluster(KubeadmLab lab) throws IOException, InterruptedException {
    this.lab = lab;
    lab.startHub();
    lab.startCluster();
    lab.installLodestone(first());
    awaitApiServers();
    first()
        .followGuide("lodestone init s3://backups/prod --hosts root@cp2,root@cp3 --copy-program");
    keyset = first().query("cat /etc/lodestone/default.keyset.json");
    assertWriteReachesBackup();
    first().followGuide("lodestone status");
  }

  private LabMachine first() throws IOException {
    return lab.machine(nodes.get(0));
  }

  List<String> nodes() {
    return nodes;
  }

  void expectNodes(String... names) {
    nodes = List.of(names);
  }

  /** Joins a fresh machine that runs only pods. */
  void addWorker(String name) throws IOException, InterruptedException {
    lab.replaceNodes(List.of(name));
    String join = first().query("kubeadm token create --print-join-command");
    lab.machine(name).run(join + " --skip-phases preflight");
    workers.add(name);
  }

  /** Gives a machine all that an operator keeps outside the cluster: the package and the keyset. */
  LabMachine equip(String name) throws IOException, InterruptedException {
    LabMachine machine = lab.machine(name);
    lab.installLodestone(machine);
    String unused = machine.query("echo " + ShellWords.quote(keyset) + " >keyset.json");
    return machine;
  }

  void awaitApiServers() throws IOException {
    for (String node : nodes) {
      first().awaitSuccess("kubectl --server https://" + node + ":6443 get --raw /readyz");
    }
  }

  /** Creates a ConfigMap that must survive every accident, and returns its name. */
  @CanIgnoreReturnValue
  String write() throws IOException {
    String name = "write-" + written.size();
    first()
        .awaitSuccess("kubectl create configmap %s || kubectl get configmap %1$s".formatted(name));
    written.add(name);
    return name;
  }

  void assertWriteReachesBackup() throws IOException {
    String name = write();
    first()
        .awaitSuccess(
            "lodestone backup get configmap/%s -n default -o yaml | grep 'name: %1$s'"
                .formatted(name));
  }

  /** After a recovery to a point before the last write, which need not survive any more. */
  void assertLastWriteIsUndone() throws IOException, InterruptedException {
    String name = written.remove(written.size() - 1);
    assertThat(first().query("kubectl get configmap " + name + " --ignore-not-found")).isEmpty();
  }

  /** Returns a time up to which everything is backed up. */
  String backedUpTime() throws IOException, InterruptedException {
    assertWriteReachesBackup();
    return first().query("date -u +%FT%T.%NZ");
  }

  /**
   * Checks that no write is lost, all members vote, all nodes are Ready and run a new pod, and the
   * backup goes on.
   */
  void assertHealthy() throws IOException, InterruptedException {
    for (String node : nodes) {
      LabMachine machine = lab.machine(node);
      assertThat(
              machine
                  .run(
                      "kubectl --server https://"
                          + node
                          + ":6443 get secret/precious configmap/"
                          + String.join(" configmap/", written)
                          + " -o name")
                  .lines())
          .hasSize(written.size() + 1);
      assertThat(
              machine
                  .query(
                      "cd /etc/kubernetes/pki/etcd; etcdctl --cacert ca.crt --cert peer.crt --key peer.key member list")
                  .lines())
          .allMatch(member -> member.endsWith("false"))
          .map(member -> member.split(", ", -1)[2])
          .containsExactlyInAnyOrderElementsOf(nodes);
      assertThat(
              machine
                  .query(
                      "systemctl is-enabled lodestone-agent; systemctl is-active lodestone-agent")
                  .lines())
          .containsExactly("enabled", "active");
    }
    assertPodsRun();
    assertWriteReachesBackup();
    first().followGuide("lodestone status");
  }

  /** Checks that all nodes are Ready, and that each runs a new pod and reaches a new Service. */
  void assertPodsRun() throws IOException, InterruptedException {
    ProbeService probe = createService("probe-" + probes++);
    assertThat(first().run("kubectl wait nodes --all --for condition=Ready --timeout 2m").lines())
        .hasSameSizeAs(allNodes());
    probe.assertAnswersOn(allNodes());
    probe.delete();
  }

  /** Creates a Service, and waits until each node runs a pod of it. */
  ProbeService createService(String name) throws IOException, InterruptedException {
    return ProbeService.create(first(), name, allNodes().size());
  }

  /** Returns the control planes and the workers. */
  List<LabMachine> allNodes() throws IOException {
    List<LabMachine> all = new ArrayList<>();
    for (String name : Iterables.concat(nodes, workers)) {
      all.add(lab.machine(name));
    }
    return all;
  }
}
