package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserListRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.server.EmbeddedStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What earlier builds have stored opens whole, and goes on. The files lie in {@code stored}, beside
 * the script that made them; each has the HashKV of what it must hold.
 */
@Tag("slow")
@Tag("ci")
@Timeout(180)
@Tag("jdk")
final class StoredFormatsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir Path folder;

  /** Revision, compact revision and hash. */
  private record State(long revision, long compactRevision, long hash) {
    static State read(Path file) throws IOException {
      String[] numbers = Files.readString(file).strip().split(" ", 3);
      return new State(
          Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), Long.parseLong(numbers[2]));
    }

    static State of(EtcdConnection client) {
      HashKVResponse answer = client.hashKv(client.endpoints().get(0), 0);
      return new State(
          answer.getHeader().getRevision(),
          answer.getCompactRevision(),
          Integer.toUnsignedLong(answer.getHash()));
    }
  }

  private Path unpack(String name) throws IOException {
    Path target = Files.createDirectory(folder.resolve(name));
    try (InputStream stored = StoredFormatsTest.class.getResourceAsStream("/stored/" + name);
        ZipInputStream zip = new ZipInputStream(stored)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = target.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.createDirectories(path.getParent());
          Files.copy(zip, path);
        }
      }
    }
    return target;
  }

  private static void put(EtcdConnection client, String key) {
    long revision = client.revision();
    assertThat(
            client
                .write(
                    KVGrpc.getPutMethod(),
                    PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
                .getHeader()
                .getRevision())
        .isEqualTo(revision + 1);
  }

  /** Holds what it has to, users included, and takes writes. */
  private static void assertServes(Path dataDir, State expected) throws Exception {
    assertServes(dataDir, expected, 1);
  }

  private static void assertServes(Path dataDir, State expected, int leases) throws Exception {
    try (EmbeddedStore store = EmbeddedStore.builder().dataDir(dataDir).start();
        EtcdConnection client = EtcdConnection.open(ClientOptions.of(store.target()))) {
      assertThat(State.of(client)).isEqualTo(expected);
      assertThat(
              client
                  .read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                  .getUsersList())
          .containsExactly("ann");
      assertThat(client.leases()).hasSize(leases);
      put(client, "new");
    }
  }

  private ChildProcess start(String... arguments) throws IOException {
    return Cli.start(Files.createTempFile(folder, "log", ".txt"), arguments);
  }

  /** A store at the address that it had when its directory was written. */
  private ChildProcess store(Path dataDir, String host, String... more) throws IOException {
    String url = "http://" + host;
    List<String> arguments = new ArrayList<>(List.of("store", "--data-dir", dataDir.toString()));
    arguments.addAll(List.of("--listen-client-urls", url + ":2379"));
    arguments.addAll(List.of("--advertise-client-urls", url + ":2379"));
    arguments.addAll(List.of("--listen-peer-urls", url + ":2380"));
    arguments.addAll(List.of("--initial-advertise-peer-urls", url + ":2380"));
    arguments.addAll(List.of(more));
    return start(arguments.toArray(String[]::new));
  }

  private static EtcdConnection connect(String host) {
    EtcdConnection client = EtcdConnection.open(ClientOptions.of(host + ":2379"));
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> client.revision() > 0);
    return client;
  }

  @ParameterizedTest
  @ValueSource(strings = {"engine-1.zip", "engine.zip", "engine-3.zip"})
  void aStore(String name) throws Exception {
    Path stored = unpack(name);
    assertServes(stored.resolve("data"), State.read(stored.resolve("state")));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 6, 7, 10, 11})
  void aRepository(int version) throws Exception {
    Path stored = unpack("repository-" + version + ".zip");
    String repository = stored.resolve("repository").toString();
    List<String> keys =
        version < 3 || version == 6 || version == 10
            ? List.of()
            : List.of("--keyset", stored.resolve("keys.json").toString());
    State expected = State.read(stored.resolve("state"));

    run(keys, "backup", "verify", "--repository", repository);
    run(keys, "backup", "compact", "--repository", repository);
    Path restored = folder.resolve("restored");
    run(
        keys,
        "restore",
        "--bump-revision=0",
        "--repository",
        repository,
        "--store-dir",
        restored.toString());

    assertServes(restored, expected);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13})
  void theKeysInARepository(int version) throws Exception {
    Path stored = unpack("repository-" + version + ".zip");
    List<String> keys =
        new ArrayList<>(List.of("--keyset", stored.resolve("keys.json").toString()));
    if (version % 2 == 0) {
      keys.add("--allow-unauthenticated"); // These versions are not encrypted.
    }
    String repository = stored.resolve("repository").toString();

    run(keys, "backup", "verify", "--repository", repository);
    assertThat(
            run(keys, "backup", "export", "--raw", "--prefix", "key/", "--repository", repository))
        .isEqualTo(Files.readString(stored.resolve("export")));
  }

  /** A synthesized base takes its leases from the table, which a merged span has to keep. */
  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void readsLeaseTable(int objectVersion) throws Exception {
    Path stored = unpack("lease-table-" + objectVersion + ".zip");
    List<String> repository = List.of("--repository", stored.resolve("repository").toString());
    run(repository, "backup", "verify");
    run(repository, "backup", "compact");
    run(repository, "backup", "synthesize");
    Path restored = folder.resolve("restored");
    run(repository, "restore", "--bump-revision=0", "--store-dir", restored.toString());
    assertServes(
        restored,
        State.read(stored.resolve("state")),
        Integer.parseInt(Files.readString(stored.resolve("leases")).strip()));
  }

  /** Its agent followed a migration, the rollback and a second migration, and missed the fence. */
  @Test
  void readsNewestStateAfterUnrecordedSecondMigration() throws Exception {
    assertThat(newestValue(unpack("history-second-migration.zip")).succeeded().out())
        .contains("second-move");
  }

  /** The first cluster was backed up again after a restored one had taken its place. */
  @Test
  void refusesHistoryOfUnrecordedUndoUntilOneLineageIsAccepted() throws Exception {
    Path stored = unpack("history-undo.zip");
    String reason = "nothing records which of them is in use";

    Cli.Outcome refused = newestValue(stored);
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.err()).contains(reason);
    assertThat(status(stored).out()).contains(reason);

    String repository = stored.resolve("repository").toString();
    run(List.of("--lineage", "bcf5b4c7ffa78a7d-1"), "backup", "accept", "--repository", repository);

    assertThat(newestValue(stored).succeeded().out()).contains("undone-end");
    assertThat(status(stored).out()).doesNotContain(reason);
  }

  /** Each of three restored clusters names the first lineage as its predecessor. */
  @Test
  void listsAllLineagesAfterUnrecordedRecoveries() throws Exception {
    Path stored = unpack("history-repeated-recoveries.zip");

    assertThat(newestValue(stored).succeeded().out()).contains("fourth-end");
    assertThat(status(stored).out().lines())
        .filteredOn(line -> line.strip().startsWith("earlier backup: "))
        .hasSize(3);
  }

  private static Cli.Outcome newestValue(Path stored) {
    return Cli.run("backup", "get", "k", "--repository", stored.resolve("repository").toString());
  }

  private static Cli.Outcome status(Path stored) throws IOException {
    Path settings =
        Files.writeString(
            stored.resolve("agent.yaml"),
            """
            clusters:
              default:
                source: {endpoints: [127.83.17.41:2379]}
                repository: %s
            """
                .formatted(stored.resolve("repository")));
    return Cli.run("status", "--config", settings.toString());
  }

  private static String run(List<String> keys, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(keys);
    Cli.Outcome outcome = Cli.run(all.toArray(String[]::new));
    assertThat(outcome.exitCode()).as(outcome.err() + outcome.out()).isZero();
    return outcome.out();
  }

  /** Killed all at once: their logs have entries that the engines had not applied. */
  @Test
  void aClustersThreeMembers() throws Exception {
    Path stored = unpack("cluster.zip");
    State expected = State.read(stored.resolve("state"));
    try (ChildProcess one = store(stored.resolve("m1"), "127.83.17.11", "--name", "m1");
        ChildProcess two = store(stored.resolve("m2"), "127.83.17.12", "--name", "m2");
        ChildProcess three = store(stored.resolve("m3"), "127.83.17.13", "--name", "m3")) {
      for (String host : List.of("127.83.17.11", "127.83.17.12", "127.83.17.13")) {
        try (EtcdConnection client = connect(host)) {
          assertThat(State.of(client)).isEqualTo(expected);
          assertThat(client.memberList()).hasSize(3);
        }
      }
      try (EtcdConnection client = connect("127.83.17.12")) {
        put(client, "new");
      }
      assertThat(List.of(one, two, three)).allMatch(ChildProcess::isAlive);
    }
  }

  @Test
  void aReplicaThatGoesOnFollowingItsSource() throws Exception {
    Path stored = unpack("replica.zip");
    State expected = State.read(stored.resolve("state"));
    Path promoted = folder.resolve("promoted");
    Cli.report(
        "restore",
        "--bump-revision=0",
        "--from-replica-dir",
        stored.resolve("replica").toString(),
        "--store-dir",
        promoted.toString());
    assertServes(promoted, expected);

    try (ChildProcess source = store(stored.resolve("source"), "127.83.17.21");
        EtcdConnection client = connect("127.83.17.21");
        ChildProcess replica =
            start(
                "replica",
                "--endpoints",
                "http://127.83.17.21:2379",
                "--data-dir",
                stored.resolve("replica").toString(),
                "--listen-client-urls",
                "http://127.83.17.22:2379");
        EtcdConnection copy = connect("127.83.17.22")) {
      put(client, "new");
      await().atMost(TIMEOUT).until(() -> copy.revision() == expected.revision() + 1);
      assertThat(State.of(copy)).isEqualTo(State.of(client));
      assertThat(List.of(source, replica)).allMatch(ChildProcess::isAlive);
    }
  }

  /** It followed its source when both sides and the run were killed. */
  @Test
  void aMigrationUnderWay() throws Exception {
    Path stored = unpack("migration.zip");
    State expected = State.read(stored.resolve("state"));
    try (ChildProcess source = store(stored.resolve("source"), "127.83.17.31");
        EtcdConnection old = connect("127.83.17.31");
        ChildProcess destination = store(stored.resolve("destination"), "127.83.17.32");
        EtcdConnection fresh = connect("127.83.17.32")) {
      assertThat(State.of(old)).isEqualTo(expected);
      put(old, "new");
      JsonNode done =
          Cli.report(
              "migrate",
              "run",
              "--cutover-when-steady",
              "--accept=two-lock-holders",
              "--lease-grace",
              "1ms",
              "--endpoints",
              "http://127.83.17.31:2379",
              "--to-endpoints",
              "http://127.83.17.32:2379",
              "--to-store-dir",
              stored.resolve("destination").toString(),
              "--dir",
              stored.resolve("journal").toString());
      assertThat(done.path("outcome").asText()).isEqualTo("DONE");
      assertThat(State.of(fresh)).isEqualTo(State.of(old));
      assertThat(List.of(source, destination)).allMatch(ChildProcess::isAlive);
    }
  }
}
