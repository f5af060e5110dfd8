package io.lodestone.console.action;

import io.lodestone.api.KeyText;
import io.lodestone.console.action.ActionPlan.Item;
import io.lodestone.console.text.Formats;
import io.lodestone.kubernetes.apply.ObjectOutcome;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Counts what a restore does with objects, and keeps the first ones. Confined to one thread. */
@NullMarked
final class ObjectOutcomes {
  private final Map<RestoreAction, Long> counts = new EnumMap<>(RestoreAction.class);
  private final List<Item> first = new ArrayList<>();

  void add(ObjectOutcome outcome) {
    counts.merge(outcome.action(), 1L, Long::sum);
    Item item =
        new Item(
            Formats.words(outcome.action()),
            KeyText.visible(outcome.object().toString()),
            KeyText.visible(outcome.note()));
    if (first.size() < ActionPlan.MOST_ITEMS) {
      first.add(item);
    }
  }

  long total() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  List<Item> first() {
    return first;
  }

  String summary() {
    return counts.entrySet().stream()
        .map(count -> count.getValue() + " " + Formats.words(count.getKey()))
        .collect(Collectors.joining(", "));
  }
}
