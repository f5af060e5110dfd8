package io.lodestone.restore.access;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.keys.Keysets;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.KeysetCheck;
import io.lodestone.restore.settings.AgentSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The keysets that a machine's settings name, for a command that writes backups and was given none.
 * Immutable.
 *
 * @param rule covers folders too if the settings name a keyset, or cannot be read
 * @param keyset the address of the one that suits the repository; empty if that would be a guess
 * @param variables the agent's, which may hold that keyset
 */
@NullMarked
public record MachineKeysets(
    EncryptionRule rule, Optional<String> keyset, Map<String, String> variables) {

  /** Prefers the keyset of the clusters that are backed up in this repository. */
  public static MachineKeysets find(SettingsLocation location, ResolvedRepository repository) {
    Optional<Path> file =
        repository
            .saved()
            .map(cluster -> cluster.settings().file())
            .or(location::find)
            .filter(path -> !Files.notExists(path));
    if (file.isEmpty()) {
      return new MachineKeysets(EncryptionRule.BUCKETS, Optional.empty(), Map.of());
    }
    try {
      List<AgentSettings.Cluster> all = AgentSettings.read(file.get()).clusters();
      List<AgentSettings.Cluster> owners =
          all.stream().filter(cluster -> isBackedUpIn(cluster, repository.address())).toList();
      List<String> suitable = keysetsOf(owners.isEmpty() ? all : owners);
      return new MachineKeysets(
          keysetsOf(all).isEmpty() ? EncryptionRule.BUCKETS : EncryptionRule.EVERYWHERE,
          suitable.size() == 1 ? Optional.of(suitable.get(0)) : Optional.empty(),
          AgentVariables.beside(file.get(), location.environment()).all());
    } catch (LodestoneException e) {
      // Unknown is not the same as none. An existing repository does not depend on the settings.
      return new MachineKeysets(EncryptionRule.EVERYWHERE, Optional.empty(), Map.of());
    }
  }

  private static boolean isBackedUpIn(AgentSettings.Cluster cluster, String address) {
    return place(cluster.repository().address()).equals(place(address));
  }

  private static String place(String address) {
    return ObjectStores.folder(address)
        .map(folder -> folder.toAbsolutePath().normalize().toString())
        .orElse(address.strip());
  }

  private static List<String> keysetsOf(List<AgentSettings.Cluster> clusters) {
    return clusters.stream().flatMap(cluster -> cluster.keyset().stream()).distinct().toList();
  }

  /**
   * Returns the keys for a repository that is new, or that was written with them. Empty for one
   * that is plain, and if no keyset is suitable. Fails if the repository has other keys.
   */
  public Optional<ContentCipher> keysFor(ObjectStore store) throws IOException {
    if (keyset.isEmpty()) {
      return Optional.empty();
    }
    boolean isEncrypted = EncryptionRule.isEncrypted(store);
    boolean isNew = EncryptionRule.isNew(store);
    if (!isEncrypted && !isNew) {
      return Optional.empty();
    }
    ContentCipher keys = Keysets.open(keyset.get(), variables::get);
    if (!isNew) {
      Repository existing = Repository.open(store, keys);
      List<Lineage> lineages = existing.lineages();
      KeysetCheck.require(new RepositorySource(existing, lineages.get(lineages.size() - 1)));
    }
    return Optional.of(keys);
  }

  @Override
  public String toString() {
    return keyset.orElse("no keyset");
  }
}
