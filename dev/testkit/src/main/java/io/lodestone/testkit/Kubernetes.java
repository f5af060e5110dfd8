package io.lodestone.testkit;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.bouncycastle.operator.OperatorCreationException;

/**
 * Runs the control plane of a Kubernetes cluster without nodes. It consists of an API server, and
 * of the controllers that create the pods of deployments and delete objects without an owner.
 * Confined to one thread.
 */
public final class Kubernetes implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String CONTROLLERS =
      "deployment-controller,replicaset-controller,garbage-collector-controller";

  private final Path folder;
  private final Identity identity;
  private final ChildProcess api;
  private Optional<ChildProcess> controllers = Optional.empty();

  private Kubernetes(Path folder, Identity identity, ChildProcess api) {
    this.folder = folder;
    this.identity = identity;
    this.api = api;
  }

  /** Whether {@code ./check} found or fetched Kubernetes. */
  public static boolean isInstalled() {
    return bin().isPresent();
  }

  private static Optional<Path> bin() {
    return ProgramFolders.of("kubernetes", "bin").stream()
        .filter(bin -> Files.isExecutable(bin.resolve("kube-apiserver")))
        .filter(bin -> Files.isExecutable(bin.resolve("kubectl")))
        .findFirst();
  }

  /** The programs kube-apiserver: the one of {@link #start}, then those of older releases. */
  public static List<Path> apiServers() {
    return Stream.concat(
            bin().stream(), ProgramFolders.of("old-kubernetes", "bin").stream().sorted())
        .map(bin -> bin.resolve("kube-apiserver"))
        .filter(Files::isExecutable)
        .distinct()
        .toList();
  }

  /**
   * Starts an API server and waits until it is ready.
   *
   * @param folder for its certificates and logs
   * @param etcd {@code host:port} or the URLs of the store for its objects, to which it also
   *     reconnects
   */
  public static Kubernetes start(Path folder, String etcd)
      throws IOException,
          InterruptedException,
          GeneralSecurityException,
          OperatorCreationException {
    return start(folder, etcd, apiServers().get(0), List.of());
  }

  /** The same with one of {@link #apiServers}, and with more flags. */
  public static Kubernetes start(Path folder, String etcd, Path apiServer, List<String> moreFlags)
      throws IOException,
          InterruptedException,
          GeneralSecurityException,
          OperatorCreationException {
    Files.createDirectories(folder);
    CertificateAuthority authority = CertificateAuthority.named("kubernetes", folder);
    Identity identity = authority.issueEc("api");
    String port = Integer.toString(FreePorts.take());
    Path tokens = Files.writeString(folder.resolve("tokens"), "admins,admin,admin,system:masters");
    Files.writeString(
        folder.resolve("kubeconfig"),
        String.format(
            Locale.ROOT,
            """
        apiVersion: v1
        kind: Config
        clusters: [{name: test, cluster: {server: "https://127.0.0.1:%s", certificate-authority: %s}}]
        users: [{name: admin, user: {token: admins}}]
        contexts: [{name: test, context: {cluster: test, user: admin}}]
        current-context: test
        """,
            port,
            authority.caFile()));
    List<String> flags =
        List.of(
            "--etcd-servers=" + (etcd.contains("://") ? etcd : "http://" + etcd),
            "--bind-address=127.0.0.1",
            "--secure-port=" + port,
            "--tls-cert-file=" + identity.certificate(),
            "--tls-private-key-file=" + identity.key(),
            "--token-auth-file=" + tokens,
            "--service-account-issuer=https://test",
            "--service-account-signing-key-file=" + identity.key(),
            "--service-account-key-file=" + identity.key(),
            "--service-cluster-ip-range=10.0.0.0/24",
            "--disable-admission-plugins=ServiceAccount",
            "--endpoint-reconciler-type=none");
    Kubernetes started =
        new Kubernetes(
            folder,
            identity,
            program(folder, apiServer, Stream.concat(flags.stream(), moreFlags.stream()).toList()));
    try {
      started.awaitReady();
    } catch (IOException | InterruptedException e) {
      started.close();
      throw e;
    }
    return started;
  }

  private static ChildProcess program(Path folder, Path program, List<String> flags)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(flags);
    return ChildProcess.start(command, Map.of(), folder.resolve(program.getFileName() + ".log"));
  }

  private void awaitReady() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!isReady()) {
      if (!api.isAlive() || System.nanoTime() > deadline) {
        throw new IOException("the API server does not come up:\n" + api.output());
      }
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  private boolean isReady() throws InterruptedException {
    try {
      return kubectl("get", "--raw", "/readyz").equals("ok");
    } catch (IOException e) {
      return false; // not listening yet, or without what it needs
    }
  }

  /** The configuration with which kubectl reaches the API server as an administrator. */
  public Path kubeconfig() {
    return folder.resolve("kubeconfig");
  }

  /** Runs kubectl as an administrator and returns its standard output; fails if kubectl fails. */
  public String kubectl(String... arguments) throws IOException, InterruptedException {
    return kubectl(kubeconfig(), List.of(arguments));
  }

  /** The same with any configuration, beside which kubectl keeps its cache and its warnings. */
  public static String kubectl(Path kubeconfig, List<String> arguments)
      throws IOException, InterruptedException {
    Path errors = kubeconfig.resolveSibling("kubectl.log");
    ProcessBuilder kubectl =
        new ProcessBuilder(
            bin().orElseThrow().resolve("kubectl").toString(),
            "--kubeconfig=" + kubeconfig,
            "--cache-dir=" + kubeconfig.resolveSibling("cache"));
    kubectl.command().addAll(arguments);
    Process process = kubectl.redirectError(errors.toFile()).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(
          "kubectl " + String.join(" ", arguments) + " failed:\n" + Files.readString(errors));
    }
    return output;
  }

  /** Starts the usual controllers, and those that are named. */
  public void startControllers(String... more) throws IOException {
    stopControllers();
    List<String> flags =
        List.of(
            "--kubeconfig=" + folder.resolve("kubeconfig"),
            "--bind-address=127.0.0.1",
            "--secure-port=" + FreePorts.take(),
            "--tls-cert-file=" + identity.certificate(),
            "--tls-private-key-file=" + identity.key(),
            "--leader-elect=false",
            "--kube-api-qps=500",
            "--kube-api-burst=500",
            "--controllers=" + Stream.of(more).reduce(CONTROLLERS, (all, one) -> all + "," + one));
    controllers =
        Optional.of(program(folder, bin().orElseThrow().resolve("kube-controller-manager"), flags));
  }

  public void stopControllers() {
    controllers.ifPresent(ChildProcess::close);
    controllers = Optional.empty();
  }

  @Override
  public void close() {
    stopControllers();
    api.kill();
  }
}
