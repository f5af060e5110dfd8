package io.lodestone.restore.machine.kubeadm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.Streams;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.units.SystemdService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Gives a control plane of kubeadm its role back if its Node was deleted. A kubelet registers
 * without the role, since it may not give one to itself. Of kubeadm's labels and taints, the Node
 * gets those that all other control planes have, so a taint that administrators have removed stays
 * away. Its own come from the backup. Confined to one thread.
 */
public final class ControlPlaneRole {
  private static final String ROLES = "node-role.kubernetes.io/";
  private static final String ROLE = ROLES + "control-plane";
  private static final Set<String> SET_BY_KUBEADM =
      Set.of(ROLE, ROLES + "master", "node.kubernetes.io/exclude-from-external-load-balancers");
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);
  private static final Duration NEW_NODE = Duration.ofHours(1);

  private final Machine machine;
  private final Kubectl kubectl;
  private final DeletedNodes deleted;
  private final Consumer<Remark> remarks;
  private boolean restartedKubelet;

  /**
   * @param remarks receives what was changed, and what is left for a person to do
   */
  public ControlPlaneRole(Machine machine, DeletedNodes deleted, Consumer<Remark> remarks) {
    this.machine = machine;
    this.deleted = deleted;
    this.kubectl = new Kubectl(machine);
    this.remarks = remarks;
  }

  /**
   * Waits for the machine's Node, a minute at most, and marks it if it is new. Does nothing on a
   * machine without a kubelet. The cluster works without the role, so a failure is only a remark.
   */
  public void restore(Duration timeout) throws InterruptedException {
    String name = machine.hostName();
    try {
      Optional<KubeletLogin> login = KubeletLogin.of(machine).stream().findFirst();
      if (login.isPresent()) {
        name = login.get().node();
        markIfNew(name, awaitNode(name, Comparators.min(timeout, LONGEST_WAIT)));
      }
    } catch (IOException | LodestoneException e) {
      remarks.accept(
          Remark.undone(
              "cannot check the role of node " + name + ": " + FailureText.reason(e),
              "if 'kubectl get nodes' shows it without a role, run 'kubectl label node "
                  + name
                  + " "
                  + ROLE
                  + "=', and if the other control planes have the taint, "
                  + taintCommand(name)));
    }
  }

  private NodeMarks awaitNode(String name, Duration timeout)
      throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (true) {
      try {
        return registered(name);
      } catch (LodestoneException e) {
        if (!machine.hasProgram("kubectl") || waited.elapsed().compareTo(timeout) >= 0) {
          throw e;
        }
      }
      TimeUnit.SECONDS.sleep(2);
    }
  }

  private NodeMarks registered(String name) throws IOException, InterruptedException {
    JsonNode node = kubectl.getNode(name);
    if (!node.isMissingNode()) {
      return new NodeMarks(node);
    }
    // A kubelet registers only once after its start.
    if (!restartedKubelet) {
      restartedKubelet = true;
      SystemdService.restartIfActive(machine, "kubelet.service");
    }
    throw new LodestoneException("its kubelet has not registered it", "read the kubelet's log");
  }

  private void markIfNew(String name, NodeMarks node) throws IOException, InterruptedException {
    if (wasMarked(node)) {
      return;
    }
    List<NodeMarks> others =
        Streams.stream(kubectl.getNode("--selector=" + ROLE).path("items"))
            .map(NodeMarks::new)
            .toList();
    if (!others.isEmpty()) {
      // The labels come last, so that a run that is killed in between does both again.
      List<String> taints = common(others, other -> other.taints(SET_BY_KUBEADM::contains));
      kubectl.set("taint", name, taints);
      kubectl.set("label", name, common(others, other -> other.labels(SET_BY_KUBEADM::contains)));
      remarks.accept(
          Remark.fact(
              "node "
                  + name
                  + " had lost its role; it is a control plane again, "
                  + (taints.isEmpty()
                      ? "without the taint, which another control plane lacks too"
                      : "with the taint of the others")));
    } else if (createdAt(node).plus(NEW_NODE).isAfter(Instant.now())) {
      kubectl.set("label", name, List.of(ROLE + "="));
      remarks.accept(
          Remark.fact(
              "node "
                  + name
                  + " had lost its role; it is a control plane again. No other one shows whether it"
                  + " had the taint: to keep workloads off it, run "
                  + taintCommand(name)));
    }
    restoreOwnMarks(name, node);
  }

  /** A label or taint that the new Node has already keeps its value. */
  private void restoreOwnMarks(String name, NodeMarks node) throws InterruptedException {
    Predicate<String> own =
        RenamedNode.INHERITED.asMatchPredicate().and(key -> !SET_BY_KUBEADM.contains(key));
    try {
      NodeMarks old = new NodeMarks(deleted.find(name).orElse(MissingNode.getInstance()));
      List<String> taints = old.taints(own.and(key -> node.taints(key::equals).isEmpty()));
      List<String> labels = old.labels(own.and(key -> node.labels(key::equals).isEmpty()));
      kubectl.set("taint", name, taints);
      kubectl.set("label", name, labels);
      if (!taints.isEmpty() || !labels.isEmpty()) {
        remarks.accept(
            Remark.fact(
                "node "
                    + name
                    + " got the labels "
                    + labels
                    + " and taints "
                    + taints
                    + " from the backup"));
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      remarks.accept(
          Remark.undone(
              "cannot restore your own labels and taints of node "
                  + name
                  + ": "
                  + FailureText.reason(e),
              "set them with kubectl"));
    }
  }

  /** A kubelet sets none of these, so a Node with any of them was not registered anew. */
  private static boolean wasMarked(NodeMarks node) {
    return !node.labels(key -> key.startsWith(ROLES) || SET_BY_KUBEADM.contains(key)).isEmpty()
        || !node.annotations(NodeMarks.CRI_SOCKET::equals).isEmpty();
  }

  private static Instant createdAt(NodeMarks node) {
    return Instant.parse(node.node().at("/metadata/creationTimestamp").asText());
  }

  private static List<String> common(
      List<NodeMarks> nodes, Function<NodeMarks, List<String>> marks) {
    return marks.apply(nodes.get(0)).stream()
        .filter(mark -> nodes.stream().allMatch(node -> marks.apply(node).contains(mark)))
        .toList();
  }

  private static String taintCommand(String name) {
    return "'kubectl taint node " + name + " " + ROLE + ":NoSchedule'";
  }
}
