package io.lodestone.backup.config;

import io.lodestone.client.ClientOptions;
import io.lodestone.settings.SettingsErrors;
import io.lodestone.settings.SettingsGroup;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads sections of an agent's settings that come from no file, but as maps with the same names and
 * values. Reads the secrets' files that they name. Each method fails with all mistakes of its
 * section.
 */
public final class SettingsSections {
  private static final ClusterSettingsReader READER =
      new ClusterSettingsReader(new SecretReader(Map.of()));

  private SettingsSections() {}

  /** Reads what stands below {@code clusters.NAME}. */
  public static ClusterSettings cluster(String name, Map<String, ?> section) {
    return read(section, group -> READER.read(name, group));
  }

  /** Reads what stands below a cluster's {@code source}. */
  public static ClientOptions source(Map<String, ?> section) {
    return read(section, READER::source);
  }

  /** Reads what stands below a cluster's {@code repository}. */
  public static RepositorySettings repository(Map<String, ?> section) {
    return read(Map.of("repository", section), READER::repository);
  }

  private static <T> T read(Map<String, ?> section, Function<SettingsGroup, Optional<T>> reader) {
    SettingsErrors mistakes = new SettingsErrors(Path.of(""));
    Optional<T> settings = reader.apply(SettingsGroup.of(section, mistakes));
    mistakes.checkWithoutPositions();
    return settings.orElseThrow();
  }
}
