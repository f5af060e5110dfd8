package io.lodestone.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.DnsCacheSettings;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.cli.ctl.CtlBackups;
import io.lodestone.cli.ctl.CtlCommand;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.process.Shutdown;
import io.lodestone.cli.store.ServedStore;
import io.lodestone.client.ProcessEventLoop;
import io.lodestone.concurrent.Threads;
import io.lodestone.ctl.Ctl;
import io.lodestone.ctl.ProcessHost;
import io.lodestone.ctl.StreamHost;
import io.lodestone.ctl.command.CtlHost;
import io.lodestone.json.JsonMappers;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.EmbeddedCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.ExternalTerminal;
import picocli.CommandLine;

/**
 * Runs a few commands in one process, so that the JVM can save the classes that they load in an
 * archive (AppCDS). Every later start of the program reads this archive and is quicker. The
 * launcher runs this class once for each JDK. The commands are a restore, a store, an encrypted
 * backup, a shell of ctl and a replica of that store, requests to S3, and a cluster with one member
 * that was down for long.
 *
 * <p>Argument: an empty directory for all files that this class needs and makes.
 */
public final class ClassArchiveTraining {
  private static final PrintWriter ERR = new PrintWriter(System.err, true, StandardCharsets.UTF_8);

  /** A resource: a snapshot of an etcd with a few keys, made by {@code etcdctl snapshot save}. */
  private static final String SNAPSHOT = "small-snapshot-3.5.30.db";

  private static final long POLL_AGAIN_MILLIS = 50;
  private static final int MOST_LOOKS = 600;

  private static final int VOTERS = 3;
  private static final String[] FLAGS = {
    "--heartbeat-interval=20",
    "--election-timeout=200",
    "--snapshot-count=10",
    "--experimental-snapshot-catchup-entries=1"
  };

  /** Enough writes for the leader to drop the beginning of its Raft log. */
  private static final int MANY_PUTS = 100;

  private static final int VALUE_BYTES = 1 << 10;

  /** Enough data for a base to have parts and a key index. */
  private static final int LARGE_PUTS = 9;

  private static final int LARGE_VALUE_BYTES = 1 << 20;
  private static final String KEY = "/registry/configmaps/default/some";

