package io.lodestone.e2e.kubeadm;

import io.lodestone.e2e.lab.LabMachine;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A Service in the lab with a pod on each node. Confined to one thread.
 *
 * @param admin the control plane that runs kubectl
 * @param address its cluster IP
 */
@NullMarked
record ProbeService(LabMachine admin, String name, String address) {
  /** Creates the Service, and waits until that many of its pods are ready. */
  static ProbeService create(LabMachine admin, String name, int pods)
      throws IOException, InterruptedException {
    admin.run(
        "sed s/NAME/%s/ /usr/lib/lab/files/probe.yaml | kubectl create --validate=false -f -"
            .formatted(name));
    admin.run(
        "kubectl wait daemonset/%s --for 'jsonpath={.status.numberReady}=%s' --timeout 5m || { kubectl get nodes,pods -A -o wide; false; }"
            .formatted(name, pods));
    String address = admin.query("kubectl get service/" + name + " -o jsonpath={.spec.clusterIP}");
    return new ProbeService(admin, name, address);
  }

  void delete() throws IOException, InterruptedException {
    admin.run("kubectl delete daemonset/%s service/%1$s".formatted(name));
  }

  /** Each call goes to a random pod, so a stale endpoint would fail one of twenty. */
  void assertAnswersOn(List<LabMachine> nodes) throws IOException {
    for (LabMachine node : nodes) {
      node.awaitSuccess("for call in {1..20}; do " + call() + " || exit; done");
    }
  }

  /** Checks that no node has a rule or a pod of this Service, or gets an answer from it. */
  void assertGoneFrom(List<LabMachine> nodes) throws IOException {
    for (LabMachine node : nodes) {
      node.awaitSuccess(
          "iptables-save >rules; ! grep -w default/%s rules && ! pgrep -af '^/busybox httpd .* %1$s$' && ! %s"
              .formatted(name, call()));
    }
  }

  private String call() {
    return "timeout 3 busybox wget -qO- http://%s/hostname | grep ^%s-".formatted(address, name);
  }
}
