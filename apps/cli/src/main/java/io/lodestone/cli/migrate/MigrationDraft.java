package io.lodestone.cli.migrate;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.net.HostAndPort;
import io.lodestone.cli.option.Converters;
import io.lodestone.migrate.plan.MethodChoice;
import io.lodestone.migrate.plan.MigrationDefaults;
import io.lodestone.relocation.Layout;
import io.lodestone.settings.Durations;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The text of a new {@code migration.yaml}. Its comments are the options' own descriptions. */
@NullMarked
final class MigrationDraft {
  private static final int WIDTH = 98;
  private static final Pattern PLAIN =
      Pattern.compile("true|false|(?=.*[/=])[\\w/.][\\w/.:=@-]*\\w");

  private static final List<String> METHODS =
      List.of("by-members", "by-log", "late-seed", "to-running", "to-store-dir");
  private final CommandSpec command;
  private final List<String> findings = new ArrayList<>();

  /** The values are YAML. */
  private final Map<String, String> settings = new LinkedHashMap<>();

  private final Map<String, String> suggestions = new LinkedHashMap<>();

  /**
   * @param folder where the migration's directories go, unless the options name them
   */
  MigrationDraft(CommandSpec command, Map<String, Object> given, MethodChoice choice, Path folder) {
    this.command = command;
    add(given);
    if (METHODS.stream().anyMatch(this::isOn)) {
      findings.add("The method below was given on the command line.");
    } else {
      addMethod(choice);
    }
    addDefaults(MigrationDefaults.of(choice, seeding(), folder));
    suggestCommands(choice);
  }

  /** Drafts a migration that needs no commands, since it changes the machines itself. */
  MigrationDraft(
      CommandSpec command, Map<String, Object> given, Layout layout, MigrationDefaults defaults) {
    this.command = command;
    add(given);
    settings.put(layout.newCluster() ? "by-log" : "by-members", "true");
    layout.installation().ifPresent(name -> settings.put("installation", scalar(name)));
    settings.putIfAbsent("source-hosts", list(layout.oldHosts()));
    settings.putIfAbsent("to-endpoints", list(layout.newEndpoints()));
    settings.putIfAbsent("to-initial-cluster", list(layout.initialCluster()));
    addDefaults(defaults);
  }

  private MigrationDefaults.Seeding seeding() {
    if (Stream.of("by-members", "to-running", "to-store-dir").anyMatch(this::isOn)) {
      return MigrationDefaults.Seeding.NONE;
    }
    return isOn("by-log") || isOn("late-seed")
        ? MigrationDefaults.Seeding.WITH_HOLDS
        : MigrationDefaults.Seeding.BEFORE_REPLAY;
  }

  private void addDefaults(MigrationDefaults defaults) {
    findings.addAll(0, defaults.findings());
    defaults.dataDirectory().ifPresent(path -> settings.putIfAbsent("to-data-dir", scalar(path)));
    settings.putIfAbsent("dir", scalar(defaults.directory()));
    settings.putIfAbsent("keep-rollback", String.valueOf(defaults.keepRollback()));
  }

  boolean changesMachines() {
    return isOn("hosts") && (isOn("by-members") || (isOn("by-log") && isOn("installation")));
  }

  private void add(Map<String, Object> given) {
    given.forEach(
        (name, value) ->
            settings.put(name, value instanceof List<?> values ? list(values) : scalar(value)));

    if (settings.containsKey("to-password-file") && settings.containsKey("user")) {
      settings.putIfAbsent("to-user", settings.get("user"));
    }
    suggestLogin("user", "password-file", "/etc/lodestone/password");
    suggestLogin("to-user", "to-password-file", "/etc/lodestone/to-password");
  }

  /** Without a password file, a login can only be suggested. */
  private void suggestLogin(String user, String passwordFile, String example) {
    if (settings.containsKey(user) && !settings.containsKey(passwordFile)) {
      suggestions.put(user, Objects.requireNonNull(settings.remove(user)));
      suggestions.put(passwordFile, example);
    }
  }

  private void addMethod(MethodChoice choice) {
    Optional<String> setting =
        switch (choice.kind()) {
          case INTO_RUNNING -> Optional.of("to-running");
          case BY_LOG -> Optional.of("by-log");
          case LATE_SEED -> Optional.of("late-seed");
          case BY_API -> Optional.empty();
        };
    setting.ifPresent(name -> settings.put(name, "true"));
    if (!isOn("to-running") && !isOn("to-initial-cluster")) {
      throw new ParameterException(
          command.commandLine(),
          "the destination is not running, so name its members: --to-initial-cluster m1=http://10.0.1.1:2380,m2=...");
    }
    if (choice.copiesUsers()) {
      settings.putIfAbsent("copy-users", "true");
    }
  }

  private void suggestCommands(MethodChoice choice) {
    if (!isOn("to-running") && !isOn("hosts")) {
      suggestions.put("start-command", "./copy-and-start.sh");
    }
    if (choice.fromKine()) {
      suggestions.put("fence", "hook");
      suggestions.put("fence-command", "./stop-api-servers.sh");
      suggestions.put("unfence-command", "./start-api-servers.sh");
    }
    suggestions.put("cutover-command", "./switch-clients.sh");
    suggestions.put("rollback-command", "./switch-clients-back.sh");
    suggestions.put("retire-command", "./stop-old-members.sh");
    suggestions.keySet().removeAll(settings.keySet());
  }

  private boolean isOn(String name) {
    return !settings.getOrDefault(name, "false").equals("false");
  }

  String method() {
    return METHODS.stream().filter(this::isOn).findFirst().orElse("through the API");
  }

  String text() {
    StringBuilder text = new StringBuilder();
    findings.forEach(finding -> text.append(comment(finding)));
    settings.forEach(
        (name, value) -> text.append(describe(name)).append(name + ": " + value + "\n"));
    suggestions.forEach(
        (name, value) -> text.append(describe(name)).append("# " + name + ": " + value + "\n"));
    return text.toString();
  }

  private String describe(String name) {
    return "\n" + comment(String.join(" ", command.findOption("--" + name).description()));
  }

  private static String comment(String text) {
    return Pattern.compile("\\S.{0," + WIDTH + "}(?= |$)")
        .matcher(text)
        .results()
        .map(line -> "# " + line.group() + "\n")
        .collect(Collectors.joining());
  }

  private static String list(List<?> values) {
    return values.stream().map(MigrationDraft::scalar).collect(Collectors.joining(", ", "[", "]"));
  }

  private static String scalar(Object value) {
    String text = textOf(value);
    return PLAIN.matcher(text).matches() ? text : TextNode.valueOf(text).toString();
  }

  private static String textOf(Object value) {
    if (value instanceof Duration time) {
      return Durations.text(time);
    }
    if (value instanceof Enum<?> constant) {
      return Converters.word(constant);
    }
    if (value instanceof InetSocketAddress at) {
      return HostAndPort.fromParts(at.getHostString(), at.getPort()).toString();
    }
    return (value instanceof Path path ? path.toAbsolutePath() : value).toString();
  }
}
