package io.lodestone.cli;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.cli.migrate.MigrateOptions;
import io.lodestone.console.config.ConsoleConfigFile;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Regenerates the tables of {@code agent.yaml} from its reader. The reader decides which names a
 * table has. The page keeps their order and their meanings, so a new setting gets a row that is yet
 * to be filled in.
 *
 * <p>The reader has no list of its names. So each section is offered every word that is a string
 * constant in the reader's sources, and those that it does not call unknown are its settings.
 */
final class SettingsReference {
  private static final List<String> READERS =
      List.of(
          "backup-agent/src/main/java/io/lodestone/backup/config",
          "apps/console/src/main/java/io/lodestone/console/config",
          "core/client/src/main/java/io/lodestone/client/ClusterAccess.java",
          "core/client/src/main/java/io/lodestone/client/ClusterLogin.java",
          "core/machines/src/main/java/io/lodestone/restore/settings/AgentSettings.java",
          "core/repository/src/main/java/io/lodestone/repository/storage/RepositoryReference.java");
  private static final Pattern CONSTANT = Pattern.compile("\"([a-z][a-z-]*)\"");
  private static final Pattern TABLE =
      Pattern.compile("(\\| (?:at the top|below `([\\w.-]+)`) \\|.*\n.*\n)((?:\\|.*\n)+)");
  private static final Pattern NAME = Pattern.compile("`([^`]+)`");
  private static final String MINIMAL =
      """
      {"clusters": {"NAME": {"source": {"endpoints": "10.0.0.1:2379"},
                             "repository": {"address": "s3://backups/prod"},
                             "schedules": {"base": {"cron": "hourly"}}}},
       "console": {"url": "https://console.example.com",
                   "users": {"NAME": {"password-hash": "$2a$10$HASH"}},
                   "oidc": {"issuer": "https://id.example.com", "client-id": "a", "viewers": "b"}}}
      """
          .replace("HASH", "a".repeat(53));

  /**
   * One row of a table.
   *
   * @param section the path of the group, such as {@code console.oidc}; empty at the top
   */
  record Row(String section, List<String> names, String defaultValue, String meaning) {
    static Row parse(String section, String line) {
      String[] cells = line.split("\\|", -1);
      List<String> names = NAME.matcher(cells[1]).results().map(name -> name.group(1)).toList();
      return new Row(section, names, cells[2].strip(), cells[3].strip());
    }

    Row retaining(Set<String> known) {
      return new Row(
          section, names.stream().filter(known::contains).toList(), defaultValue, meaning);
    }

    String markdown() {
      String quoted = names.stream().collect(joining("`, `", "`", "`"));
      return ("| " + quoted + " | " + defaultValue + " | " + meaning + " |\n").replace("  ", " ");
    }
  }

  private final Path file;
  private final Set<String> candidates = new TreeSet<>();

  SettingsReference(Path folder) throws IOException {
    file = folder.resolve("agent.yaml");
    for (String reader : READERS) {
      try (Stream<Path> sources = Files.walk(ManualPage.PROJECT.resolve(reader))) {
        for (Path source : sources.filter(Files::isRegularFile).toList()) {
          CONSTANT
              .matcher(Files.readString(source))
              .results()
              .map(word -> word.group(1))
              .forEach(word -> candidates.addAll(List.of(word, word + "-file", word + "-env")));
        }
      }
    }
    Stream.of(ScheduledTask.values()).map(ScheduledTask::label).forEach(candidates::add);
  }

  static List<Row> rows(String page) {
    return TABLE.matcher(page).results().flatMap(SettingsReference::rows).toList();
  }

  private static Stream<Row> rows(MatchResult table) {
    return table.group(3).lines().map(line -> Row.parse(section(table), line));
  }

  private static String section(MatchResult table) {
    return table.group(2) == null ? "" : table.group(2);
  }

  String regenerate(String page) {
    return TABLE.matcher(page).replaceAll(table -> Matcher.quoteReplacement(regenerate(table)));
  }

  private String regenerate(MatchResult table) {
    Set<String> known = namesIn(section(table));
    List<Row> rows = new ArrayList<>(rows(table).map(row -> row.retaining(known)).toList());
    rows.removeIf(row -> row.names().isEmpty());
    rows.forEach(row -> row.names().forEach(known::remove));
    known.forEach(name -> rows.add(new Row(section(table), List.of(name), "", "")));
    return table.group(1) + rows.stream().map(Row::markdown).collect(joining());
  }

  private Set<String> namesIn(String section) {
    Set<String> known = new TreeSet<>(candidates);
    try {
      read(section, group -> known.stream().filter(n -> !group.has(n)).forEach(group::putNull));
    } catch (InvalidConfigException refusal) {
      known.removeIf(name -> refusal.hint().contains("unknown setting '" + name + "'"));
    }
    // The reader knows the bare name of a secret only in order to refuse it.
    known.removeIf(name -> known.contains(name + "-env"));
    return known;
  }

  /**
   * Reads a minimal file as the console and as the agent, after {@code change} has edited one of
   * its sections.
   */
  List<Record> read(String section, Consumer<ObjectNode> change) {
    try {
      ObjectNode root = new ObjectMapper().readValue(MINIMAL, ObjectNode.class);
      change.accept(section.isEmpty() ? root : root.withObject("/" + section.replace('.', '/')));
      Files.writeString(file, root.toPrettyString());
      return List.of(
          new ConsoleConfigFile(file, Map.of(), MigrateOptions::read).read(),
          new AgentConfigFile(file, Map.of()).read());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
