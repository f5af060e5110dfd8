package io.lodestone.restore.machine;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import io.lodestone.api.LodestoneException;
import io.lodestone.json.JsonMappers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Kubernetes node that registers under a new name, and so lacks the role and taints of the node
 * that it replaces. Immutable.
 */
public record RenamedNode(Machine machine, String oldName, String newName) {
  private static final Duration REGISTRATION = Duration.ofMinutes(2);
  private static final String CRI_SOCKET = "kubeadm.alpha.kubernetes.io/cri-socket";

  /** Kubernetes' other labels and taints describe the old machine or its state. */
  private static final Pattern INHERITED =
      Pattern.compile(
          "node-role\\.kubernetes\\.io/.*|node\\.kubernetes\\.io/exclude-from-external-load-balancers|(?!.*(kubernetes\\.io/|k8s\\.io/|topology)).*");

  /** Returns the machine's node if the map has renamed it. Its files must be in place. */
  public static Optional<RenamedNode> find(Machine machine, HostMap map) throws IOException {
    return KubeletLogin.of(machine).stream()
        .map(KubeletLogin::node)
        .filter(node -> !map.oldOf(node).equals(node))
        .findFirst()
        .map(node -> new RenamedNode(machine, map.oldOf(node), node));
  }

  /**
   * Waits for the new node, and copies the old one's labels and taints. Does nothing if the old one
   * is deleted.
   */
  public void inheritRole() throws IOException, InterruptedException {
    awaitRegistration();
    String printed = kubectl("get", "node", oldName, "--ignore-not-found", "--output=json");
    JsonNode old =
        JsonMappers.plain()
            .readTree(
                printed
                    .lines()
                    .dropWhile(line -> !line.equals("{"))
                    .collect(Collectors.joining("\n")));
    List<String> taints = new ArrayList<>();
    for (JsonNode taint : old.at("/spec/taints")) {
      if (INHERITED.matcher(taint.path("key").asText()).matches()) {
        taints.add(
            taint.path("key").asText()
                + "="
                + taint.path("value").asText()
                + ":"
                + taint.path("effect").asText());
      }
    }
    set("taint", taints);
    set("label", assignments(old.at("/metadata/labels"), INHERITED.asMatchPredicate()));
    set("annotate", assignments(old.at("/metadata/annotations"), CRI_SOCKET::equals));
  }

  private static List<String> assignments(JsonNode fields, Predicate<String> wanted) {
    return fields.properties().stream()
        .filter(field -> wanted.test(field.getKey()))
        .map(field -> field.getKey() + "=" + field.getValue().asText())
        .toList();
  }

  private void awaitRegistration() throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    for (Machine.Outcome found = run("get", "node", newName);
        found.exitCode() != 0;
        found = run("get", "node", newName)) {
      if (waited.elapsed().compareTo(REGISTRATION) > 0) {
        throw new LodestoneException(
            "etcd and the API server are back, but node "
                + newName
                + " has not registered: "
                + found.output().strip(),
            "point the control plane's load balancer or DNS name at the new machines, then run the command again to resume");
      }
      TimeUnit.SECONDS.sleep(2);
    }
  }

  private void set(String verb, List<String> values) throws IOException, InterruptedException {
    if (!values.isEmpty()) {
      run(Stream.concat(Stream.of(verb, "--overwrite", "node", newName), values.stream())
              .toArray(String[]::new))
          .requireSuccess();
    }
  }

  private String kubectl(String... arguments) throws IOException, InterruptedException {
    Machine.Outcome outcome = run(arguments);
    outcome.requireSuccess();
    return outcome.output();
  }

  private Machine.Outcome run(String... arguments) throws IOException, InterruptedException {
    return machine.run(
        "kubectl",
        Lists.asList(
                "--kubeconfig=" + machine.resolve("/etc/kubernetes/admin.conf"),
                "--request-timeout=30s",
                arguments)
            .toArray(String[]::new));
  }
}
