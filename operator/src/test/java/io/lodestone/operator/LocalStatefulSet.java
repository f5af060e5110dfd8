package io.lodestone.operator;

import static io.lodestone.operator.ControlPlane.eventually;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A StatefulSet of two members, whose pods a test runs as stock etcd on loopback addresses. */
@NullMarked
final class LocalStatefulSet implements AutoCloseable {
  static final int MEMBERS = 2;

  private final ControlPlane cluster;
  private final Path folder;
  private final String name;
  private final int clientPort = FreePorts.take();
  private final List<String> command;
  private final List<ChildProcess> members = new ArrayList<>();

  LocalStatefulSet(ControlPlane cluster, Path folder, String name, String... flags)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.folder = folder;
    this.name = name;
    int peerPort = FreePorts.take();
    String client = "http://127.0.1.1$(INDEX):" + clientPort;
    String peer = "http://127.0.1.1$(INDEX):" + peerPort;
    command =
        Stream.concat(
                Stream.of(
                    "etcd",
                    "--name=m$(INDEX)",
                    "--data-dir=/volume/data",
                    "--bcrypt-cost=4",
                    "--listen-client-urls=" + client,
                    "--advertise-client-urls=" + client,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--initial-cluster=m0=http://127.0.1.10:"
                        + peerPort
                        + ",m1=http://127.0.1.11:"
                        + peerPort),
                Stream.of(flags))
            .toList();
    for (int ordinal = 0; ordinal < MEMBERS; ordinal++) {
      cluster.addHost("127.0.1.1" + ordinal, name + "-" + ordinal + "." + name + ".default.svc");
    }
    cluster.apply(
        "default",
        """
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: NAME}
        spec:
          serviceName: NAME
          replicas: 2
          podManagementPolicy: Parallel
          selector: {matchLabels: {app: NAME}}
          template:
            metadata: {labels: {app: NAME}}
            spec:
              containers:
                - name: etcd
                  image: etcd
                  command: ['COMMAND']
                  env:
                    - {name: INDEX, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
                    - {name: ETCD_ON_K8S, value: "yes"}
                    - {name: ETCD_ROOT_PASSWORD, valueFrom: {secretKeyRef: {name: second, key: password}}}
                  volumeMounts: [{name: data, mountPath: /volume}, {name: wal, mountPath: /volume-wal}]
          volumeClaimTemplates:
            - metadata: {name: wal}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            - metadata: {name: data}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        ---
        apiVersion: lodestone.io/v1alpha1
        kind: EtcdCluster
        metadata: {name: NAME}
        spec: {statefulSet: {name: NAME, port: PORT}}
        """
            .replace("NAME", name)
            .replace("PORT", Integer.toString(clientPort))
            .replace("COMMAND", String.join("', '", command)));
  }

  Path volume(int ordinal) {
    return folder.resolve(name + "-" + ordinal);
  }

  /** Starts the members, and waits for their leader. */
  void start() throws IOException {
    for (int ordinal = 0; ordinal < MEMBERS; ordinal++) {
      List<String> line = new ArrayList<>(List.of(EtcdRelease.of("3.5").etcd().toString()));
      for (String word : command.subList(1, command.size())) {
        line.add(
            word.replace("$(INDEX)", Integer.toString(ordinal))
                .replace("=/volume", "=" + volume(ordinal)));
      }
      members.add(ChildProcess.start(line, Map.of(), Files.createTempFile(folder, name, ".log")));
    }
    eventually().ignoreException(IOException.class).untilAsserted(() -> etcdctl("get key"));
  }

  /** Runs etcdctl as root; the words of {@code line} have no spaces. */
  @CanIgnoreReturnValue
  String etcdctl(String line) throws IOException, InterruptedException {
    List<String> words =
        new ArrayList<>(
            List.of(
                EtcdRelease.of("3.5").etcdctl().toString(),
                "--endpoints=127.0.1.10:" + clientPort,
                "--user=root:second",
                "--dial-timeout=20s",
                "--command-timeout=20s"));
    words.addAll(List.of(line.split(" ")));
    return ProgramRunner.run(words);
  }

  /** Reports what the kubelet would after a readiness probe. */
  void markReady() throws IOException, InterruptedException {
    for (int ordinal = 0; ordinal < MEMBERS; ordinal++) {
      cluster.kubectl(
          "patch pod/"
              + name
              + "-"
              + ordinal
              + " --subresource=status -p {\"status\":{\"containerStatuses\":[{\"name\":\"etcd\",\"ready\":true}]}}");
    }
  }

  /** Stops the second member, so that the first one goes on without a quorum. */
  void loseQuorum() {
    members.remove(1).close();
    try (EtcdConnection first = EtcdConnection.open(ClientOptions.of("127.0.1.10:" + clientPort))) {
      eventually().until(() -> first.status(first.endpoints().get(0)).getLeader() == 0);
    }
  }

  void stop() {
    members.forEach(ChildProcess::close);
    members.clear();
  }

  @Override
  public void close() {
    stop();
  }
}
