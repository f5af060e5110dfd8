package io.lodestone.restore.settings;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.Endpoint;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.storage.RepositoryReference;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.SettingsErrors;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.settings.YamlFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The clusters in an agent's settings. Each section is read when it is asked for, and fails only
 * for mistakes of its own. So a broken schedule cannot block a restore. Immutable.
 *
 * @param file is named in messages
 * @param text its content, which may come from a backup's kept files
 */
public record AgentSettings(Path file, String text) {
  /** Fails with a hint if the file cannot be read. */
  public static AgentSettings read(Path file) {
    return new AgentSettings(file, new YamlFile(file).text());
  }

  /** Returns at least one cluster, or fails with a hint. */
  public List<Cluster> clusters() {
    return names().stream().map(name -> new Cluster(this, name)).toList();
  }

  /** Returns the names of {@link #clusters}. */
  public List<String> names() {
    return read(AgentSettings::requireNames);
  }

  /** Returns the names of a file's clusters. It is a mistake if there is none. */
  @CanIgnoreReturnValue
  public static List<String> requireNames(SettingsGroup root) {
    List<String> names = root.group("clusters").names();
    if (names.isEmpty()) {
      root.mistake("clusters", "no cluster is configured", "add at least one under 'clusters'");
    }
    return names;
  }

  /** Returns the sections of all clusters by their names, for a reader of the whole file. */
  public static Map<String, SettingsGroup> sections(SettingsGroup root) {
    return root.group("clusters").groups(root.group("defaults"));
  }

  /**
   * Returns one cluster. Never guesses between several.
   *
   * @param wanted its name; empty if the file has only one
   */
  public Cluster cluster(Optional<String> wanted) {
    List<String> names = names();
    if (wanted.map(one -> !names.contains(one)).orElse(names.size() > 1)) {
      throw new InvalidConfigException(
              file + wanted.map(one -> " has no cluster " + one).orElse(" has several clusters"),
              "choose one of " + String.join(", ", names))
          .remediedBy(RestoreRemedy.NAME_CLUSTER);
    }
    return new Cluster(this, wanted.orElse(names.get(0)));
  }

  private <T> T read(Function<SettingsGroup, T> reader) {
    SettingsErrors mistakes = new SettingsErrors(file);
    T value = reader.apply(SettingsGroup.of(new YamlFile(file), text, mistakes));
    mistakes.check();
    return value;
  }

  /** Whether a cluster's section allows a missing repository to be created. */
  public static boolean createsRepository(SettingsGroup cluster) {
    return cluster.value("create-repository", Booleans::required).orElse(true);
  }

  @Override
  public String toString() {
    return file.toString();
  }

  /** One cluster of the settings, with their defaults. Its methods read no secrets. */
  public record Cluster(AgentSettings settings, String name) {
    /** Returns the endpoints as they are written. Mistakes in the other settings do not matter. */
    public List<String> endpoints() {
      return read(group -> group.group("source").list("endpoints", Function.identity()));
    }

    /** Returns the name and endpoints by which a repository knows the cluster. */
    public ConfiguredCluster identity() {
      return ConfiguredCluster.here(Optional.of(name), endpointsOf("source"));
    }

    /** Returns the same for the destination of a migration, if the settings name one. */
    public Optional<ConfiguredCluster> identityAfterMove() {
      return Optional.of(endpointsOf("moves-to"))
          .filter(endpoints -> !endpoints.isEmpty())
          .map(endpoints -> ConfiguredCluster.here(Optional.of(name), endpoints));
    }

    private List<Endpoint> endpointsOf(String section) {
      return read(group -> group.group(section).list("endpoints", Endpoint::parse));
    }

    public ClusterAccess source() {
      return read(group -> ClusterAccess.read(group.group("source")));
    }

    public RepositoryReference repository() {
      return read(group -> RepositoryReference.read(group, "repository")).orElseThrow();
    }

    /** Returns the address of the keyset. Mistakes in the other settings do not matter. */
    public Optional<String> keyset() {
      return read(
          group ->
              group.isText("repository")
                  ? Optional.empty()
                  : group.group("repository").text("keyset"));
    }

    /** Whether a missing repository may be created. */
    public boolean createsRepository() {
      return read(AgentSettings::createsRepository);
    }

    /** Reads other settings of the cluster. Fails with the mistakes that the reader has found. */
    public <T> T read(Function<SettingsGroup, T> reader) {
      return settings.read(
          root -> reader.apply(root.group("clusters").group(name, root.group("defaults"))));
    }
  }
}
