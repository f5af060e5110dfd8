package io.lodestone.cli.setup;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.NamedCluster;
import io.lodestone.backup.config.SettingsLocation;
import io.lodestone.backup.setup.AgentVariables;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.repository.ConfiguredCluster;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.FilePaths;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Completes a command line from an agent's settings, so that cluster, repository and key are named
 * once. The settings are read only if the line names them, or lacks a repository that it needs. So
 * a line that is complete means the same whatever files there are. Confined to one thread.
 */
public final class SettingsDefaults {
  private static final String CLUSTER_VARIABLE = "LODESTONE_CLUSTER";

  private static final String REPOSITORY_VARIABLE = "LODESTONE_REPOSITORY";
  private static final String CLUSTER = "--cluster";
  private static final String CONFIG = "--config";
  private static final String REPOSITORY = "--repository";
  private static final String OF_STANDBY = "--from-repository";
  private static final String SURVIVOR = "--from-survivor";
  private static final String ENDPOINTS = "--endpoints";
  private static final String CLUSTER_HELP =
      "use the endpoints, certificates, repository and key of this cluster in the"
          + " settings file; other options take precedence. Not needed if the file has only"
          + " one cluster and you pass no repository";
  private static final List<String> OF_SOURCE =
      List.of("cacert", "cert", "key", "tls-server-name", "command-timeout");

  private final SettingsLocation location;

  private Optional<NamedCluster> cluster = Optional.empty();

  public SettingsDefaults(SettingsLocation location) {
    this.location = location;
  }

  /** Gives a command the options that name the settings, if it can use them. */
  public static void addOptions(CommandSpec command) {
    boolean usable = has(command, REPOSITORY) || has(command, ENDPOINTS);
    if (usable && !has(command, CONFIG) && !has(command, CLUSTER)) {
      command.addOption(option(CLUSTER, "NAME", CLUSTER_HELP));
      command.addOption(
          option(
              CONFIG,
              "FILE",
              "the settings file; default: LODESTONE_CONFIG, else agent.yaml in"
                  + " ~/.config/lodestone or /etc/lodestone"));
    }
  }

  private static OptionSpec option(String name, String label, String description) {
    return OptionSpec.builder(name)
        .paramLabel(label)
        .type(label.equals("FILE") ? Path.class : String.class)
        .description(description)
        .build();
  }

  private static boolean has(CommandSpec command, String option) {
    return command.optionsMap().containsKey(option);
  }

  /** The credentials that the settings have for this address; empty for any other. */
  public Optional<ObjectStoreCredentials> credentialsFor(String address) {
    return backedUpIn(address).flatMap(NamedCluster::credentials);
  }

  /** The cluster that the settings back up to this address; empty for any other. */
  public Optional<ConfiguredCluster> clusterFor(String address) {
    return backedUpIn(address).map(NamedCluster::identity);
  }

  /** The cluster whose settings have completed the line. */
  public Optional<NamedCluster> cluster() {
    return cluster;
  }

  private Optional<NamedCluster> backedUpIn(String address) {
    return cluster.filter(named -> named.repositoryAddress().strip().equals(address.strip()));
  }

  /**
   * Returns the arguments with the options that the settings add.
   *
   * @param err is told which settings are used, unless the line names them
   */
  public String[] complete(CommandLine program, PrintWriter err, String... arguments) {
    CommandSpec command = program.getCommandSpec();
    int names = 0;
    while (names < arguments.length && command.subcommands().containsKey(arguments[names])) {
      command =
          Objects.requireNonNull(command.subcommands().get(arguments[names++])).getCommandSpec();
    }
    List<String> line = new ArrayList<>(List.of(arguments));
    OptionSpec naming = command.findOption(CLUSTER);
    if (naming != null && List.of(naming.description()).contains(CLUSTER_HELP)) {
      line.addAll(names, defaults(command, given(command, line.subList(names, line.size())), err));
    }
    return line.toArray(String[]::new);
  }

