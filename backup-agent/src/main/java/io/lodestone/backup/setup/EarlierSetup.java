package io.lodestone.backup.setup;

import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Reads the result of a {@link BackupSetup} back from the settings that it has written. */
@NullMarked
final class EarlierSetup {
  private EarlierSetup() {}

  /** Reaches the cluster and the repository as the settings say. */
  static BackupSetup.Result read(Path file, String name, Map<String, String> environment)
      throws IOException {
    AgentSettings.Cluster named = AgentSettings.read(file).cluster(Optional.of(name));
    ClusterSettings settings =
        new AgentConfigFile(file, environment)
            .read().clusters().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
    try (EtcdConnection connection = EtcdConnection.open(settings.source());
        ObjectStore store = settings.repository().open()) {
      Repository repository = Repository.open(store, settings.repository().cipher());
      Lineage lineage =
          repository
              .newest(Lineage.history(connection.clusterId(), settings.prefix()))
              .orElseThrow(
                  () ->
                      new InvalidConfigException(
                          file
                              + " already contains settings, but their repository has no backup of this cluster",
                          "move that file away, and run this again"));
      long proved =
          new DrillProofs(repository.log(lineage)).last().map(DrillProof::revision).orElse(0L);
      return new BackupSetup.Result(settings, named.keyset(), lineage, proved, List.of());
    }
  }
}
