package io.lodestone.operator.access;

import io.lodestone.backup.config.ClusterSection;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.repository.storage.RepositoryReference;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.tls.SecretSource;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings that reach a cluster or a repository, by their names in {@code agent.yaml}. Holds no
 * secret. Immutable.
 *
 * @param files the settings whose value is the file of a secret
 */
public record AccessSettings(Map<String, String> values, Map<String, SecretEntry> files) {
  /** The setting with the file of the authority that is trusted. */
  public static final String AUTHORITY = "cacert";

  /** The setting with the file of the login's password. */
  public static final String PASSWORD = "password-file";

  public AccessSettings {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
    files = Collections.unmodifiableMap(new TreeMap<>(files));
  }

  /** All settings, with the secrets' files below {@code root}. A cluster's are also flags. */
  public Map<String, String> section(Path root) {
    Map<String, String> section = new TreeMap<>(values);
    files.forEach((name, entry) -> section.put(name, entry.file(root).toString()));
    String address = section.get("address");
    if (address != null && section.containsKey(AUTHORITY)) {
      // A repository has its authority in its address.
      String option = AUTHORITY + "=" + section.remove(AUTHORITY);
      section.put("address", address + (address.contains("?") ? "&" : "?") + option);
    }
    return section;
  }

  /** Returns the access to a cluster, whose login names its Secret. */
  public ClusterAccess cluster(Path root) {
    ClusterAccess access = SettingsGroup.read(section(root), ClusterAccess::read);
    Optional<SecretSource> password =
        Optional.ofNullable(files.get(PASSWORD))
            .map(
                entry ->
                    new SecretSource.InFile(
                        entry.file(root), entry.key() + " in the Secret " + entry.secret()));
    return access.withLogin(new ClusterLogin(access.login().user(), "the EtcdCluster", password));
  }

  public RepositoryReference repository(Path root) {
    return SettingsGroup.read(
            section(root), group -> RepositoryReference.read(group, /* hasKeyset= */ true))
        .orElseThrow();
  }

  public ClientOptions toCluster(Path root) {
    return AccessResolver.ofService(Map.of()).connection(cluster(root), ClusterAccess.NONE);
  }

  public RepositorySettings toRepository(Path root) {
    return ClusterSection.open(repository(root));
  }
}
