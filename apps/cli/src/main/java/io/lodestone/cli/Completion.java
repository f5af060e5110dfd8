package io.lodestone.cli;

import io.lodestone.cli.ctl.CtlCommand;
import io.lodestone.cli.process.Shutdown;
import io.lodestone.cli.store.StoreCommand;
import io.lodestone.ctl.Ctl;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.server.config.StoreConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.ITypeInfo;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The words that a shell can complete after one command: its options and subcommands. They come
 * from the same definitions as {@code --help}. Immutable.
 *
 * @param path the command as it is typed, beginning with {@code lodestone}
 * @param below the subcommands
 */
record Completion(String path, String description, List<Word> options, List<Completion> below) {
  /** Labels of options whose value is a file or a directory, or may be one. */
  private static final Set<String> FILES = Set.of("FILE", "DIR", "URI", "ADDRESS");

  /** Flags of a store that take a file or a directory, by the end of their name. */
  private static final String STORE_FILES = ".*-(file|dir)";

  /** The same for the flags of {@code ctl}. */
  private static final String CTL_FILES =
      "(dest-)?(cacert|cert|key)|.*-(dir|config)|keyset|repository";

  /**
   * An option.
   *
   * @param value the kind of its value; {@link Value#NOTHING} for a switch
   * @param choices the possible values, if they are few
   */
  record Word(String name, String description, Value value, List<String> choices) {}

  /** The kind of an option's value. */
  enum Value {
    NOTHING,
    FILE,
    CHOICE,
    ANYTHING
  }

  /** All commands of the program. */
  static Completion ofProgram() {
    return of(Commands.all(new Lodestone(new Shutdown())), "");
  }

  private static Completion of(CommandLine line, String parent) {
    CommandSpec command = line.getCommandSpec();
    String path = (parent + " " + command.name()).strip();
    if (command.userObject() instanceof CtlCommand) {
      return of(Ctl.commands(), parent, List.of());
    }
    List<Word> options = new ArrayList<>();
    command.options().stream()
        .filter(option -> !option.hidden())
        .forEach(option -> options.addAll(words(option)));
    if (command.userObject() instanceof StoreCommand) {
      StoreConfig.help().forEach(flag -> options.add(word(flag)));
    }
    List<Completion> below =
        line.getSubcommands().values().stream()
            .filter(each -> !each.getCommandSpec().usageMessage().hidden())
            .map(each -> of(each, path))
            .toList();
    return new Completion(path, first(command.usageMessage().description()), options, below);
  }

  private static Completion of(CommandNode command, String parent, List<CtlFlag> inherited) {
    String path = parent + " " + command.name();
    List<CtlFlag> flags = Stream.concat(command.flags().stream(), inherited.stream()).toList();
    return new Completion(
        path,
        first(command.summary()),
        flags.stream().map(Completion::word).toList(),
        command.children().stream().map(each -> of(each, path, flags)).toList());
  }

  private static Word word(CtlFlag flag) {
    Value value =
        flag.kind() == CtlFlag.Kind.SWITCH
            ? Value.NOTHING
            : flag.name().matches(CTL_FILES) ? Value.FILE : Value.ANYTHING;
    return new Word(flag.toString(), first(flag.help()), value, List.of());
  }

  private static List<Word> words(OptionSpec option) {
    List<String> choices = choices(option.typeInfo());
    Value value =
        option.arity().max() == 0
            ? Value.NOTHING
            : !choices.isEmpty() ? Value.CHOICE : takesFile(option) ? Value.FILE : Value.ANYTHING;
    return Arrays.stream(option.names())
        .map(name -> new Word(name, first(option.description()), value, choices))
        .toList();
  }

  private static List<String> choices(ITypeInfo type) {
    return type.isEnum()
        ? type.getEnumConstantNames().stream().map(name -> name.toLowerCase(Locale.ROOT)).toList()
        : List.of();
  }

  private static boolean takesFile(OptionSpec option) {
    return FILES.contains(option.paramLabel())
        || option.typeInfo().getAuxiliaryTypeInfos().stream()
            .anyMatch(type -> type.getType() == Path.class);
  }

  private static Word word(StoreConfig.FlagHelp flag) {
    Value value =
        flag.takes().equals("[true|false]")
            ? Value.NOTHING
            : flag.name().matches(STORE_FILES) ? Value.FILE : Value.ANYTHING;
    return new Word(flag.name(), first(flag.help()), value, List.of());
  }

  /** The text up to the first semicolon or full stop, on one line. */
  private static String first(String... description) {
    return String.join(" ", description).split("; |\\. ", 2)[0].replace("%n", " ").strip();
  }

  /** This command and all below it. */
  Stream<Completion> all() {
    return Stream.concat(Stream.of(this), below.stream().flatMap(Completion::all));
  }

  /** The command's name, as typed after its parent command. */
  String name() {
    return path.substring(path.lastIndexOf(' ') + 1);
  }
}
