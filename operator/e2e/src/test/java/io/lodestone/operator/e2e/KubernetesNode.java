package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.common.base.Suppliers;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.lodestone.cli.Lodestone;
import io.lodestone.operator.crd.ResourceJson;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.testkit.Kubernetes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A Kubernetes node that the script {@code node} runs, with the image of this build, the chart's
 * operator, and a MinIO pod. This process reaches its pods and Services by their addresses.
 * Thread-safe.
 */
final class KubernetesNode implements AutoCloseable {
  static final Path PROJECT = Path.of("../..").toAbsolutePath().normalize();
  static final Path CHART = PROJECT.resolve("operator/chart");
  static final String IMAGE = "localhost/lodestone:0.1.0";

  /** How long anything may take on a machine that is busy with other tests. */
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final AtomicInteger namespaces = new AtomicInteger();
  private final Path folder;
  private final VolumePool volumes;
  private final Supplier<KubernetesClient> client = Suppliers.memoize(this::connect);
  private Optional<Process> process = Optional.empty();
  private boolean started;

  KubernetesNode() throws IOException {
    folder = Files.createTempDirectory("lodestone-node");
    volumes = new VolumePool(folder.resolve("volumes"));
  }

  static boolean isPossible() {
    return System.getProperty("user.name").equals("root")
        && Kubernetes.isInstalled()
        && ProgramFolders.find("node-tools", "bin", "helm").isPresent()
        && ProgramFolders.find("minio", "bin", "minio").isPresent()
        && ProgramFolders.find("container-runtime", "usr/lib/cni", "bridge").isPresent();
  }

