package io.lodestone.cli.output;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Formats the full help of a command. The usage line names only the options that a command cannot
 * do without. The first line of a command's description is a sentence of its own, since lists of
 * commands show only that line. All further lines are joined and wrapped to the terminal's width.
 */
public final class HelpPage extends Help {
  public HelpPage(CommandSpec command, ColorScheme colors) {
    super(command, colors);
  }

  @Override
  protected Text createDetailedSynopsisGroupsText(Set<ArgSpec> shown) {
    Text unused = super.createDetailedSynopsisGroupsText(shown); // marks them as shown
    return text("");
  }

  @Override
  protected Text createDetailedSynopsisOptionsText(
      Collection<ArgSpec> shown,
      List<OptionSpec> options,
      Comparator<OptionSpec> order,
      boolean clustered) {
    Text usage = text("");
    for (OptionSpec option : options) {
      if (option.required() && !shown.contains(option)) {
        usage =
            usage
                .concat(" ")
                .concat(colorScheme().optionText(option.longestName()))
                .concat(colorScheme().optionParamText("=" + option.paramLabel()));
      }
    }
    return usage.concat(" [OPTIONS]");
  }

  @Override
  public String description(Object... parameters) {
    UsageMessageSpec usage = commandSpec().usageMessage();
    List<String> lines = List.of(usage.description());
    String[] paragraphs =
        lines.size() < 2
            ? lines.toArray(String[]::new)
            : new String[] {lines.get(0), String.join(" ", lines.subList(1, lines.size()))};
    return join(
            ansi(),
            usage.width(),
            usage.adjustLineBreaksForWideCJKCharacters(),
            paragraphs,
            new StringBuilder(),
            parameters)
        .toString();
  }

  /**
   * Returns the footer without wrapping its lines: an example that is broken into two lines could
   * not be copied.
   */
  @Override
  public String footer(Object... parameters) {
    return Arrays.stream(commandSpec().usageMessage().footer())
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  private Text text(String plain) {
    return colorScheme().ansi().text(plain);
  }
}
