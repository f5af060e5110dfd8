package io.lodestone.ctl.command;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.FlagParser;
import io.lodestone.ctl.syntax.ParsedArguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command that a command line names, found as Go's cobra finds it: flags may stand before and
 * between the names. Immutable.
 *
 * @param nodes from the root to the command
 * @param rest the words without the names of the commands
 */
public record CommandPath(List<CommandNode> nodes, List<Argument> rest) {
  public CommandPath {
    nodes = List.copyOf(nodes);
    rest = List.copyOf(rest);
  }

  public static CommandPath find(CommandNode root, List<Argument> words) {
    CommandPath path = new CommandPath(List.of(root), words);
    for (Optional<CommandPath> deeper = path.deeper(); deeper.isPresent(); deeper = path.deeper()) {
      path = deeper.get();
    }
    return path;
  }

  private Optional<CommandPath> deeper() {
    return firstOperand()
        .flatMap(
            at ->
                command()
                    .child(rest.get(at).text())
                    .map(
                        child -> {
                          List<Argument> others = new ArrayList<>(rest);
                          others.remove((int) at);
                          return new CommandPath(
                              Stream.concat(nodes.stream(), Stream.of(child)).toList(), others);
                        }));
  }

  /**
   * The first word that is neither a flag nor its value, if it does not name a command below this
   * one.
   */
  public Optional<String> unknownCommand() {
    return firstOperand().map(at -> rest.get(at).text());
  }

  private Optional<Integer> firstOperand() {
    int at = 0;
    while (at < rest.size() && !rest.get(at).text().equals("--")) {
      Argument word = rest.get(at);
      if (!word.isDashed() && !word.bytes().isEmpty()) {
        return Optional.of(at);
      }
      at += takesNextWord(word) ? 2 : 1;
    }
    return Optional.empty();
  }

  /** Whether the word is a flag whose value follows. A flag that is not known counts as one. */
  public boolean takesNextWord(Argument word) {
    String text = word.text();
    return word.isDashed()
        && !text.contains("=")
        && (text.startsWith("--") || text.length() == 2)
        && flags().stream()
            .noneMatch(
                flag ->
                    flag.kind() == CtlFlag.Kind.SWITCH
                        && (text.equals("--" + flag.name()) || text.equals("-" + flag.letter())));
  }

  public CommandNode command() {
    return Iterables.getLast(nodes);
  }

  /** The names below the root, such as {@code lease grant}. */
  public String name() {
    return nodes.stream().skip(1).map(CommandNode::name).collect(Collectors.joining(" "));
  }

  /** The command's own flags, then those of the groups above it. */
  public List<CtlFlag> flags() {
    return Lists.reverse(nodes).stream().flatMap(node -> node.flags().stream()).toList();
  }

  /** The flags of the groups above the command; for the root, its own. */
  List<CtlFlag> inheritedFlags() {
    return nodes.stream()
        .limit(Math.max(1, nodes.size() - 1))
        .flatMap(node -> node.flags().stream())
        .toList();
  }

  public ParsedArguments parse() {
    return FlagParser.parse(flags(), rest);
  }
}
