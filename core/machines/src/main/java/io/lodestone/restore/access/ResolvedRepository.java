package io.lodestone.restore.access;

import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.RepositoryReference;
import io.lodestone.restore.settings.AgentSettings;
import java.util.Map;
import java.util.Optional;

/**
 * A repository with what the settings say about it. Reads a secret only when it is asked for.
 * Immutable; prints without secrets.
 *
 * @param saved the cluster that the settings back up there
 */
public record ResolvedRepository(
    RepositoryReference reference,
    Map<String, String> variables,
    Optional<AgentSettings.Cluster> saved) {

  /** Returns a repository about which no settings say anything. */
  public static ResolvedRepository at(String address) {
    return new ResolvedRepository(
        new RepositoryReference(address, Optional.empty(), Optional.empty()),
        Map.of(),
        Optional.empty());
  }

  public String address() {
    return reference.address();
  }

  /** Returns the same repository by another address, such as that of an earlier time. */
  public ResolvedRepository withAddress(String other) {
    return new ResolvedRepository(
        new RepositoryReference(other, reference.keyset(), reference.keys()), variables, saved);
  }

  /** Reads the bucket's keys; empty if they are left to the environment. */
  public Optional<ObjectStoreCredentials> credentials() {
    return reference.credentials(variables);
  }

  public Optional<ConfiguredCluster> cluster() {
    return saved.map(AgentSettings.Cluster::identity);
  }

  /** Opens the store without connecting to it yet. The caller closes it. */
  public ObjectStore openStore() {
    return ObjectStores.open(address(), credentials());
  }

  @Override
  public String toString() {
    return reference.toString();
  }
}
