package io.lodestone.console.action;

import io.lodestone.api.Harm;
import io.lodestone.console.keys.ValueDiff;
import io.lodestone.console.text.Link;
import io.lodestone.console.text.ShellCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What an action will do. Immutable.
 *
 * @param effects sentences about its results and its cost
 * @param items the first of the keys or objects that it concerns
 * @param moreItems how many further ones there are
 * @param harms what the user must accept
 * @param prerequisites other actions without which this one stays incomplete
 * @param notes which point was chosen, and what is uncertain about it
 * @param command does the same in a shell; empty if there is none
 */
public record ActionPlan(
    List<String> effects,
    List<Item> items,
    Optional<ValueDiff> diff,
    Optional<String> command,
    List<String> notes,
    long moreItems,
    List<Harm> harms,
    List<Prerequisite> prerequisites) {
  static final int MOST_ITEMS = 100;

  /** What will happen to one key or object. */
  public record Item(String result, String name, String note) {}

  /** The preview of another action, and what that brings back. */
  public record Prerequisite(String name, Link preview) {}

  static ActionPlan of(String... effects) {
    return new ActionPlan(
        List.of(effects),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        0,
        List.of(),
        List.of());
  }

  /** Lists the first of {@code total} items. */
  ActionPlan withItems(List<Item> first, long total) {
    return new ActionPlan(
        effects,
        List.copyOf(first),
        diff,
        command,
        notes,
        total - first.size(),
        harms,
        prerequisites);
  }

  ActionPlan withDiff(ValueDiff change) {
    return new ActionPlan(
        effects, items, Optional.of(change), command, notes, moreItems, harms, prerequisites);
  }

  ActionPlan withCommand(ShellCommand same) {
    return new ActionPlan(
        effects, items, diff, Optional.of(same.toString()), notes, moreItems, harms, prerequisites);
  }

  ActionPlan withNotes(List<String> sentences) {
    return new ActionPlan(
        effects, items, diff, command, List.copyOf(sentences), moreItems, harms, prerequisites);
  }

  ActionPlan withHarms(List<Harm> all) {
    return new ActionPlan(
        effects, items, diff, command, notes, moreItems, List.copyOf(all), prerequisites);
  }

  ActionPlan withPrerequisites(List<Prerequisite> all) {
    return new ActionPlan(effects, items, diff, command, notes, moreItems, harms, List.copyOf(all));
  }

  /** Returns the value of the parameter {@code accept} that covers all harms. */
  public String harmLabels() {
    return harms.stream()
        .map(harm -> harm.kind().label())
        .distinct()
        .collect(Collectors.joining(","));
  }
}
