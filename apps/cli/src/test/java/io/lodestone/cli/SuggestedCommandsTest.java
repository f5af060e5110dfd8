package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.hint.RemedyTypes;
import io.lodestone.cli.process.Shutdown;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.repository.remedy.LineageRemedy;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * The commands and options that hints and other messages suggest exist. Most leave out values and
 * required arguments, so only their names are checked.
 */
@NullMarked
final class SuggestedCommandsTest {
  private static final Pattern STRING = Pattern.compile("\"((?:[^\"\\\\\n]++|\\\\.)*+)\"");

  /** What joins two literals: a plus, or a simple expression between two. */
  private static final Pattern JOINT = Pattern.compile("\"\\s*\\+\\s*([\\w.()]+\\s*\\+\\s*)?\"");

  private static final Pattern COMMAND =
      Pattern.compile(
          "(?<![\\w/.-])lodestone ([a-z](?:(?!lodestone |[,.:] |%n|\\\\n)(?: '[^']*'|[^';|()`]))*+)");
  private static final Pattern FLAG = Pattern.compile("(?<![\\w-])--[a-z][a-z0-9-]*");

  private final CommandSpec program = Commands.all(new Lodestone(new Shutdown())).getCommandSpec();

  @Test
  void acceptsCommandsInEveryMessage() throws IOException {
    List<String> messages = new ArrayList<>();
    for (Path file : mainSources(ManualPage.PROJECT)) {
      String source = Files.readString(file);
      if (source.contains("lodestone ")) {
        String joined =
            JOINT.matcher(source).replaceAll(joint -> joint.group(1) == null ? "" : "VALUE");
        STRING
            .matcher(joined)
            .results()
            .map(literal -> literal.group(1))
            .filter(COMMAND.asPredicate())
            .forEach(messages::add);
      }
    }

    messages.remove("lodestone keyset 1"); // part of a format, not a message
    assertThat(messages).hasSizeGreaterThan(100);
    assertThat(messages.stream().flatMap(this::mistakes)).isEmpty();
  }

  @Test
  void acceptsCommandsAndFlagsOfEveryRemedy() throws IOException {
    Set<String> known =
        commands(program)
            .flatMap(command -> command.optionsMap().keySet().stream())
            .collect(Collectors.toSet());
    Stream<Remedy> ofLineages =
        Stream.of(LineageRemedy.Action.values()).map(action -> new LineageRemedy(action, "7-1"));
    Stream<Remedy> constants =
        RemedyTypes.all().stream()
            .filter(Class::isEnum)
            .flatMap(type -> Stream.of(type.getEnumConstants()));

    assertThat(Stream.concat(ofLineages, constants).map(remedy -> Hints.of("", List.of(remedy))))
        .allSatisfy(
            text -> {
              assertThat(mistakes(text)).isEmpty();
              assertThat(flags(text).filter(flag -> !known.contains(flag))).isEmpty();
            });
  }

  @Test
  void omitsSharedRemedyFromCommandWithoutItsFlag() throws Exception {
    LodestoneException failure =
        new LodestoneException("it failed", "write the data, or copy")
            .remediedBy(MigrationRemedy.WRITE_DATA, MigrationRemedy.COPY);

    assertThat(printedByMigrate("run", failure))
        .contains("(--to-data-dir or --to-store-dir; lodestone migrate copy)");
    assertThat(printedByMigrate("cold", failure)).contains("or copy (lodestone migrate copy)");
  }

  @Test
  void noticesWrongSuggestions() {
    assertThat(
            List.of(
                "run 'lodestone backup lost'",
                "use lodestone status --at 5",
                "lodestone restore --at 'an hour ago' --no-such-flag"))
        .allSatisfy(text -> assertThat(mistakes(text)).hasSize(1));
  }

  private String printedByMigrate(String name, LodestoneException failure) throws Exception {
    CommandLine migrate = Objects.requireNonNull(program.subcommands().get("migrate"));
    CommandLine command = Objects.requireNonNull(migrate.getSubcommands().get(name));
    StringWriter err = new StringWriter();
    command.setErr(new PrintWriter(err));
    int unused =
        new FailureMessages()
            .handleExecutionException(failure, command, ParseResult.builder(program).build());
    return err.toString();
  }

  private Stream<String> mistakes(String message) {
    return COMMAND
        .matcher(message)
        .results()
        .map(found -> found.group(1))
        .flatMap(line -> unknownWords(line).map(word -> word + " in: " + message));
  }

  private Stream<String> unknownWords(String line) {
    CommandSpec command = program;
    for (String word : line.split("[ .,:]+", -1)) {
      CommandLine below = command.subcommands().get(word);
      if (below == null) {
        boolean needsSubcommand = Set.of("lodestone", "backup", "migrate").contains(command.name());
        if (needsSubcommand && word.matches("[a-z][a-z-]*")) {
          return Stream.of(word);
        }
        break;
      }
      command = below.getCommandSpec();
    }
    Set<String> options = command.optionsMap().keySet();
    // These have parsers of their own, for the flags of etcd and etcdctl.
    return command.name().equals("ctl") || !command.unmatchedArgsBindings().isEmpty()
        ? Stream.empty()
        : flags(line).filter(flag -> !options.contains(flag));
  }

  private static Stream<String> flags(String text) {
    return FLAG.matcher(text).results().map(MatchResult::group);
  }

  private static Stream<CommandSpec> commands(CommandSpec command) {
    return Stream.concat(
        Stream.of(command),
        command.subcommands().values().stream().flatMap(below -> commands(below.getCommandSpec())));
  }

  /** Lists the main Java files of all modules, without entering their build output. */
  private static List<Path> mainSources(Path folder) throws IOException {
    List<Path> sources = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, "[!.]*")) {
      for (Path entry : entries) {
        if (entry.toString().endsWith(".java")) {
          sources.add(entry);
        } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
            && !entry.endsWith("target")
            && !entry.endsWith("src/test")) {
          sources.addAll(mainSources(entry));
        }
      }
    }
    return sources;
  }
}
