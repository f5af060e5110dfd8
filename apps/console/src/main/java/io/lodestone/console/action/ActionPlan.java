package io.lodestone.console.action;

import io.lodestone.console.keys.ValueDiff;
import io.lodestone.console.text.ShellCommand;
import java.util.List;
import java.util.Optional;

/**
 * What an action will do. Immutable.
 *
 * @param effects sentences about its results and its cost
 * @param items the first of the keys or objects that it concerns
 * @param notes which point was chosen, and what is uncertain about it
 * @param command does the same in a shell; empty if there is none
 */
public record ActionPlan(
    List<String> effects,
    List<Item> items,
    Optional<ValueDiff> diff,
    Optional<String> command,
    List<String> notes) {
  static final int MOST_ITEMS = 100;

  /** What will happen to one key or object. */
  public record Item(String result, String name, String note) {}

  static ActionPlan of(String... effects) {
    return new ActionPlan(
        List.of(effects), List.of(), Optional.empty(), Optional.empty(), List.of());
  }

  ActionPlan withItems(List<Item> first) {
    return new ActionPlan(effects, List.copyOf(first), diff, command, notes);
  }

  ActionPlan withDiff(ValueDiff change) {
    return new ActionPlan(effects, items, Optional.of(change), command, notes);
  }

  ActionPlan withCommand(ShellCommand same) {
    return new ActionPlan(effects, items, diff, Optional.of(same.toString()), notes);
  }

  ActionPlan withNotes(List<String> sentences) {
    return new ActionPlan(effects, items, diff, command, List.copyOf(sentences));
  }
}