  private ClassArchiveTraining() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    DnsCacheSettings.keepShortly();
    new Shutdown().listen();
    Path folder = Path.of(arguments[0]);
    Path snapshot = folder.resolve(SNAPSHOT);
    try (InputStream resource = ClassArchiveTraining.class.getResourceAsStream(SNAPSHOT)) {
      Files.copy(resource, snapshot);
    }
    Path store = folder.resolve("store");
    run("restore", "--from-snapshot-file", snapshot.toString(), "--store-dir", store.toString());
    run(
        "restore",
        "--from-snapshot-file",
        snapshot.toString(),
        "--initial-cluster",
        "m1=http://127.0.0.1:2380",
        "--data-dir",
        folder.resolve("etcd").toString());
    store(store, folder);
    TrainingBucket.sendRequests();
    mapJson();
    help();
    cluster(folder.resolve("cluster"));
    ProcessEventLoop.stop();
  }

  private record Document(long number, List<String> names, Optional<Instant> at) {}

  /** Keysets, recoveries and migrations need Jackson's mappers, which the commands here do not. */
  private static void mapJson() throws IOException {
    JsonMapper mapper = JsonMappers.withOptionalsAndTimes().build();
    Document document = new Document(1, List.of("a"), Optional.of(Instant.EPOCH));
    JsonNode tree = mapper.readTree(mapper.writeValueAsBytes(document));
    if (!mapper.treeToValue(tree, Document.class).equals(document)) {
      throw new IllegalStateException(tree + " is not " + document);
    }
  }

  /** Prints the help of every command. */
  private static void help() {
    run("--version");
    help(Commands.all(new Lodestone(new Shutdown())), List.of());
  }

  private static void help(CommandLine command, List<String> names) {
    run(Stream.concat(names.stream(), Stream.of("--help")).toArray(String[]::new));
    run(Stream.concat(names.stream(), Stream.of("--help-all")).toArray(String[]::new));
    command
        .getSubcommands()
        .forEach(
            (name, below) -> help(below, Stream.concat(names.stream(), Stream.of(name)).toList()));
  }

  /** A command that serves until it is stopped. */
  private static final class Server {
    private final Shutdown shutdown = new Shutdown();
    private final Thread thread;

    Server(String... command) {
      thread = Threads.named(command[0], () -> Lodestone.run(shutdown, ERR, ERR, command));
      thread.start();
    }

    void stop() throws InterruptedException {
      shutdown.ask();
      thread.join();
    }
  }

  private static void store(Path dataDir, Path folder) throws IOException, InterruptedException {
    String endpoint = "127.0.0.1:" + FreePorts.take();
    String secure = "https://127.0.0.1:" + FreePorts.take();
    Server store =
        new Server(
            "store",
            "--data-dir",
            dataDir.toString(),
            "--auto-tls",
            "--listen-client-urls",
            "http://" + endpoint + "," + secure,
            "--advertise-client-urls",
            "http://" + endpoint,
            "--listen-peer-urls",
            "http://127.0.0.1:" + FreePorts.take());
    put(endpoint, KEY, 1, VALUE_BYTES);
    put(endpoint, "large", LARGE_PUTS, LARGE_VALUE_BYTES);
    run("backup", "keygen", "--file", folder.resolve("keyset.json").toString());
    Path settings = writeSettings(folder, endpoint);
    String[] backup = {"--config", settings.toString()};
    runOn(backup, "backup", "snapshot");
    put(endpoint, KEY, 1, LARGE_VALUE_BYTES);
    runOn(backup, "backup", "run", "--until-caught-up");
    runOn(backup, "backup", "get", KEY);
    runOn(backup, "backup", "describe");
    runOn(backup, "restore", "--data-dir", folder.resolve("restored").toString());
    ProcessEventLoop.useForAllChannels();
    ctl(endpoint, folder);
    ctlWithTls(secure, dataDir.resolve("fixtures").resolve("client"));
    replica(endpoint, folder.resolve("replica"));
    store.stop();
  }

  private static void ctl(String endpoint, Path folder) throws IOException {
    runCtl("--endpoints", endpoint, "get", KEY, "--keys-only");
    ProcessHost process = new ProcessHost(Hints::of);
    // There is no terminal here, but looking for one loads the classes for it.
    Optional<Terminal> none = process.openTerminal();
    if (none.isPresent()) {
      none.get().close();
    }
    String typed =
        "put /a/b c\nget /a/\t -w json\nls\nendpoint health\nendpoint status\nmember list\nhelp\nwatch a\ndel /a/b\nexit\n";
    Terminal terminal =
        new ExternalTerminal(
            "training",
            "xterm",
            new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
            OutputStream.nullOutputStream(),
            StandardCharsets.UTF_8);
    CtlHost host =
        new StreamHost(
            InputStream.nullInputStream(),
            process.out(),
            process.err(),
            Map.of("ETCDCTL_ENDPOINTS", endpoint, "HOME", folder.toString()),
            folder,
            Optional.of(terminal));
    if (Ctl.run(List.of(), host, new CtlBackups()) != 0) {
      throw new IllegalStateException("the shell of ctl has failed");
    }
  }

  private static void ctlWithTls(String endpoint, Path certificates) {
    Path certificate = certificates.resolve("cert.pem");
    runCtl(
        "--endpoints=" + endpoint,
        "--cacert=" + certificate,
        "--cert=" + certificate,
        "--key=" + certificates.resolve("key.pem"),
        "get",
        "some");
  }

  private static void runCtl(String... arguments) {
    if (CtlCommand.run(List.of(arguments)) != 0) {
      throw new IllegalStateException("ctl has failed");
    }
  }

  private static void replica(String source, Path dataDir) throws InterruptedException {
    String endpoint = "127.0.0.1:" + FreePorts.take();
    Server replica =
        new Server(
            "replica",
            "--endpoints",
            source,
            "--data-dir",
            dataDir.toString(),
            "--listen-client-urls",
            "http://" + endpoint);
    awaitServed(endpoint, source);
    replica.stop();
  }

  private static void awaitServed(String replica, String source) throws InterruptedException {
    String[] look = {"replica", "status", "--replica", replica, "--endpoints", source};
    for (int looks = 1; Lodestone.run(new Shutdown(), ERR, ERR, look) != 0; looks++) {
      if (looks == MOST_LOOKS) {
        throw new IllegalStateException("the replica at " + replica + " does not serve");
      }
      Thread.sleep(POLL_AGAIN_MILLIS);
    }
  }

  /**
   * Runs a cluster in which one member comes back so late that it gets the leader's complete state.
   */
  private static void cluster(Path folder) throws IOException {
    try (EmbeddedCluster cluster = EmbeddedCluster.of(VOTERS).folder(folder).flags(FLAGS).start()) {
      String late = cluster.names().get(0);
      String other = cluster.names().get(1);
      cluster.stop(late);
      put(cluster.member(other).target(), KEY, MANY_PUTS, VALUE_BYTES);
      cluster.start(late);
      put(cluster.member(late).target(), KEY, 1, VALUE_BYTES);
    }
  }

  private static void put(String endpoint, String key, int times, int valueBytes) {
    byte[] noise = new byte[valueBytes];
    new Random(0).nextBytes(noise);
    ManagedChannel channel = ServedStore.channel(endpoint);
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(noise))
            .build();
    int done = 0;
    int refused = 0;
    while (done < times) {
      try {
        var unused = KVGrpc.newBlockingStub(channel).withWaitForReady().put(request);
        done++;
      } catch (StatusRuntimeException e) {
        // A member that takes over the leader's state disconnects its clients.
        refused++;
        if (e.getStatus().getCode() != Status.Code.UNAVAILABLE || refused == MOST_LOOKS) {
          throw e;
        }
      }
    }
    channel.shutdownNow();
  }

  /** Most commands are run with the settings that {@code init} has written. */
  private static Path writeSettings(Path folder, String endpoint) throws IOException {
    String yaml =
        """
        clusters:
          "default":
            source:
              endpoints: ["http://%1$s"]
              command-timeout: "30 s"
            repository:
              address: '%2$s/backups'
              keyset: '%2$s/keyset.json'
        """
            .formatted(endpoint, folder.toString().replace("'", "''"));
    return Files.writeString(folder.resolve("agent.yaml"), yaml);
  }

  private static void runOn(String[] backup, String... command) {
    run(ObjectArrays.concat(command, backup, String.class));
  }

  private static void run(String... command) {
    int code = Lodestone.run(new Shutdown(), ERR, ERR, command);
    if (code != 0) {
      throw new IllegalStateException(command[0] + " ended with " + code);
    }
  }
}