  /** The options of a line with their values, by their longest names. */
  private static Map<String, String> given(CommandSpec command, List<String> arguments) {
    Map<String, String> given = new HashMap<>();
    Iterator<String> words = arguments.stream().takeWhile(word -> !word.equals("--")).iterator();
    while (words.hasNext()) {
      List<String> parts = Splitter.on('=').limit(2).splitToList(words.next());
      OptionSpec option = command.optionsMap().get(parts.get(0));
      if (option != null) {
        boolean separate = parts.size() == 1 && option.arity().min() > 0 && words.hasNext();
        given.put(option.longestName(), separate ? words.next() : Iterables.getLast(parts));
      }
    }
    return given;
  }

  private List<String> defaults(CommandSpec command, Map<String, String> given, PrintWriter err) {
    if (Stream.of("--help", "--help-all", "--version", "--serve", StatefulSetOption.NAME)
        .anyMatch(given::containsKey)) {
      return List.of();
    }
    try {
      return fromSettings(command, given, err);
    } catch (LodestoneException e) {
      // These need no backup, so unusable settings must not stop them.
      if (Stream.of("--undo", "--rejoin", "--if-needed", SURVIVOR).noneMatch(given::containsKey)
          && !isPlainInspection(command, given)) {
        throw e;
      }
      err.println(
          "warning: continuing without the settings: "
              + KeyText.visible(String.valueOf(e.getMessage())));
      return List.of();
    }
  }

  private List<String> fromSettings(
      CommandSpec command, Map<String, String> given, PrintWriter err) {
    Optional<String> name =
        Optional.ofNullable(given.get(CLUSTER)).or(() -> location.variable(CLUSTER_VARIABLE));
    boolean explicit = given.containsKey(CLUSTER) || given.containsKey(CONFIG);
    boolean needsRepository = needsRepository(command, given);
    // The variable stands in for a cluster that is not named, and never adds to one that is.
    boolean byVariable =
        name.isPresent() && !given.containsKey(ENDPOINTS) && !given.containsKey(REPOSITORY);
    Optional<String> address = location.variable(REPOSITORY_VARIABLE);
    if (!explicit && needsRepository && address.isPresent()) {
      return List.of(REPOSITORY + "=" + address.get());
    }
    if (!explicit
        && !byVariable
        && !((needsRepository || isPlainInspection(command, given))
            && location.find().isPresent())) {
      return List.of();
    }
    Path file =
        Optional.ofNullable(given.get(CONFIG)).map(FilePaths::parse).orElseGet(location::require);
    AgentVariables variables = AgentVariables.beside(file, location.environment());
    NamedCluster named = NamedCluster.read(file, name, variables.all());
    cluster = Optional.of(named);
    if (!explicit) {
      err.println("using cluster " + KeyText.visible(named.name() + " of " + file));
      err.flush();
    }
    Map<String, String> options = new LinkedHashMap<>();
    if (has(command, REPOSITORY) && !hasOtherSource(command, given)) {
      options.put(REPOSITORY, named.repositoryAddress());
      named.keyset().ifPresent(keyset -> options.put("--keyset", keyset));
    }
    if (Stream.of("--follow", "--delay", "--at").anyMatch(given::containsKey)
        && has(command, OF_STANDBY)) {
      options.put(OF_STANDBY, named.repositoryAddress());
      named.keyset().ifPresent(keyset -> options.put("--keyset", keyset));
    } else if (has(command, ENDPOINTS) && (explicit || !given.containsKey(ENDPOINTS))) {
      addSource(named, given, options);
      if (has(command, "--take-over")) {
        named.prefix().ifPresent(prefix -> options.put("--prefix", prefix));
      }
    }
    if (has(command, "--etcd-binary")) {
      named.etcdBinary().ifPresent(program -> options.put("--etcd-binary", program.toString()));
    }
    if (usesConfiguredRepository(options, given)) {
      variables.applyToProcess();
    }
    options.keySet().removeIf(option -> given.containsKey(option) || !has(command, option));
    return arguments(options);
  }

