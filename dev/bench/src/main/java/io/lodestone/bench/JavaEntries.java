package io.lodestone.bench;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.lodestone.backup.Backup;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.migrate.Migration;
import io.lodestone.replica.Replica;
import io.lodestone.replica.Standby;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.keys.Keysets;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.server.EmbeddedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The Java entries in {@link BreadthBench}. Each runs in a new JVM with Java's default options, as
 * in a user's program.
 */
@NullMarked
public final class JavaEntries {
  private static final List<String> ENTRIES =
      List.of(
          "Backup", "Restore", "Restore.keys", "Replica", "Standby", "EmbeddedStore", "Migration");

  private final String endpoints;
  private final String repository;
  private final String keyset;
  private final long revision;
  private final Path folder;

  /** A new repository for {@code Backup}, and an empty cluster for {@code Migration}. */
  private final String target;

  private JavaEntries(String[] arguments) {
    endpoints = arguments[1];
    repository = arguments[2];
    keyset = arguments[3];
    revision = Long.parseLong(arguments[4]);
    folder = Path.of(arguments[5]);
    target = arguments[6];
  }

  static void timeAll(BreadthScene scene) throws Exception {
    for (String entry : ENTRIES) {
      if (entry.equals("Migration")) {
        try (EtcdCluster empty = scene.otherCluster().start()) {
          scene.meter.once(
              "Java: Migration, until steady", command(scene, entry, empty.endpoints().get(0)));
        }
      } else {
        scene.meter.repeat(
            "Java: " + entry,
            round -> command(scene, entry, scene.setup.distant(scene.name("java"))));
      }
      scene.deleteScratch();
    }
  }

  private static List<String> command(BreadthScene scene, String entry, String target)
      throws IOException {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-cp",
        System.getProperty("java.class.path"),
        JavaEntries.class.getName(),
        entry,
        scene.endpoints,
        scene.setup.distant(BreadthScene.REPOSITORY),
        scene.keyset.toString(),
        Long.toString(scene.end),
        scene.scratch("java").toString(),
        target);
  }

  public static void main(String[] arguments) throws Exception {
    new JavaEntries(arguments).run(arguments[0]);
  }

  private void run(String entry) throws Exception {
    String url = BreadthScene.localUrl();
    switch (entry) {
      case "Backup" -> Backup.of(endpoints, target).keyset(keyset).snapshot().run();
      case "Restore" ->
          restore()
              .into(RestoreTarget.dataDirectory(folder, "m1", InitialCluster.parse("m1=" + url)))
              .run();
      case "Restore.keys" ->
          restore().at(revision).keys(renamedKeys()).into(ClientOptions.of(firstEndpoint())).run();
      case "Replica" ->
          untilServing(
              Replica.builder(endpoints).dataDir(folder).listenClientUrls(url).build().start(),
              url);
      case "Standby" ->
          untilServing(
              Standby.builder(() -> Repository.open(ObjectStores.open(repository), cipher()))
                  .dataDir(folder)
                  .listenClientUrls(url)
                  .build()
                  .start(),
              url);
      case "EmbeddedStore" -> EmbeddedStore.builder().start().close();
      case "Migration" -> migrateUntilSteady();
      default -> throw new IllegalArgumentException(entry + " is none of " + ENTRIES);
    }
  }

  private ContentCipher cipher() throws IOException {
    return Keysets.open(keyset, System::getenv);
  }

  private Restore restore() throws IOException {
    return Restore.from(RestoreSource.repository(repository).withKeyset(cipher()));
  }

  private String firstEndpoint() {
    return Splitter.on(',').splitToList(endpoints).get(0);
  }

  private KeySelection renamedKeys() {
    ByteString prefix = ByteString.copyFromUtf8(BreadthScene.DELETED_PREFIX);
    ByteString renamed = ByteString.copyFromUtf8("/" + folder.getFileName() + "/");
    return new KeySelection(
        List.of(), List.of(prefix), List.of(new KeySelection.Rename(prefix, renamed)));
  }

  private void untilServing(RunningJob job, String url) throws Exception {
    try (job) {
      while (job.isRunning() && !BreadthScene.serves(url, revision)) {
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
  }

  /** Does not cut over, so that the source stays in use. */
  private void migrateUntilSteady() throws Exception {
    Migration migration =
        Migration.builder(endpoints, target).directory(folder).toRunning().build();
    try (EtcdConnection source = BreadthScene.connect(endpoints)) {
      long newest = source.revision();
      try (RunningJob job = migration.start()) {
        while (job.isRunning() && !BreadthScene.serves(target, newest)) {
          TimeUnit.MILLISECONDS.sleep(100);
        }
      }
    }
  }
}
