package io.lodestone.backup.config;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import io.lodestone.client.ClusterAccess;
import io.lodestone.json.JsonMappers;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.RepositoryReference;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.YamlFile;
import io.lodestone.settings.YamlText;
import io.lodestone.tls.SecretSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes the text of an agent's settings. A change of one setting keeps the rest of the text, with
 * its comments. Immutable.
 */
@NullMarked
public record SettingsWriter(AgentSettings settings) {
  public static final String HEADING =
      "# After a change: lodestone backup agent --check, then reload the agent.\n";

  /** The schedules of new settings, and of a cluster that names none. */
  static final ImmutableMap<ScheduledTask, String> USUAL_SCHEDULES =
      ImmutableMap.of(
          ScheduledTask.BASE, "daily at 02:30",
          ScheduledTask.COMPACT, "every 10m",
          ScheduledTask.EXPIRE, "daily at 04:00",
          ScheduledTask.DRILL, "daily at 05:00",
          ScheduledTask.VERIFY, "sundays at 06:00",
          ScheduledTask.INSPECT, "every hour");

  private static final Pattern FILE_SETTING = Pattern.compile(".*-file|keyset|cacert|cert|key");

  /**
   * The section of a new cluster.
   *
   * @param ownFiles the agent's files that are kept; empty if no files are kept at all
   * @param receivers the URLs for notifications, by their names in the settings
   */
  public record NewCluster(
      ClusterAccess source,
      RepositoryReference repository,
      Optional<List<Path>> ownFiles,
      RetentionPolicy keep,
      Optional<Path> etcdBinary,
      Map<String, SecretSource> receivers,
      Optional<Path> command) {}

  public static SettingsWriter of(Path file) {
    return new SettingsWriter(AgentSettings.read(file));
  }

  /** Returns new settings with one cluster, and the usual schedules. */
  public static String draft(String name, NewCluster cluster) {
    return HEADING + "clusters:\n" + entry(name, cluster) + "\n";
  }

  /** Adds such a cluster after the others. */
  public SettingsWriter withCluster(String name, NewCluster cluster) {
    return withText(YamlText.append(text(), "clusters", entry(name, cluster).stripIndent()));
  }

  private static String entry(String name, NewCluster cluster) {
    List<String> lines = new ArrayList<>(List.of("  " + quoted(name) + ":"));
    addSection(lines, "source", cluster.source().toSettings());
    addSection(lines, "repository", cluster.repository().toSettings());
    if (cluster.repository().keyset().isEmpty()) {
      lines.add("    " + EncryptionSetting.ACCEPTING);
    }
    lines.add("    create-repository: false    # a missing one is an alarm");
    if (cluster.ownFiles().filter(files -> !files.isEmpty()).isPresent()) {
      lines.add(
          "    keep-files:    # with the agent's own, so that a recovery brings it back; never list the keyset");
      lines.add("      - auto");
      cluster.ownFiles().get().forEach(own -> lines.add("      - " + quoted(own.toString())));
    } else if (cluster.ownFiles().isPresent()) {
      lines.add("    keep-files: auto");
    }
    lines.add("    keep: " + cluster.keep().text());
    cluster
        .etcdBinary()
        .ifPresent(etcd -> lines.add("    etcd-binary: " + quoted(etcd.toString())));
    lines.add("    schedules:    # in UTC");
    USUAL_SCHEDULES.forEach((task, when) -> lines.add("      " + task.label() + ": " + when));
    Map<String, Object> notify = new LinkedHashMap<>();
    cluster.receivers().forEach((receiver, url) -> notify.putAll(url.toSettings(receiver)));
    cluster.command().ifPresent(program -> notify.put("command", program));
    if (!notify.isEmpty()) {
      addSection(lines, ClusterSetting.NOTIFY.key(), notify);
    }
    return String.join("\n", lines);
  }

  private static void addSection(List<String> lines, String name, Map<String, Object> settings) {
    lines.add("    " + name + ":");
    settings.forEach((setting, value) -> lines.add("      " + setting + ": " + yaml(value)));
  }

  public String text() {
    return settings.text();
  }

  /** Writes the parts of a cluster's source that {@code change} alters. */
  public SettingsWriter withSource(String cluster, UnaryOperator<ClusterAccess> change) {
    ClusterAccess old = settings.cluster(Optional.of(cluster)).source();
    Map<String, Object> before = old.toSettings();
    Map<String, Object> after = change.apply(old).toSettings();
    SettingsWriter changed = this;
    for (String name : Sets.union(before.keySet(), after.keySet())) {
      if (!Objects.equals(before.get(name), after.get(name))) {
        changed = changed.set(yaml(after.get(name)), "clusters", cluster, "source", name);
      }
    }
    return changed;
  }

  /** Names the destination of a migration; none without endpoints. */
  public SettingsWriter withMovesTo(String cluster, List<String> endpoints) {
    String value = endpoints.isEmpty() ? "null" : "{endpoints: " + yaml(endpoints) + "}";
    return set(value, "clusters", cluster, ClusterSetting.MOVES_TO.key());
  }

