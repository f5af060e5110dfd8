package io.lodestone.restore.drill;

import com.google.common.base.Ascii;
import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Processes;
import io.lodestone.restore.root.RootPrograms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A stock {@code kube-apiserver} in a network namespace that has only loopback, so it cannot reach
 * the real cluster, its webhooks or its aggregated APIs. It reads etcd through a Unix socket.
 * Confined to one thread.
 */
@NullMarked
final class IsolatedApiServer implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final int MAX_ERROR_CHARS = 400;

  private final Process process;
  private final Path kubectl;
  private final Path folder;

  private IsolatedApiServer(Process process, Path kubectl, Path folder) {
    this.process = process;
    this.kubectl = kubectl;
    this.folder = folder;
  }

  /** Returns whether this machine has the programs for such a namespace, and allows one. */
  static boolean canIsolate() throws IOException, InterruptedException {
    return Stream.of("unshare", "nsenter", "ip")
            .allMatch(name -> StockEtcd.find(name).filter(RootPrograms::isTrusted).isPresent())
        && StockEtcd.isolated(inNewNamespace(List.of("true")).toArray(String[]::new))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor()
            == 0;
  }

  private static List<String> inNewNamespace(List<String> command) {
    List<String> words = new ArrayList<>(List.of(program("unshare"), "--net"));
    if (!isRoot()) {
      words.add("--map-root-user");
    }
    words.addAll(List.of("/bin/sh", "-c", "\"$0\" link set lo up && exec \"$@\"", program("ip")));
    words.addAll(command);
    return words;
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private static String program(String name) {
    return StockEtcd.find(name).orElseThrow().toString();
  }

  /** Starts it with these flags, and with its own for addresses and login. */
  static IsolatedApiServer start(Path program, Path kubectl, List<String> flags, Path folder)
      throws IOException {
    String token = UUID.randomUUID().toString();
    Files.writeString(folder.resolve("tokens"), token + ",rehearsal,rehearsal,system:masters\n");
    Files.writeString(
        folder.resolve("kubeconfig"),
        """
      apiVersion: v1
      kind: Config
      clusters: [{name: own, cluster: {server: "https://127.0.0.1:6443", insecure-skip-tls-verify: true}}]
      users: [{name: own, user: {token: "%s"}}]
      contexts: [{name: own, context: {cluster: own, user: own}}]
      current-context: own
      """
            .formatted(token));
    List<String> server =
        new ArrayList<>(
            List.of(
                program.toAbsolutePath().toString(),
                "--bind-address=127.0.0.1",
                "--secure-port=6443",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--watch-cache=false",
                "--authorization-mode=RBAC",
                "--token-auth-file=tokens",
                "--cert-dir=."));
    server.addAll(flags);
    ProcessBuilder builder =
        StockEtcd.isolated("/bin/sh", "-c", StockEtcd.UNTIL_INPUT_CLOSES, "sh");
    builder.command().addAll(inNewNamespace(server));
    return new IsolatedApiServer(
        builder.directory(folder.toFile()).redirectOutput(folder.resolve("log").toFile()).start(),
        kubectl,
        folder);
  }

  /** Waits until it serves objects. */
  void awaitServing() throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (!process.waitFor(1, TimeUnit.SECONDS) && waited.elapsed().compareTo(START_TIMEOUT) < 0) {
      if (runKubectl("get", "--raw=/api/v1/namespaces?limit=1")) {
        return;
      }
    }
    throw failure("it does not start: " + lastLine("log"));
  }

  /**
   * Lists all objects of a resource, which makes the server decrypt them. Only names are written.
   */
  long count(String resource) throws IOException, InterruptedException {
    if (!runKubectl("get", resource, "--all-namespaces", "--no-headers")) {
      throw failure("cannot list " + resource + ": " + lastLine("errors"));
    }
    try (Stream<String> lines = Files.lines(folder.resolve("output"))) {
      return lines.count();
    }
  }

  private boolean runKubectl(String... arguments) throws IOException, InterruptedException {
    Files.writeString(folder.resolve("errors"), "the API server has ended");
    if (!isInOwnNamespace()) {
      return false;
    }
    ProcessBuilder builder =
        StockEtcd.isolated(program("nsenter"), "--target=" + process.pid(), "--net");
    if (!isRoot()) {
      builder.command().addAll(List.of("--user", "--preserve-credentials"));
    }
    builder
        .command()
        .addAll(
            List.of(
                kubectl.toAbsolutePath().toString(),
                "--kubeconfig=kubeconfig",
                "--cache-dir=cache",
                "--request-timeout=1m"));
    builder.command().addAll(List.of(arguments));
    Process client =
        builder
            .directory(folder.toFile())
            .redirectErrorStream(false)
            .redirectOutput(folder.resolve("output").toFile())
            .redirectError(folder.resolve("errors").toFile())
            .start();
    try {
      return client.waitFor() == 0;
    } finally {
      client.destroyForcibly();
    }
  }

  /** Until the process has left this machine's network, its port would be the real API server's. */
  private boolean isInOwnNamespace() {
    try {
      return !Files.isSameFile(
          Path.of("/proc/" + process.pid() + "/ns/net"), Path.of("/proc/self/ns/net"));
    } catch (IOException e) {
      return false; // The process has ended.
    }
  }

  private String lastLine(String file) throws IOException {
    try (Stream<String> lines = Files.lines(folder.resolve(file), StandardCharsets.ISO_8859_1)) {
      return Ascii.truncate(
          lines.filter(line -> !line.isBlank()).reduce("", (first, next) -> next),
          MAX_ERROR_CHARS,
          "...");
    }
  }

  private static LodestoneException failure(String message) {
    return new LodestoneException(
        message, "check the kept files, and that the program is the cluster's release");
  }

  @Override
  public void close() {
    Processes.onExit(process.destroyForcibly()).join();
  }
}
