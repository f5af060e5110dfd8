package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.EmbeddedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the programs write under the usual umask of 022, looked at as another user of the machine
 * would: files count as read where each directory above lets others through.
 */
@Tag("slow")
final class PrivateDataTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Set<PosixFilePermission> OPEN = PosixFilePermissions.fromString("rwxr-xr-x");

  @TempDir Path folder;
  private Path open;

  @BeforeEach
  void letOthersIn() throws IOException {
    open = Files.createDirectory(folder.resolve("open"));
    Files.setPosixFilePermissions(open, OPEN);
  }

  /** Files below {@code path} that others can read; directories that show what they hold. */
  private static List<Path> readableByOthers(Path path) throws IOException {
    Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
    List<Path> readable = new ArrayList<>();
    if (Files.isRegularFile(path)) {
      return permissions.contains(PosixFilePermission.OTHERS_READ) ? List.of(path) : List.of();
    }
    if (Files.isDirectory(path) && permissions.contains(PosixFilePermission.OTHERS_EXECUTE)) {
      try (Stream<Path> entries = Files.list(path)) {
        for (Path entry : entries.toList()) {
          readable.addAll(readableByOthers(entry));
        }
      }
    }
    return readable;
  }

  private Path in(String name) {
    return open.resolve(name);
  }

  @Test
  void nothingThatHoldsDataCanBeReadByOthers() throws Exception {
    String repository = "file:" + in("repository");
    String snapshot = in("snapshots/new.db").toString();
    try (EtcdCluster cluster =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start()) {
      String endpoint = cluster.endpoints().get(0);
      cluster.etcdctl("put", "key", "value");
      Cli.report("backup", "snapshot", "--endpoints", endpoint, "--repository", repository);
      replicate(endpoint);
      migrate(cluster);
    }
    Cli.report("restore", "--repository", repository, "--output-file", snapshot);
    Cli.report("restore", "--repository", repository, "--store-dir", in("new/store").toString());
    Cli.report(
        "restore",
        "--repository",
        repository,
        "--data-dir",
        in("members").toString(),
        "--initial-cluster",
        "m1=http://127.0.0.1:2380,m2=http://127.0.0.1:2381");
    try (EmbeddedStore store = EmbeddedStore.builder().dataDir(in("store")).start();
        EtcdConnection client = EtcdConnection.open(ClientOptions.of(store.target()))) {
      assertThat(client.revision()).isOne();
    }

    assertThat(open).isDirectoryContaining(made -> made.endsWith("replica"));
    assertThat(readableByOthers(open)).isEmpty();
    assertThat(Files.getPosixFilePermissions(in("members"))).isEqualTo(OPEN);
  }

  private void replicate(String endpoint) throws Exception {
    String port = "127.0.0.1:" + FreePorts.take();
    try (ChildProcess replica =
            Cli.start(
                folder.resolve("replica.log"),
                "replica",
                "--endpoints",
                endpoint,
                "--data-dir",
                in("replica").toString(),
                "--listen-client-urls",
                "http://" + port);
        EtcdConnection client = EtcdConnection.open(ClientOptions.of(port))) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> client.appliedRevision(client.endpoints().get(0)) > 1);
      assertThat(replica.isAlive()).isTrue();
    }
  }

  /** Until it waits for somebody to start the destination. */
  private void migrate(EtcdCluster cluster) throws Exception {
    int port = FreePorts.take();
    try (ChildProcess run =
        Cli.start(
            folder.resolve("migrate.log"),
            "migrate",
            "run",
            "--endpoints",
            cluster.endpoints().get(0),
            "--to-endpoints",
            "127.0.0.1:" + port,
            "--to-store-dir",
            in("destination").toString(),
            "--dir",
            in("migration").toString())) {
      await().atMost(TIMEOUT).until(() -> Files.exists(in("destination")));
      assertThat(run.isAlive()).isTrue();
    }
  }

  @Test
  void whatEarlierBuildsLeftOpenIsClosed() throws Exception {
    Path store = in("store");
    Path repository = in("repository");
    try (EtcdCluster cluster =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start()) {
      String[] backup = {
        "backup",
        "snapshot",
        "--endpoints",
        cluster.endpoints().get(0),
        "--repository",
        repository.toString()
      };
      Cli.report(backup);
      EmbeddedStore.builder().dataDir(store).start().close();
      openToAll(store);
      openToAll(repository);
      assertThat(readableByOthers(repository)).isNotEmpty();

      Cli.report(backup);
      EmbeddedStore.builder().dataDir(store).start().close();

      assertThat(readableByOthers(store.resolve("store"))).isEmpty();
      assertThat(readableByOthers(repository))
          .allMatch(path -> path.getParent().equals(repository)); // the format's name and version
    }
  }

  private static void openToAll(Path tree) throws IOException {
    try (Stream<Path> paths = Files.walk(tree)) {
      for (Path path : paths.toList()) {
        Files.setPosixFilePermissions(
            path, Files.isDirectory(path) ? OPEN : PosixFilePermissions.fromString("rw-r--r--"));
      }
    }
  }
}