  public SettingsWriter withEtcdBinary(String cluster, Optional<Path> etcd) {
    return set(yaml(etcd.orElse(null)), "clusters", cluster, ClusterSetting.ETCD_BINARY.key());
  }

  public SettingsWriter withKeptFiles(String cluster, List<String> entries) {
    return set(yaml(entries), "clusters", cluster, ClusterSetting.KEEP_FILES.key());
  }

  /** Returns the address of the metrics. */
  public Optional<String> listen() {
    return root().get("listen") instanceof String address ? Optional.of(address) : Optional.empty();
  }

  /** Changes that address, if there is one. */
  public SettingsWriter withListen(UnaryOperator<String> change) {
    return listen()
        .map(change)
        .filter(changed -> !listen().equals(Optional.of(changed)))
        .map(changed -> set(yaml(changed), "listen"))
        .orElse(this);
  }

  /** Replaces a path wherever the text has it. */
  public SettingsWriter withPath(Path old, Path replacement) {
    return withText(
        text()
            .replaceAll(
                Pattern.quote(old.toString()) + "(?![\\w./-])",
                Matcher.quoteReplacement(replacement.toString())));
  }

  /**
   * Returns the settings of another agent for these clusters: with the defaults filled in, and
   * without comments, the agent's id and the sections that are {@link #notCarriedOver}.
   */
  public SettingsWriter only(List<String> names) {
    Map<String, Object> root = root();
    Map<String, Object> clusters = new LinkedHashMap<>();
    for (String name : names) {
      Map<String, Object> cluster = section(name);
      cluster.remove(ClusterSetting.MOVES_TO.key());
      clusters.put(name, cluster);
    }
    root.keySet().retainAll(Set.of("listen", "spool-directory"));
    root.put("clusters", clusters);
    return withText(YamlText.of(root));
  }

  /** Returns the names of the sections that {@link #only} leaves out. */
  public List<String> notCarriedOver(List<String> names) {
    String movesTo = ClusterSetting.MOVES_TO.key();
    return Stream.concat(
            Stream.of(movesTo)
                .filter(key -> names.stream().anyMatch(name -> section(name).containsKey(key))),
            Stream.of("console").filter(root()::containsKey))
        .toList();
  }

  /** Returns the absolute paths of a cluster's secrets, certificates and keyset. */
  public List<String> namedFiles(String cluster) {
    return namedFiles(section(cluster)).toList();
  }

  private static Stream<String> namedFiles(Object group) {
    return YamlText.group(group).entrySet().stream()
        .flatMap(
            setting ->
                Stream.concat(
                    namedFile(setting.getKey(), setting.getValue()).stream(),
                    namedFiles(setting.getValue())));
  }

  private static Optional<String> namedFile(String setting, Object value) {
    return Optional.of(value.toString().replaceFirst("^file:/+", "/"))
        .filter(path -> FILE_SETTING.matcher(setting).matches() && path.startsWith("/"))
        .map(path -> Path.of(path).toString());
  }

  /** Gives each of the {@link #namedFiles} another path. Drops the comments. */
  public SettingsWriter withFilesAt(UnaryOperator<String> place) {
    return withText(YamlText.of(withFilesAt(root(), place)));
  }

  private static Map<String, Object> withFilesAt(Object group, UnaryOperator<String> place) {
    Map<String, Object> placed = YamlText.group(group);
    placed.replaceAll(
        (name, value) ->
            value instanceof Map
                ? withFilesAt(value, place)
                : namedFile(name, value).<Object>map(place).orElse(value));
    return placed;
  }

  private Map<String, Object> root() {
    return YamlText.group(new YamlFile(settings.file()).valuesOf(text()));
  }

  private Map<String, Object> section(String cluster) {
    Map<String, Object> root = root();
    return merge(root.get("defaults"), YamlText.group(root.get("clusters")).get(cluster));
  }

  private static Map<String, Object> merge(@Nullable Object defaults, @Nullable Object own) {
    Map<String, Object> merged = YamlText.group(defaults);
    YamlText.group(own)
        .forEach(
            (name, value) ->
                merged.put(name, value instanceof Map ? merge(merged.get(name), value) : value));
    return merged;
  }

  private SettingsWriter set(String yaml, String... path) {
    return withText(YamlText.set(text(), List.of(path), yaml));
  }

  private SettingsWriter withText(String text) {
    return new SettingsWriter(new AgentSettings(settings.file(), text));
  }

  private static String yaml(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(SettingsWriter::yaml).collect(Collectors.joining(", ", "[", "]"));
    }
    return value == null || value instanceof Boolean
        ? String.valueOf(value)
        : quoted((value instanceof Path path ? path.toAbsolutePath() : value).toString());
  }

  /** A string of JSON is one of YAML. */
  private static String quoted(String value) {
    return value.matches("[a-z/][A-Za-z0-9_./-]*[-/.][A-Za-z0-9_./-]*")
        ? value
        : JsonMappers.plain().getNodeFactory().textNode(value).toString();
  }
}
