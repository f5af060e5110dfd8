package io.lodestone.backup.status;

import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.space.Reclaim;
import io.lodestone.inspect.space.ReclaimRemedy;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.owner.ForeignBackupException;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.restore.settings.AgentSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a running cluster's backups among those of a machine's settings, and keeps their
 * repositories open. Confined to one thread.
 */
@NullMarked
public final class SavedBackups implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SavedBackups.class);

  private final List<ObjectStore> opened = new ArrayList<>();

  /**
   * Returns a reclaim that waits for each saved backup of the cluster. Fails if the settings cannot
   * be read, or a repository that may have such a backup.
   */
  public Reclaim protect(Reclaim reclaim, ClientOptions cluster, SettingsLocation location)
      throws IOException {
    Optional<Path> file = location.find();
    if (file.isEmpty()) {
      return reclaim;
    }
    try (EtcdConnection running = EtcdConnection.open(cluster)) {
      ClusterId id = running.clusterId();
      try {
        Map<String, String> variables =
            AgentVariables.beside(file.get(), location.environment()).applyToProcess();
        Reclaim guarded = reclaim;
        for (AgentSettings.Cluster saved : AgentSettings.read(file.get()).clusters()) {
          if (!hasOtherId(saved, variables, id)) {
            guarded = protect(guarded, running, saved, variables);
          }
        }
        return guarded;
      } catch (LodestoneException | IOException | UncheckedIOException e) {
        throw new LodestoneException(
                "nothing was changed, because a backup in "
                    + file.get()
                    + " may still need the history: "
                    + FailureText.of(e),
                "make the settings and their repositories readable, or name the cluster's repository",
                e)
            .remediedBy(ReclaimRemedy.NAME_BACKUP);
      }
    }
  }

  private static boolean hasOtherId(
      AgentSettings.Cluster saved, Map<String, String> variables, ClusterId id) {
    try (EtcdConnection connection = EtcdConnection.open(ClusterValues.source(saved, variables))) {
      return !connection.clusterId().equals(id);
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("a saved cluster does not answer, so its repository decides");
      return false;
    }
  }

  private Reclaim protect(
      Reclaim reclaim,
      EtcdConnection running,
      AgentSettings.Cluster saved,
      Map<String, String> variables)
      throws IOException {
    RepositorySettings settings = ClusterValues.repository(saved, variables);
    ObjectStore store = settings.open();
    opened.add(store);
    Repository repository = Repository.open(store, settings.cipher());
    Optional<ByteString> prefix = ClusterValues.prefix(saved);
    Optional<Lineage> own;
    try {
      own =
          new Ownership(
                  repository,
                  ConfiguredCluster.here(Optional.empty(), running.endpoints()),
                  running::range)
              .newest(Lineage.history(running.clusterId(), prefix));
    } catch (ForeignBackupException e) {
      return reclaim; // It is the backup of another cluster that has the same id.
    }
    if (own.isEmpty()) {
      return reclaim;
    }
    return prefix.isPresent()
        ? reclaim.backedUpIn(repository, prefix.get())
        : reclaim.backedUpIn(repository);
  }

  @Override
  public void close() {
    opened.forEach(ObjectStore::close);
  }
}
