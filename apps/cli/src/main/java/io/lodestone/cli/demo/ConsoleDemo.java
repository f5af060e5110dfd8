package io.lodestone.cli.demo;

import com.google.common.io.Closer;
import io.lodestone.api.LodestoneException;
import io.lodestone.cli.migrate.MigrateOptions;
import io.lodestone.console.Console;
import io.lodestone.console.config.ConsoleConfigFile;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.EmbeddedCluster;
import io.lodestone.server.EmbeddedStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sets the stage for {@code demo --console}: three clusters under writes, an agent that backs two
 * of them up, a replica, and a migration that waits for its cutover. Somebody also deletes some
 * keys. The stores and the console run in this process, and the rest as the commands that are
 * printed.
 */
final class ConsoleDemo {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
  private static final long WRITE_EVERY_MILLIS = 100;

  private ConsoleDemo() {}

  /** Runs in a temporary folder until {@code stopped} is counted down. */
  static void run(Class<?> program, PrintWriter out, Consumer<URI> links, CountDownLatch stopped)
      throws IOException, InterruptedException {
    try (DemoStage stage = new DemoStage(program, out);
        Closer parts = Closer.create()) {
      Path folder = stage.folder("console");
      stage.print("Three busy clusters, an agent, a replica and a migration");
      EmbeddedCluster shop = EmbeddedCluster.of(3).folder(folder.resolve("shop")).start();
      parts.register(shop::close);
      String staging = store(parts, folder.resolve("staging"));
      String members = String.join(",", shop.endpoints());
      String replica = "http://127.0.0.1:" + FreePorts.take();
      Path settings = folder.resolve("agent.yaml");
      Path migration = folder.resolve("migration.yaml");
      Files.writeString(
          migration,
          migrationSettings(folder, staging, store(parts, folder.resolve("destination"))));
      Files.writeString(
          settings,
          settings(folder, members, staging, replica, store(parts, folder.resolve("sandbox"))));
      DemoClients shoppers = parts.register(new DemoClients(shop.endpoints()));
      DemoClients testers = parts.register(new DemoClients(staging));
      shoppers.fill();
      testers.fill();
      for (List<String> command :
          List.of(
              List.of("backup", "agent", "--config", settings.toString()),
              List.of("migrate", "run", "--config", migration.toString()),
              List.of(
                  "replica",
                  "--endpoints",
                  members,
                  "--data-dir",
                  folder.resolve("replica").toString(),
                  "--listen-client-urls",
                  replica,
                  "--verify-interval",
                  "30s"))) {
        parts.register(stage.start(Map.of(), command)::close);
      }
      awaitBackup("file:" + folder.resolve("backups/shop"), stopped);
      stage.print("  $ lodestone console --config " + settings);
      parts.register(
          Console.start(
                  new ConsoleConfigFile(settings, Map.of(), MigrateOptions::read).read(),
                  POLL_INTERVAL,
                  links)
              ::close);
      stage.print(
          "In a moment, someone will delete /config/payments/ in 'shop'. Find it under"
              + " Changes and restore it. Press Ctrl+C to end the demo.");
      write(shoppers, testers, stopped);
    }
  }

  private static String settings(
      Path folder, String shop, String staging, String replica, String sandbox) {
    return String.format(
        Locale.ROOT,
        """
      spool-directory: '%1$s'
      defaults:
        keep: any point for 48 h, daily for 30 d
        schedules:
          base: 0 0/5 * * * ?
          compact: 0 2/5 * * * ?
          expire: 0 0 4 * * ?
          drill: 5/30 * * * * ?
          inspect: 10/30 * * * * ?
      clusters:
        shop: {source: {endpoints: [%2$s]}, repository: 'file:%1$s/backups/shop'}
        staging: {source: {endpoints: %3$s}, repository: 'file:%1$s/backups/staging'}
      console:
        listen: 127.0.0.1:0
        audit-log: '%1$s/audit.jsonl'
        clusters:
          shop: {replicas: [%4$s]}
          staging: {migration: '%1$s/migration.yaml'}
          sandbox: {source: {endpoints: %5$s}}
      """,
        folder,
        shop,
        staging,
        replica,
        sandbox);
  }

  private static String migrationSettings(Path folder, String source, String destination) {
    return String.format(
        Locale.ROOT,
        """
      dir: '%s/migration'
      endpoints: %s
      to-endpoints: %s
      to-running: true
      keep-rollback: true
      """,
        folder,
        source,
        destination);
  }

  private static String store(Closer parts, Path dataDir) throws IOException {
    EmbeddedStore store =
        EmbeddedStore.builder()
            .dataDir(dataDir)
            .flags("--initial-cluster-token=" + dataDir.getFileName())
            .start();
    parts.register(store::close);
    return store.endpoint();
  }

  private static void awaitBackup(String repository, CountDownLatch stopped)
      throws InterruptedException {
    Instant deadline = Instant.now().plus(Duration.ofMinutes(2));
    while (!hasBase(repository) && !stopped.await(WRITE_EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
      if (Instant.now().isAfter(deadline)) {
        throw new LodestoneException(
            "the agent did not take a base",
            "the demo ends here; run 'lodestone demo' to see the agent's message");
      }
    }
  }

  private static boolean hasBase(String address) {
    try (Repository repository = Repository.open(ObjectStores.open(address))) {
      List<Lineage> lineages = repository.lineages();
      return !lineages.isEmpty() && LogTail.read(repository.log(lineages.get(0))).isPresent();
    } catch (IOException | LodestoneException e) {
      return false; // the agent has not made the repository yet
    }
  }

  private static void write(DemoClients shoppers, DemoClients testers, CountDownLatch stopped)
      throws InterruptedException {
    long accident = Duration.ofSeconds(10).toMillis() / WRITE_EVERY_MILLIS;
    for (long tick = 0; !stopped.await(WRITE_EVERY_MILLIS, TimeUnit.MILLISECONDS); tick++) {
      shoppers.write(tick);
      if (tick % 4 == 0) {
        testers.write(tick / 4);
      }
      if (tick == accident) {
        shoppers.delete("/config/payments/");
      }
    }
  }
}
