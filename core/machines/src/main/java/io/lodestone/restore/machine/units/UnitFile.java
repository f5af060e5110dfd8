package io.lodestone.restore.machine.units;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the command and the environment of a systemd service from its files, as systemd.service(5)
 * and systemd.exec(5) describe them. systemd itself cannot be asked, since it does not know the
 * files that are still to be put back. Immutable.
 *
 * @param command with specifiers and variables replaced, and without a simple {@code sh -c}
 * @param files its own file and its drop-ins
 * @param environmentFiles some may not exist
 */
public record UnitFile(
    String name,
    List<String> command,
    Map<String, String> environment,
    Optional<String> user,
    String workingDirectory,
    List<String> files,
    List<String> environmentFiles) {
  /** Has the units and drop-ins that no package brings. */
  public static final String FOLDER = "/etc/systemd/system/";

  /** Follows a unit's name in the path of the drop-in that calls automatic repair. */
  public static final String REPAIR_DROP_IN = ".d/lodestone-repair.conf";

  private static final List<String> FOLDERS =
      List.of(
          "/etc/systemd/system/",
          "/run/systemd/system/",
          "/usr/local/lib/systemd/system/",
          "/usr/lib/systemd/system/",
          "/lib/systemd/system/");

  private static final String SUFFIX = ".service";
  private static final String QUOTES = "\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'";
  private static final Pattern WORD = Pattern.compile("(?:" + QUOTES + "|\\\\.|[^\\s\"'\\\\]++)++");
  private static final Pattern QUOTING = Pattern.compile(QUOTES + "|\\\\.");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\$|\\$\\{(\\w+)}");

  /** The names of all services, and of the enabled instances of templates. Leaves out aliases. */
  public static NavigableSet<String> names(Machine machine) throws IOException {
    NavigableSet<String> names = new TreeSet<>();
    for (String folder : FOLDERS) {
      for (String name : machine.list(folder)) {
        if (name.endsWith(".wants")) {
          machine.list(folder + name).stream().filter(one -> one.contains("@")).forEach(names::add);
        } else if (!isAlias(machine.resolve(folder + name))) {
          names.add(name);
        }
      }
    }
    names.removeIf(name -> !name.endsWith(SUFFIX) || name.endsWith("@" + SUFFIX));
    return names;
  }

  private static boolean isAlias(Path file) throws IOException {
    return Files.isSymbolicLink(file) && !Files.readSymbolicLink(file).endsWith(file.getFileName());
  }

  public static String withSuffix(String name) {
    return name.endsWith(SUFFIX) ? name : name + SUFFIX;
  }

  /** Empty if there is no such service, or it has no command. */
  public static Optional<UnitFile> read(Machine machine, String name) throws IOException {
    List<String> files = files(machine, name);
    ListMultimap<String, String> settings = settings(machine, name, files);
    if (!settings.containsKey("ExecStart")) {
      return Optional.empty();
    }
    Map<String, String> environment = environment(machine, settings);
    EtcdLaunch launch =
        new EtcdLaunch(
                command(settings.get("ExecStart").get(0), environment),
                environment,
                last(settings, "User"),
                last(settings, "WorkingDirectory").map(UnitFile::withoutDash).orElse("/"))
            .unwrapped();
    return Optional.of(
        new UnitFile(
            name,
            launch.command(),
            launch.variables(),
            launch.user(),
            launch.workingDirectory(),
            files,
            environmentFiles(machine, settings)));
  }

  public EtcdLaunch launch() {
    return new EtcdLaunch(command, environment, user, workingDirectory);
  }

  private static ListMultimap<String, String> settings(
      Machine machine, String name, List<String> files) throws IOException {
    ListMultimap<String, String> settings = ArrayListMultimap.create();
    for (String path : files) {
      assignments(machine.text(path).orElse(""))
          .forEach(
              (setting) -> {
                if (setting.getValue().isEmpty()) {
                  settings.removeAll(setting.getKey());
                } else {
                  settings.put(setting.getKey(), specify(setting.getValue(), name, machine));
                }
              });
    }
    return settings;
  }

  /** Returns the values of one option, as far as no later line has reset them. */
  public static List<String> option(Machine machine, String name, String option)
      throws IOException {
    return settings(machine, name, files(machine, name)).get(option);
  }

  /**
   * Returns a unit's options and variables, without its command, its description and automatic
   * repair.
   */
  public static Map<String, String> options(Machine machine, String name) throws IOException {
    ListMultimap<String, String> settings = settingsWithoutRepair(machine, name);
    Map<String, String> options = new TreeMap<>(environment(machine, settings));
    options.keySet().removeIf(variable -> settings.get("ExecStart").toString().contains(variable));
    settings.asMap().forEach((option, values) -> options.put(option, String.join(" ", values)));
    options
        .keySet()
        .removeIf(
            option -> option.matches("ExecStart|Environment(File)?|Description|Documentation"));
    return options;
  }

  public static Hardening hardening(Machine machine, String name) throws IOException {
    ListMultimap<String, String> lines = ArrayListMultimap.create();
    for (String path : files(machine, name)) {
      assignments(machine.text(path).orElse(""))
          .forEach(line -> lines.put(line.getKey(), line.getValue()));
    }
    return new Hardening(Multimaps.asMap(lines));
  }

  /** Returns the working directory that the unit has without automatic repair. */
  public static Optional<String> ownWorkingDirectory(Machine machine, String name)
      throws IOException {
    return last(settingsWithoutRepair(machine, name), "WorkingDirectory")
        .map(UnitFile::withoutDash);
  }

  private static ListMultimap<String, String> settingsWithoutRepair(Machine machine, String name)
      throws IOException {
    return settings(
        machine,
        name,
        files(machine, name).stream().filter(path -> !path.endsWith(REPAIR_DROP_IN)).toList());
  }

  private static Optional<String> last(ListMultimap<String, String> settings, String name) {
    return settings.get(name).stream().reduce((first, second) -> second);
  }

  /** The unit's own file, then its drop-ins in the order of their names. */
  private static List<String> files(Machine machine, String name) throws IOException {
    List<String> names = List.of(name, name.replaceFirst("@.*", "@" + SUFFIX));
    List<String> files = new ArrayList<>();
    NavigableMap<String, String> dropIns = new TreeMap<>();
    for (String unit : names) {
      for (String folder : FOLDERS) {
        if (files.isEmpty() && machine.find(folder + unit).isPresent()) {
          files.add(folder + unit);
        }
        for (String dropIn : machine.list(folder + unit + ".d")) {
          if (dropIn.endsWith(".conf")) {
            dropIns.putIfAbsent(dropIn, folder + unit + ".d/" + dropIn);
          }
        }
      }
    }
    files.addAll(dropIns.values());
    return files;
  }

  /** The lines {@code NAME=VALUE} of a unit. */
  private static List<Map.Entry<String, String>> assignments(String text) {
    String joined =
        text.replace("\uFEFF", "")
            .lines()
            .map(String::strip)
            .filter(line -> !line.startsWith("#") && !line.startsWith(";"))
            .collect(Collectors.joining("\n"))
            .replace("\\\n", " ");
    return joined.lines().flatMap(line -> assignment(line).stream()).toList();
  }

  private static Optional<Map.Entry<String, String>> assignment(String text) {
    int equals = text.indexOf('=');
    return equals < 1
        ? Optional.empty()
        : Optional.of(
            Map.entry(text.substring(0, equals).strip(), text.substring(equals + 1).strip()));
  }

  private static String specify(String value, String unit, Machine machine) {
    String full = unit.substring(0, unit.length() - SUFFIX.length());
    String instance = full.contains("@") ? full.replaceFirst(".*?@", "") : "";
    Map<String, String> specifiers =
        Map.of(
            "%H",
            machine.hostName(),
            "%l",
            machine.hostName().replaceFirst("\\..*", ""),
            "%n",
            unit,
            "%N",
            full,
            "%p",
            full.replaceFirst("@.*", ""),
            "%i",
            instance,
            "%I",
            instance,
            "%S",
            "/var/lib",
            "%E",
            "/etc",
            "%%",
            "%");
    return Pattern.compile("%.")
        .matcher(value)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(specifiers.getOrDefault(found.group(), found.group())));
  }

  private static Map<String, String> environment(
      Machine machine, ListMultimap<String, String> settings) throws IOException {
    Map<String, String> environment = new HashMap<>();
    settings.get("Environment").stream()
        .flatMap(line -> words(line).stream())
        .flatMap(word -> assignment(word).stream())
        .forEach(variable -> environment.put(variable.getKey(), variable.getValue()));
    for (String file : environmentFiles(machine, settings)) {
      environment.putAll(EnvironmentFile.parse(machine.text(file).orElse("")));
    }
    return environment;
  }

  /** Expands wildcards in a file's name. A pattern that matches nothing stays as it is. */
  private static List<String> environmentFiles(
      Machine machine, ListMultimap<String, String> settings) throws IOException {
    List<String> files = new ArrayList<>();
    for (String option : settings.get("EnvironmentFile")) {
      String path = withoutDash(option);
      List<String> matches = path.matches("/.*[*?][^/]*") ? matches(machine, path) : List.of();
      files.addAll(matches.isEmpty() ? List.of(path) : matches);
    }
    return files;
  }

  private static List<String> matches(Machine machine, String pattern) throws IOException {
    String folder = pattern.substring(0, pattern.lastIndexOf('/') + 1);
    String glob = Machine.baseName(pattern);
    String regex =
        (glob.startsWith(".") ? "" : "(?!\\.)")
            + Pattern.quote(glob).replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q");
    return machine.list(folder).stream()
        .filter(name -> name.matches(regex))
        .map(name -> folder + name)
        .toList();
  }

  private static String withoutDash(String path) {
    return path.replaceFirst("^-", "");
  }

  private static List<String> command(String line, Map<String, String> environment) {
    List<String> command = new ArrayList<>();
    for (String word : words(line.replaceFirst("^[-:+!]+", ""))) {
      if (word.matches("\\$\\w+")) {
        command.addAll(words(environment.getOrDefault(word.substring(1), "")));
      } else {
        command.add(
            VARIABLE
                .matcher(word)
                .replaceAll(
                    name ->
                        Matcher.quoteReplacement(
                            name.group(1) == null
                                ? "$"
                                : environment.getOrDefault(name.group(1), ""))));
      }
    }
    return command;
  }

  private static List<String> words(String line) {
    return WORD.matcher(line)
        .results()
        .map(
            word ->
                QUOTING
                    .matcher(word.group())
                    .replaceAll(part -> Matcher.quoteReplacement(unescaped(part.group()))))
        .toList();
  }

  private static String unescaped(String part) {
    String text = part.startsWith("\\") ? part : part.substring(1, part.length() - 1);
    return text.replaceAll("\\\\([\"'\\\\ ;])", "$1");
  }

  /** The name of the program, without its folder. */
  public String program() {
    return command.isEmpty() ? "" : Machine.baseName(command.get(0));
  }

  /** The word after the program, such as {@code server}. */
  public String subcommand() {
    return command.size() < 2 ? "" : command.get(1);
  }
}
