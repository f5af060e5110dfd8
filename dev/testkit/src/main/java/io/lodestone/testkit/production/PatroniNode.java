package io.lodestone.testkit.production;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** One node of Debian's Patroni with its PostgreSQL, on loopback. Confined to one thread. */
public final class PatroniNode implements AutoCloseable {
  public static final String LEADER_KEY = "/service/shop/leader";

  private final Path packages = findPackages().orElseThrow();
  private final Path postgres = packages.resolve("lib/postgresql/15/bin");
  private final List<Integer> ports = FreePorts.take(2);
  private final String name;
  private final Path folder;
  private Optional<ChildProcess> process = Optional.empty();

  /** Starts nothing. The node keeps its files in {@code parent/name}. */
  public PatroniNode(String name, Path parent) throws IOException {
    this.name = name;
    this.folder = Files.createDirectories(parent.resolve(name));
  }

  public static boolean isInstalled() {
    return findPackages().isPresent();
  }

  private static Optional<Path> findPackages() {
    return ProgramFolders.find("patroni", "usr/bin", "patroni")
        .map(Path::getParent)
        .map(Path::getParent);
  }

  /** Starts Patroni against the etcd at {@code host:port}, and returns at once. */
  public void start(String etcd) throws IOException {
    startWith("hosts: '" + etcd + "'");
  }

  /** The same with a login, and through a load balancer that Patroni does not look behind. */
  public void startBehindProxy(String proxy, String user, String password) throws IOException {
    startWith(
        "hosts: '" + proxy + "', use_proxies: true, username: " + user + ", password: " + password);
  }

  /** The same with mutual TLS. Patroni uses only these addresses, and not the member list. */
  public void startWithTls(String etcd, Path ca, Path certificate, Path key) throws IOException {
    startWith(
        "hosts: '%s', use_proxies: true, protocol: https, cacert: '%s', cert: '%s', key: '%s'"
            .formatted(etcd, ca, certificate, key));
  }

  private void startWith(String etcd) throws IOException {
    Path settings =
        Files.writeString(
            folder.resolve("patroni.yaml"),
            String.format(
                Locale.ROOT,
                """
        scope: shop
        name: %1$s
        etcd3: {%2$s}
        restapi: {listen: '127.0.0.1:%3$s', connect_address: '127.0.0.1:%3$s'}
        watchdog: {mode: 'off'}
        bootstrap:
          dcs: {ttl: 20, loop_wait: 1, retry_timeout: 9}
          initdb: [no-sync, {locale: C}, {auth: trust}]
        postgresql:
          listen: '127.0.0.1:%4$s'
          connect_address: '127.0.0.1:%4$s'
          data_dir: '%5$s/data'
          pgpass: '%5$s/pgpass'
          bin_dir: '%6$s'
          basebackup: {checkpoint: fast}
          parameters: {unix_socket_directories: '', shared_buffers: 16MB, fsync: 'off', jit: 'off'}
          authentication: {superuser: {username: postgres}, replication: {username: postgres}}
        """,
                name,
                etcd,
                ports.get(0),
                ports.get(1),
                folder,
                postgres));
    process =
        Optional.of(
            ChildProcess.start(
                command(
                    "/usr/bin/python3",
                    packages.resolve("bin/patroni").toString(),
                    settings.toString()),
                Map.of(),
                folder.resolve("log")));
  }

  private List<String> command(String... words) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "PYTHONPATH=" + packages.resolve("lib/python3/dist-packages"),
                "LD_LIBRARY_PATH="
                    + packages.resolve("lib/x86_64-linux-gnu")
                    + ":"
                    + packages.resolve("lib/aarch64-linux-gnu")));
    if ("root".equals(System.getProperty("user.name"))) {
      // PostgreSQL does not run as root.
      command.addAll(List.of("unshare", "--map-user=nobody", "--map-group=nogroup"));
    }
    command.addAll(List.of(words));
    return command;
  }

  /** Runs a statement, and returns its rows as text. Fails if PostgreSQL is down or refuses it. */
  @CanIgnoreReturnValue
  public String sql(String statement) throws IOException, InterruptedException {
    return ProgramRunner.run(
            command(
                postgres.resolve("psql").toString(),
                "-XAt",
                "--host=127.0.0.1",
                "--port=" + ports.get(1),
                "--username=postgres",
                "--command=" + statement))
        .strip();
  }

  /**
   * Sends the request of {@code patronictl pause} or {@code resume}. It takes effect soon after.
   */
  public void setPaused(boolean paused) throws IOException, InterruptedException {
    callApi("PATCH", "/config", "{\"pause\": " + (paused ? "true" : "null") + "}");
  }

  public boolean isPaused() throws IOException, InterruptedException {
    return callApi("GET", "/patroni", "").contains("\"pause\": true");
  }

  @CanIgnoreReturnValue
  private String callApi(String method, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(0) + path))
            .method(method, BodyPublishers.ofString(body))
            .timeout(Duration.ofSeconds(30))
            .build();
    var response = HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(response + ": " + response.body());
    }
    return response.body();
  }

  /** Patroni's and PostgreSQL's log of all runs. */
  public String log() throws IOException {
    return Files.readString(folder.resolve("log"));
  }

  /** Stops Patroni, which stops PostgreSQL and gives up the leader key. */
  public void stop() throws IOException {
    process.ifPresent(ChildProcess::close);
    Path pidFile = folder.resolve("data/postmaster.pid");
    if (process.isPresent() && Files.exists(pidFile)) {
      // Patroni had to be killed, and left its PostgreSQL behind.
      ProcessHandle.of(Long.parseLong(Files.readAllLines(pidFile).get(0)))
          .ifPresent(ProcessHandle::destroyForcibly);
    }
    process = Optional.empty();
  }

  @Override
  public void close() throws IOException {
    stop();
  }
}
