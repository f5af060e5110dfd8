package io.lodestone.backup.config;

import io.lodestone.client.ClientOptions;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.StateFolder;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.ListenAddress;
import io.lodestone.settings.SettingsErrors;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.settings.YamlFile;
import io.lodestone.tls.ReloadingSecret;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads the settings file of a backup agent, and the files with secrets that it names. Makes no
 * connections. Immutable.
 */
public final class AgentConfigFile {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  private final Path path;
  private final Map<String, String> environment;

  /**
   * @param environment the environment variables, which may hold secrets
   */
  public AgentConfigFile(Path path, Map<String, String> environment) {
    this.path = path;
    this.environment = Map.copyOf(environment);
  }

  /**
   * The usable settings of a file that may have mistakes.
   *
   * @param refused names every mistake with its line and column; empty if there is none
   * @param awaitingKeys the clusters that are left out because their key service is down, each with
   *     the reason
   */
  public record Usable(
      AgentConfig config,
      Optional<InvalidConfigException> refused,
      Map<String, String> awaitingKeys) {
    public Usable(AgentConfig config, Optional<InvalidConfigException> refused) {
      this(config, refused, Map.of());
    }
  }

  /**
   * Reads the settings. If they have mistakes, fails with an {@link InvalidConfigException} that
   * names each one with its line and column.
   */
  public AgentConfig read() {
    Usable usable = readUsable();
    if (usable.refused().isPresent()) {
      throw usable.refused().get();
    }
    return usable.config();
  }

  /**
   * Reads the settings, but leaves out the clusters that have mistakes of their own. Fails as
   * {@link #read} does if another part of the file has a mistake, or if no cluster is left or waits
   * for its key service.
   */
  public Usable readUsable() {
    SettingsErrors mistakes = new SettingsErrors(path);
    SettingsGroup root = SettingsGroup.of(new YamlFile(path), mistakes);
    if (root.names().isEmpty()) {
      root.mistake("the file is empty", "write settings as \"name: value\"");
    }
    AgentSettings.requireNames(root);
    List<ClusterSettings> clusters = new ArrayList<>();
    Map<String, String> awaitingKeys = new TreeMap<>();
    int ofClusters = addClusters(root, mistakes, clusters, awaitingKeys);
    AgentConfig config = config(root, clusters);
    Optional<InvalidConfigException> refused = mistakes.refusal();
    if (refused.isPresent()
        && ((clusters.isEmpty() && awaitingKeys.isEmpty()) || mistakes.count() > ofClusters)) {
      throw refused.get();
    }
    return new Usable(config, refused, awaitingKeys);
  }

  /**
   * Reads the agent's part of a file for another program, which reads the section {@code console}.
   * There need not be any cluster. Mistakes are added to {@code mistakes}.
   */
  public AgentConfig read(SettingsGroup root, SettingsErrors mistakes) {
    List<ClusterSettings> clusters = new ArrayList<>();
    addClusters(root, mistakes, clusters, new TreeMap<>());
    return config(root, clusters);
  }

  /** Reads a section that has the settings of a cluster's {@code source}. */
  public Optional<ClientOptions> source(SettingsGroup section) {
    return new ClusterSettingsReader(new SecretReader(environment)).source(section);
  }

  /** Reads the secret that {@code name-file} or {@code name-env} refers to. */
  public Optional<ReloadingSecret> secret(SettingsGroup section, String name) {
    return new SecretReader(environment).find(section, name);
  }

  /**
   * Where the agent of this file remembers what it has seen stored; empty if it has no such place.
   */
  public Optional<SeenEntries> seenEntries() {
    return stateFolder().lasting(path).map(SeenEntries::in);
  }

  private StateFolder stateFolder() {
    return new StateFolder(Path.of("/"), environment);
  }

  private AgentConfig config(SettingsGroup root, List<ClusterSettings> clusters) {
    AgentConfig config =
        new AgentConfig(
            root.text("agent-id").orElseGet(AgentConfigFile::ownName),
            root.value("listen", ListenAddress::parse),
            stateFolder().choose(path, root.value("spool-directory", FilePaths::parse)),
            clusters);
    boolean unused = root.has("console"); // a known name, whose content is not the agent's
    root.checkNames();
    return config;
  }

  /**
   * Adds the clusters without mistakes to {@code plans}; returns the number of mistakes in the
   * others.
   */
  private int addClusters(
      SettingsGroup root,
      SettingsErrors mistakes,
      List<ClusterSettings> plans,
      Map<String, String> awaitingKeys) {
    int ofClusters = 0;
    Map<String, SettingsGroup> sections = AgentSettings.sections(root);
    EncryptionRule rule =
        sections.values().stream().anyMatch(ClusterSettingsReader::namesKeyset)
            ? EncryptionRule.EVERYWHERE
            : EncryptionRule.BUCKETS;
    for (Map.Entry<String, SettingsGroup> group : sections.entrySet()) {
      ClusterSettingsReader reader =
          new ClusterSettingsReader(
              new SecretReader(environment, reason -> awaitingKeys.put(group.getKey(), reason)),
              rule);
      int before = mistakes.count();
      checkName(group.getKey(), group.getValue());
      Optional<ClusterSettings> plan = reader.read(group.getKey(), group.getValue());
      if (mistakes.count() == before && !awaitingKeys.containsKey(group.getKey())) {
        plan.ifPresent(plans::add);
      }
      ofClusters += mistakes.count() - before;
    }
    return ofClusters;
  }

  /** Notes a mistake if {@code name} cannot be that of a cluster. */
  public static void checkName(String name, SettingsGroup cluster) {
    try {
      requireName(name);
    } catch (InvalidConfigException e) {
      cluster.mistake(e.getMessage(), e.hint());
    }
  }

  /** Fails with a hint if {@code name} cannot be that of a cluster. */
  public static void requireName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidConfigException(
          "'" + name + "' is not a valid cluster name",
          "use up to 63 letters, digits, dots, underscores and dashes");
    }
  }

  /** The host's name and the process id, since several agents may run on one host. */
  private static String ownName() {
    return ThisHost.name() + "-" + ProcessHandle.current().pid();
  }
}
