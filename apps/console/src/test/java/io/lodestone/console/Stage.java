package io.lodestone.console;

import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.io.Closer;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.console.audit.AuditEntry;
import io.lodestone.console.audit.AuditLog;
import io.lodestone.console.config.ConsoleConfig;
import io.lodestone.console.config.ConsoleConfigFile;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.server.EmbeddedStore;
import io.lodestone.settings.ListenAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;

/**
 * Starts the servers of a test in a folder, with an agent and a console by one settings file.
 * Closes all of them.
 */
final class Stage implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Path folder;
  private final Closer parts = Closer.create();
  private final BlockingQueue<URI> links = new LinkedBlockingQueue<>();
  private final Map<Path, MigrationOptions> migrations = new HashMap<>();

  Stage(Path folder) {
    this.folder = folder;
  }

  Path path(String name) {
    return folder.resolve(name);
  }

  void closeLater(Closeable part) {
    parts.register(part);
  }

  EtcdCluster etcd(String name, int members, String... flags)
      throws IOException, InterruptedException {
    EtcdCluster etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), path(name))
            .members(members)
            .token(name)
            .flags(flags)
            .start();
    closeLater(etcd::close);
    return etcd;
  }

  EmbeddedStore store(String name) throws IOException {
    EmbeddedStore store = EmbeddedStore.builder().dataDir(path(name)).start();
    closeLater(store::close);
    return store;
  }

  Client client(ClientOptions options) {
    return parts.register(new Client(EtcdConnection.open(options)));
  }

  Client client(String... endpoints) {
    return client(ClientOptions.of(endpoints));
  }

  /**
   * Writes the settings file. {@code FOLDER} stands for the stage's folder, and each {@code %s} for
   * the next value.
   */
  void settings(String yaml, Object... values) throws IOException {
    String text = yaml.replace("FOLDER", folder.toString());
    for (Object value : values) {
      text = text.replaceFirst("%s", Matcher.quoteReplacement(value.toString()));
    }
    Files.writeString(path("agent.yaml"), text);
  }

  void migration(String file, MigrationOptions options) {
    migrations.put(path(file), options);
  }

  AgentDaemon agent() {
    AgentDaemon agent = AgentDaemon.start(new AgentConfigFile(path("agent.yaml"), Map.of()));
    closeLater(agent::close);
    return agent;
  }

  /** Starts a console on a free port, unless the settings name one. */
  Console console() throws IOException {
    ConsoleConfig config =
        new ConsoleConfigFile(path("agent.yaml"), Map.of(), migrations::get)
            .read()
            .withAuditLog(path("audit.jsonl"));
    boolean named = !config.listen().equals(ConsoleConfig.DEFAULT_LISTEN);
    Console console =
        Console.start(
            named ? config : config.withListen(ListenAddress.parse("127.0.0.1:0")),
            POLL_INTERVAL,
            links::add);
    closeLater(console::close);
    return console;
  }

  /** The link that the console has printed next. */
  URI link() throws InterruptedException {
    return Objects.requireNonNull(
        links.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS), "no link was printed");
  }

  /** Has the console print a link, as its login page does. */
  URI newLink(Console console) throws IOException, InterruptedException {
    links.clear();
    await()
        .atMost(PATIENCE)
        .until(
            () ->
                new Script(console.url()).post("/login/link", Map.of()).statusCode() == 200
                    && !links.isEmpty());
    return link();
  }

  /**
   * Waits until the repository in this folder has a revision, and returns when that was the newest.
   */
  Instant awaitBackup(String repository, long revision) {
    return await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(
            () -> {
              try (Repository opened =
                  Repository.open(ObjectStores.open("file:" + path(repository)))) {
                return LogTail.read(opened.log(Iterables.getLast(opened.lineages()))).orElseThrow();
              }
            },
            tail -> tail.revision() >= revision)
        .at();
  }

  List<AuditEntry> audit() throws IOException {
    return AuditLog.open(path("audit.jsonl")).newest(100);
  }

  @Override
  public void close() throws IOException {
    parts.close();
  }
}
