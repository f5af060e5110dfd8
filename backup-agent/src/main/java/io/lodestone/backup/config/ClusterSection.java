package io.lodestone.backup.config;

import io.lodestone.client.ClusterAccess;
import io.lodestone.repository.storage.RepositoryReference;
import io.lodestone.settings.SettingsGroup;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The settings of a cluster that come from no file. Immutable; prints without secrets.
 *
 * @param others with the values that a file would have: texts, numbers, booleans and maps
 */
@NullMarked
public record ClusterSection(
    ClusterAccess source,
    RepositoryReference repository,
    Optional<RepositoryReference> copyTo,
    Map<ClusterSetting, Object> others) {
  private static final SecretReader SECRETS = new SecretReader(Map.of());

  /** Reads the secrets, and checks the settings. Fails with all mistakes of the others. */
  public ClusterSettings read(String name) {
    Map<String, Object> values = new TreeMap<>();
    others.forEach((setting, value) -> values.put(setting.key(), value));
    return SettingsGroup.read(
            values,
            group ->
                new ClusterSettingsReader(SECRETS)
                    .read(
                        name,
                        group,
                        Optional.of(SECRETS.access().connection(source, ClusterAccess.NONE)),
                        Optional.of(open(repository)),
                        copyTo.map(ClusterSection::open)))
        .orElseThrow();
  }

  /** Reads the keyset and the bucket's keys. */
  public static RepositorySettings open(RepositoryReference repository) {
    return new ClusterSettingsReader(SECRETS).repository(repository);
  }
}
