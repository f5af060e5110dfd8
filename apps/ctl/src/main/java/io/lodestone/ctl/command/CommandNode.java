package io.lodestone.ctl.command;

import io.lodestone.ctl.syntax.CtlFlag;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The definition of a command, or of a group of commands. Immutable.
 *
 * @param operands what follows the name, for the help
 * @param flags those of a group also hold for its commands
 * @param action empty for a group
 */
public record CommandNode(
    String name,
    String operands,
    String summary,
    List<CtlFlag> flags,
    List<CommandNode> children,
    Optional<Action> action,
    Reach reach) {
  /** What a command does. */
  @FunctionalInterface
  public interface Action {
    void run(Invocation call) throws IOException, InterruptedException;
  }

  /** What a command talks to. */
  public enum Reach {
    CLUSTER,
    /** The cluster, or with {@code --at} a repository. */
    CLUSTER_OR_BACKUP,
    /** Neither; such a command reads no variables. */
    NOTHING
  }

  public CommandNode {
    flags = List.copyOf(flags);
    children = List.copyOf(children);
  }

  /**
   * Defines a command that reaches the cluster.
   *
   * @param usage the name, and after a blank its operands
   */
  public static CommandNode command(String usage, String summary, Action action, CtlFlag... flags) {
    String[] parts = (usage + " ").split(" ", 2);
    return new CommandNode(
        parts[0],
        parts[1].strip(),
        summary,
        List.of(flags),
        List.of(),
        Optional.of(action),
        Reach.CLUSTER);
  }

  public static CommandNode group(String name, String summary, CommandNode... children) {
    return new CommandNode(
        name, "COMMAND", summary, List.of(), List.of(children), Optional.empty(), Reach.NOTHING);
  }

  public CommandNode withFlags(List<CtlFlag> others) {
    return new CommandNode(name, operands, summary, others, children, action, reach);
  }

  public CommandNode withChildren(List<CommandNode> others) {
    return new CommandNode(name, operands, summary, flags, others, action, reach);
  }

  public CommandNode withAction(Action other) {
    return new CommandNode(name, operands, summary, flags, children, Optional.of(other), reach);
  }

  public CommandNode reaching(Reach other) {
    return new CommandNode(name, operands, summary, flags, children, action, other);
  }

  /** The command of this name, or else the only one whose name begins so. */
  Optional<CommandNode> child(String typed) {
    List<CommandNode> beginning =
        children.stream().filter(child -> child.name.startsWith(typed)).toList();
    return beginning.stream()
        .filter(child -> beginning.size() == 1 || child.name.equals(typed))
        .findFirst();
  }
}
