package io.lodestone.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Gives the everyday commands a {@code --help} of one screen, from {@code short-help.txt}. A page
 * there begins with {@code Usage: COMMAND [OPTIONS]}. Other commands, and {@code --help-all}, print
 * the full help that picocli generates. The file is read only when help is printed.
 */
@NullMarked
final class ShortHelp {
  private static final String HELP_ALL = "--help-all";
  private static final String USAGE = "Usage: ";
  private static final String SECTION = "short";

  private ShortHelp() {}

  /** Adds {@code --help-all}, unless the command declares it to print its own help. */
  static void addFullHelpOption(CommandSpec command) {
    if (!command.optionsMap().containsKey(HELP_ALL)) {
      command.addOption(
          OptionSpec.builder(HELP_ALL)
              .usageHelp(true)
              .description("Show the help with every option and exit.")
              .build());
    }
  }

  /** Whether the line has {@code --help} or the command {@code help}, but no {@code --help-all}. */
  static boolean isRequested(ParseResult line) {
    boolean requested = false;
    for (ParseResult command = line; command != null; command = command.subcommand()) {
      if (command.hasMatchedOption(HELP_ALL)) {
        return false;
      }
      requested |= command.isUsageHelpRequested() || command.commandSpec().helpCommand();
    }
    return requested;
  }

  /** Replaces the help of a command and of its subcommands, where they have a short page. */
  static void applyTo(CommandLine command) {
    applyTo(command.getCommandSpec(), pages());
  }

  private static void applyTo(CommandSpec command, Map<String, String> pages) {
    String name = command.qualifiedName();
    String page = pages.get(name);
    if (page != null) {
      command
          .usageMessage()
          .sectionKeys(List.of(SECTION))
          .sectionMap(
              Map.of(SECTION, help -> page + "\n\nFull help: " + name + " " + HELP_ALL + "\n"));
    }
    for (CommandLine subcommand : command.subcommands().values()) {
      applyTo(subcommand.getCommandSpec(), pages);
    }
  }

  /** Returns the pages by the full name of their command, such as {@code lodestone backup get}. */
  static Map<String, String> pages() {
    Map<String, String> pages = new LinkedHashMap<>();
    for (String page : read().split("\n(?=" + USAGE + ")", -1)) {
      pages.put(page.substring(USAGE.length(), page.indexOf(" [OPTIONS]")), page.strip());
    }
    return pages;
  }

  private static String read() {
    try (InputStream file = ShortHelp.class.getResourceAsStream("short-help.txt")) {
      return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
