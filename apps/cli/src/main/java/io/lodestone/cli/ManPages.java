package io.lodestone.cli;

import io.lodestone.api.BuildInfo;
import io.lodestone.cli.output.HelpPage;
import io.lodestone.cli.process.Shutdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the help of each command as a man page. */
@NullMarked
final class ManPages {
  private final CommandSpec command;
  private final StringBuilder roff = new StringBuilder();

  private ManPages(CommandSpec command) {
    this.command = command;
  }

  /** Argument: the folder for the pages. */
  public static void main(String[] arguments) throws IOException {
    write(Commands.all(new Lodestone(new Shutdown())).getCommandSpec(), Path.of(arguments[0]));
  }

  private static void write(CommandSpec command, Path folder) throws IOException {
    Files.writeString(
        folder.resolve(command.qualifiedName("-") + ".1"), new ManPages(command).render());
    for (CommandSpec below : subcommands(command)) {
      write(below, folder);
    }
  }

  private static List<CommandSpec> subcommands(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(below -> !below.usageMessage().hidden() && !below.name().equals("help"))
        .toList();
  }

  private String render() {
    String name = command.qualifiedName("-");
    roff.append(
        ".TH %s 1 \"\" \"Lodestone %s\"\n.nh\n.ad l\n"
            .formatted(name.toUpperCase(Locale.ROOT), BuildInfo.current().version()));
    add(".SH NAME", name + " - " + purpose(command));
    HelpPage help =
        new HelpPage(command, CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
    add(".SH SYNOPSIS", help.synopsis(0).replaceAll("\\s+", " "));
    add(".SH DESCRIPTION", String.join(" ", command.usageMessage().description()));
    if (!command.args().isEmpty()) {
      roff.append(".SH OPTIONS\n");
      command.args().stream()
          .filter(argument -> !argument.hidden())
          .forEach(argument -> addItem(usage(argument), String.join(" ", argument.description())));
    }
    if (!subcommands(command).isEmpty()) {
      roff.append(".SH COMMANDS\n");
      subcommands(command)
          .forEach(below -> addItem(below.qualifiedName("-") + "(1)", purpose(below)));
    }
    if (!help.footer().isBlank()) {
      add(".SH EXAMPLES\n.nf", help.footer().stripTrailing());
    }
    add(".SH SEE ALSO", command.qualifiedName() + " --help, and the manual in /opt/lodestone/docs");
    return roff.toString();
  }

  private static String purpose(CommandSpec command) {
    return command.usageMessage().description()[0];
  }

  private static String usage(ArgSpec argument) {
    String value = argument.arity().max() > 0 ? argument.paramLabel() : "";
    return argument instanceof OptionSpec option
        ? String.join(", ", option.names()) + " " + value
        : value;
  }

  private void addItem(String term, String meaning) {
    add(".TP\n.B", term.strip() + "\n" + meaning);
  }

  /** Escapes the text, so that examples can be copied and no line is taken for a request. */
  private void add(String request, String text) {
    String escaped =
        text.replace("\\", "\\e")
            .replace("-", "\\-")
            .replace("'", "\\(aq")
            .replace("~", "\\(ti")
            .replaceAll("(?m)^\\.", "\\\\&.");
    roff.append(request).append('\n').append(escaped).append('\n');
  }
}
