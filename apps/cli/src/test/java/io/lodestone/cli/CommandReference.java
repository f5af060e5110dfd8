package io.lodestone.cli;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.lodestone.cli.process.Shutdown;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists the commands and their options as Markdown, from picocli's model of the program. */
final class CommandReference {
  /** Options that many commands have together. Each group is listed once. */
  private record Group(String name, List<String> options) {
    static Group of(String name, String options) {
      return new Group(name, List.of(options.split(" ")));
    }
  }

  private static final List<String> UNLISTED = List.of("--help", "--help-all", "--version");
  private static final int SHARED_BY = 4;
  private static final String EXPLANATIONS = "| argument | meaning |\n|---|---|\n";

  private final CommandLine program = Commands.all(new Lodestone(new Shutdown()));
  private final List<Group> groups =
      List.of(
          new Group("migration", options(command("migrate", "plan"))),
          Group.of(
              "connection",
              "--endpoints --cacert --cert --key --tls-server-name --insecure-skip-tls-verify"
                  + " --user --password --password-file --command-timeout"),
          Group.of(
              "source",
              "--from-snapshot-file --skip-hash-check --from-member-dir --from-wal-dir"
                  + " --include-uncommitted --from-store-dir --from-replica-dir --from-gardener"),
          Group.of(
              "objects",
              "--namespace --all-namespaces --selector --all --encryption-provider-config"
                  + " --etcd-prefix"),
          Group.of("archive", "--repository-as-of --age-identity --unpack-dir"),
          Group.of("repository", "--repository --keyset --allow-unauthenticated"),
          Group.of("common", "--cluster --config --output"));

  String commands() {
    return "| command | purpose | arguments and options |\n|---|---|---|\n"
        + below(program).map(this::row).collect(joining())
        + "\n| group | options |\n|---|---|\n"
        + groups.stream().map(this::row).collect(joining());
  }

  /** A table for each command. An option that many have with the same meaning is explained once. */
  String explanations() {
    Multiset<String> rows =
        below(program)
            .flatMap(CommandReference::arguments)
            .map(CommandReference::explanation)
            .collect(ImmutableMultiset.toImmutableMultiset());
    Map<String, String> shared = new TreeMap<>();
    for (String row : Multisets.copyHighestCountFirst(rows).elementSet()) {
      if (rows.count(row) >= SHARED_BY && row.startsWith("| `--")) {
        shared.putIfAbsent(row.split("[` ]", -1)[2], row);
      }
    }
    return below(program).map(command -> section(command, shared.values())).collect(joining())
        + "## Shared options\n\n"
        + EXPLANATIONS
        + String.join("", shared.values());
  }

  private static String section(CommandSpec command, Collection<String> shared) {
    String own =
        arguments(command)
            .map(CommandReference::explanation)
            .filter(row -> !shared.contains(row))
            .collect(joining());
    String others =
        arguments(command)
            .filter(argument -> shared.contains(explanation(argument)))
            .map(argument -> name((OptionSpec) argument))
            .collect(joining(" "));
    return "## "
        + command.qualifiedName().replaceFirst("lodestone ", "")
        + "\n\n"
        + purpose(command)
        + "\n\n"
        + (own.isEmpty() ? "" : EXPLANATIONS + own + "\n")
        + (others.isEmpty() ? "" : "[Shared options](#shared-options): `" + others + "`\n\n");
  }

  private static Stream<ArgSpec> arguments(CommandSpec command) {
    return Stream.<ArgSpec>concat(
            command.positionalParameters().stream(),
            command.options().stream().filter(option -> !UNLISTED.contains(name(option))))
        .filter(argument -> !argument.hidden());
  }

  private static String explanation(ArgSpec argument) {
    String value = argument.arity().max() > 0 ? argument.paramLabel() : "";
    String usage =
        argument instanceof OptionSpec option ? (name(option) + " " + value).strip() : value;
    String meaning =
        String.join(" ", argument.description())
            .replaceAll("\\s+", " ")
            .replaceAll("[|<*]", "\\\\$0");
    return "| `" + usage.replace("|", "\\|") + "` | " + meaning + " |\n";
  }

  /** The keys of {@code migration.yaml}. */
  String migrationSettings() {
    return options(command("migrate", "run")).stream()
        .filter(option -> !option.equals("--config"))
        .map(option -> option.substring(2))
        .collect(joining(" ", "`", "`\n"));
  }

  private String row(CommandSpec command) {
    String words =
        command.positionalParameters().stream().map(ArgSpec::paramLabel).collect(joining(" "));
    return "| `"
        + command.qualifiedName().replaceFirst("lodestone ", "")
        + "` | "
        + purpose(command)
        + " | "
        + abbreviate(words, options(command), groups)
        + " |\n";
  }

  private String row(Group group) {
    List<Group> later = groups.subList(groups.indexOf(group) + 1, groups.size());
    return "| *" + group.name() + "* | " + abbreviate("", group.options(), later) + " |\n";
  }

  /** The first sentence of the description. */
  private static String purpose(CommandSpec command) {
    return command.usageMessage().description()[0].replaceFirst("\\. .*", ".");
  }

  /** Names the groups of which all options are present, in place of those options. */
  private static String abbreviate(String arguments, List<String> options, List<Group> groups) {
    List<String> rest = new ArrayList<>(options);
    List<String> parts = new ArrayList<>();
    for (Group group : groups) {
      if (rest.containsAll(group.options())) {
        rest.removeAll(group.options());
        parts.add("*" + group.name() + "*");
      }
    }
    String own = (arguments + " " + String.join(" ", rest)).strip().replace("|", "\\|");
    if (!own.isEmpty()) {
      parts.add(0, "`" + own + "`");
    }
    return String.join(" ", parts);
  }

  /** All visible commands below {@code parent}, without those that only group others. */
  private static Stream<CommandSpec> below(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct()
        .filter(line -> !line.getCommandName().equals("help"))
        .filter(line -> !line.getCommandSpec().usageMessage().hidden())
        .flatMap(line -> Stream.concat(Stream.of(line.getCommandSpec()), below(line)))
        .filter(command -> command.subcommands().isEmpty() || !options(command).isEmpty());
  }

  /** The first long name of each visible option; further names are older ones. */
  private static List<String> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden())
        .map(CommandReference::name)
        .filter(name -> !UNLISTED.contains(name))
        .toList();
  }

  private static String name(OptionSpec option) {
    return Stream.of(option.names())
        .filter(name -> name.startsWith("--"))
        .findFirst()
        .orElse(option.longestName());
  }

  private CommandSpec command(String group, String name) {
    CommandLine parent = Objects.requireNonNull(program.getSubcommands().get(group));
    return Objects.requireNonNull(parent.getSubcommands().get(name)).getCommandSpec();
  }
}