  /**
   * Starts all that, unless it was tried before. {@code -Dlodestone.image=FILE} saves making the
   * image, and {@code -Dlodestone.moreImages=A.tar,B.tar} loads others too.
   */
  synchronized void start() {
    if (process.isPresent()) {
      assertThat(started).as("the node has started for an earlier test").isTrue();
      return;
    }
    String image = folder.resolve("lodestone.tar").toString();
    run(
        Optional.ofNullable(System.getProperty("lodestone.image"))
            .map(made -> List.of("ln", "-s", made, image))
            .orElse(List.of(PROJECT.resolve("scripts/image").toString(), image, IMAGE)));
    Splitter.on(',')
        .omitEmptyStrings()
        .split(System.getProperty("lodestone.moreImages", ""))
        .forEach(more -> run(List.of("ln", "-s", more, folder.toString())));
    Path log = folder.resolve("node.log");
    try {
      process =
          Optional.of(
              new ProcessBuilder(PROJECT.resolve("operator/e2e/node").toString(), folder.toString())
                  .redirectErrorStream(true)
                  .redirectOutput(log.toFile())
                  .start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    await("the node's start")
        .atMost(TIMEOUT)
        .until(() -> Files.exists(folder.resolve("ready")) || !process.get().isAlive());
    assertThat(folder.resolve("ready")).as(() -> run(List.of("cat", log.toString()))).exists();
    TestNamespace system = operatorNamespace();
    system.create();
    installOperator();
    new TestNamespace(this, "default").apply(TestNamespace.read(resource("minio.yaml")));
    kubectl("wait", "pod/minio", "--for=condition=Ready", "--timeout=3m");
    started = true;
  }

  private KubernetesClient connect() {
    return ResourceJson.client(Config.fromKubeconfig(TestNamespace.read(kubeconfig())));
  }

  TestNamespace operatorNamespace() {
    return new TestNamespace(this, "lodestone");
  }

  /**
   * Installs or upgrades the operator with these values, and waits until only such pods of it run.
   */
  void installOperator(String... values) {
    operatorNamespace().install("lodestone", values);
    operatorNamespace().awaitRollout("deployment/lodestone-operator");
  }

  List<Pod> operators() {
    return operatorNamespace().pods("app.kubernetes.io/component=operator");
  }

  TestNamespace newNamespace() {
    volumes.refill(client());
    TestNamespace namespace = new TestNamespace(this, "test-" + namespaces.incrementAndGet());
    namespace.create();
    return namespace;
  }

  KubernetesClient client() {
    return client.get();
  }

  /**
   * Has the node's {@code /etc/kubernetes} as {@code kubernetes}, and its {@code /var/lib} as
   * {@code lib}.
   */
  Path folder() {
    return folder;
  }

  /** The program that runs in a pod, if it does. */
  Optional<ProcessHandle> process(Pod pod) {
    String variable = "POD_NAME=" + pod.getMetadata().getName() + "\0";
    return process
        .orElseThrow()
        .descendants()
        .filter(one -> environment(one).contains(variable))
        .findFirst();
  }

  private static String environment(ProcessHandle process) {
    try {
      return Files.readString(
          Path.of("/proc/" + process.pid() + "/environ"), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return ""; // it has ended
    }
  }

  /**
   * Ends a pod's program by SIGKILL, and deletes the pod, which saves the kubelet's growing pauses.
   */
  void kill(Pod pod) {
    process(pod).ifPresent(ProcessHandle::destroyForcibly);
    client().resource(pod).withGracePeriod(1).delete();
  }

  /** Kills programs of the control plane, and keeps them down. */
  void switchOff(String... programs) throws IOException {
    for (String program : programs) {
      Files.createFile(folder.resolve(program + ".off"));
      await().atMost(TIMEOUT).until(() -> !runs("/" + program + " "));
    }
  }

  /** The command that runs {@code command} as a process of the node. */
  List<String> within(List<String> command) {
    long first =
        process
            .orElseThrow()
            .children()
            .flatMap(ProcessHandle::children)
            .findFirst()
            .orElseThrow()
            .pid();
    return Stream.concat(Stream.of("nsenter", "--target=" + first, "--all"), command.stream())
        .toList();
  }

  /** Whether a process of the node has this text in its command line. */
  boolean runs(String text) {
    return process
        .orElseThrow()
        .descendants()
        .anyMatch(one -> one.info().commandLine().orElse("").contains(text));
  }

  void switchOn(String... programs) throws IOException {
    for (String program : programs) {
      Files.delete(folder.resolve(program + ".off"));
    }
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(UncheckedIOException.class)
        .until(() -> kubectl("get", "--raw=/readyz").equals("ok"));
  }

  @CanIgnoreReturnValue
  String kubectl(String... arguments) {
    return tool(
        "kubernetes",
        "kubectl",
        Stream.concat(Stream.of("--cache-dir=" + folder.resolve("cache")), Stream.of(arguments)));
  }

  @CanIgnoreReturnValue
  String helm(String... arguments) {
    return tool("node-tools", "helm", Stream.of(arguments));
  }

  private String tool(String peer, String program, Stream<String> arguments) {
    return run(
        Stream.concat(
                Stream.of(
                    ProgramFolders.find(peer, "bin", program).orElseThrow().toString(),
                    "--kubeconfig=" + kubeconfig()),
                arguments)
            .toList());
  }

  /** Runs the program outside of the cluster, with the credentials of the MinIO pod. */
  @CanIgnoreReturnValue
  static String lodestone(String... arguments) {
    return run(
        Stream.concat(
                Stream.of(
                    "env",
                    "AWS_EC2_METADATA_DISABLED=true",
                    "AWS_ACCESS_KEY_ID=test-access",
                    "AWS_SECRET_ACCESS_KEY=test-secret",
                    "LODESTONE_LOG_LEVEL=OFF"),
                JavaProgram.command(Lodestone.class, List.of(), arguments).stream())
            .toList());
  }

  @CanIgnoreReturnValue
  static String run(List<String> command) {
    try {
      return ProgramRunner.run(command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  static Path resource(String name) {
    return PROJECT.resolve("operator/e2e/src/test/resources").resolve(name);
  }

  Path kubeconfig() {
    return folder.resolve("kubernetes/super-admin.conf");
  }

  @Override
  public synchronized void close() throws IOException {
    if (started) {
      client().close();
    }
    if (process.isPresent()) {
      process.get().getOutputStream().close();
      process.get().onExit().join();
    }
    DurableFiles.deleteTree(folder);
  }
}
