package io.lodestone.operator.access;

import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.backup.config.SettingsSections;
import io.lodestone.client.ClientOptions;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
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

  public ClientOptions toCluster(Path root) {
    return SettingsSections.source(section(root));
  }

  public RepositorySettings toRepository(Path root) {
    return SettingsSections.repository(section(root));
  }
}