  /** The agent's endpoint must not change the meaning of another address. */
  private static boolean usesConfiguredRepository(
      Map<String, String> configured, Map<String, String> given) {
    return Stream.of(REPOSITORY, OF_STANDBY)
        .filter(configured::containsKey)
        .anyMatch(
            option ->
                !given.containsKey(option) || given.get(option).equals(configured.get(option)));
  }

  private static List<String> arguments(Map<String, String> options) {
    return options.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList();
  }

  /** Whether the line inspects a cluster, and nothing says which. */
  private boolean isPlainInspection(CommandSpec command, Map<String, String> given) {
    return command.name().equals("inspect")
        && Set.of("--output").containsAll(given.keySet())
        && location.variable("ETCDCTL_ENDPOINTS").isEmpty()
        && location.variable(CLUSTER_VARIABLE).isEmpty();
  }

  /** Whether the line names no source, and the command cannot do without one. */
  private static boolean needsRepository(CommandSpec command, Map<String, String> given) {
    return has(command, REPOSITORY)
        && !given.containsKey(REPOSITORY)
        && (command.findOption(REPOSITORY).required()
            || (has(command, "--from-snapshot-file") && !hasOtherSource(command, given)));
  }

  private static boolean hasOtherSource(CommandSpec command, Map<String, String> given) {
    return !command.findOption(REPOSITORY).required()
        && given.keySet().stream()
            .anyMatch(option -> option.startsWith("--from-") && !option.equals(SURVIVOR));
  }

  private static void addSource(
      NamedCluster named, Map<String, String> given, Map<String, String> options) {
    options.put(ENDPOINTS, String.join(",", named.endpoints()));
    for (String setting : OF_SOURCE) {
      named.source(setting).ifPresent(value -> options.put("--" + setting, value));
    }
    if (named.source("insecure-skip-tls-verify").filter(Booleans::required).isPresent()) {
      options.put("--insecure-skip-tls-verify", "true");
    }
    Optional<String> user = named.source("user");
    if (user.isPresent() && !given.containsKey("--user")) {
      options.put("--user", user.get());
      if (!given.containsKey("--password") && !given.containsKey("--password-file")) {
        // These arguments exist only within this process.
        named.password().ifPresent(password -> options.put("--password", password));
      }
    }
  }

  /**
   * Returns the flags that {@value #CLUSTER_VARIABLE} adds to a line of {@code ctl}, whose {@code
   * --cluster} is etcdctl's. None if the line or etcdctl's variables name endpoints.
   */
  public List<String> flagsForCtl(List<String> arguments) {
    Optional<String> name = location.variable(CLUSTER_VARIABLE);
    if (name.isEmpty()) {
      return List.of();
    }
    Map<String, String> given = new HashMap<>();
    arguments.stream()
        .takeWhile(word -> !word.equals("--"))
        .forEach(word -> given.put(word.replaceFirst("(?s)=.*", ""), word));
    location.environment().keySet().stream()
        .filter(variable -> variable.startsWith("ETCDCTL_"))
        .map(variable -> variable.replace("ETCDCTL_", "--").replace('_', '-'))
        .forEach(flag -> given.put(flag.toLowerCase(Locale.ROOT), flag));
    if (given.containsKey(ENDPOINTS) || given.containsKey("--discovery-srv")) {
      return List.of();
    }
    Path file = location.require();
    AgentVariables variables = AgentVariables.beside(file, location.environment());
    NamedCluster named = NamedCluster.read(file, name, variables.all());
    cluster = Optional.of(named);
    Map<String, String> options = new LinkedHashMap<>();
    addSource(named, given, options);
    options.remove("--command-timeout");
    options.put(REPOSITORY, named.repositoryAddress());
    named.keyset().ifPresent(keyset -> options.put("--keyset", keyset));
    if (usesConfiguredRepository(options, given)) {
      variables.applyToProcess();
    }
    options.keySet().removeAll(given.keySet());
    return arguments(options);
  }
}
