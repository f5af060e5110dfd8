package io.lodestone.console.action;

import io.lodestone.api.KeyText;
import io.lodestone.console.action.ActionPlan.Item;
import io.lodestone.console.text.Formats;
import io.lodestone.kubernetes.apply.ObjectOutcome;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Counts what a restore does with objects, and keeps the first ones. Confined to one thread. */
@NullMarked
final class ObjectOutcomes {
  private static final int MOST_MISSING = 20;

  private final Map<RestoreAction, Long> counts = new EnumMap<>(RestoreAction.class);
  private final List<Item> first = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();
  private final List<String> next = new ArrayList<>();
  private long unnamed;
  private String firstFailure = "";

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
    if (outcome.action() == RestoreAction.FAILED && firstFailure.isEmpty()) {
      firstFailure = item.name() + ": " + item.note();
    }
    if (!isBack(outcome)) {
      addMissing(item.name() + " (" + item.result() + "): " + item.note());
    }
    outcome.next().map(KeyText::visible).ifPresent(next::add);
  }

  /** Notes that the restore's point lies within the deletion of this namespace or CRD. */
  void addHalfDeleted(ObjectRef owner) {
    addMissing(
        KeyText.visible(owner.toString())
            + " was already being deleted at this point, so its objects may be missing");
    next.add("bring it back from the point 'before the last deletion'");
  }

  private void addMissing(String text) {
    if (missing.size() < MOST_MISSING) {
      missing.add(text);
    } else {
      unnamed++;
    }
  }

  private static boolean isBack(ObjectOutcome outcome) {
    return switch (outcome.action()) {
      case CREATED, OVERWRITTEN, SAME -> true;
      case KEPT, FAILED -> false;
      case SKIPPED -> outcome.returnsByItself();
    };
  }

  boolean isEmpty() {
    return counts.isEmpty();
  }

  long total() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  List<Item> first() {
    return first;
  }

  /** The first object that has failed, with the reason; empty if none has. */
  String firstFailure() {
    return firstFailure;
  }

  String summary() {
    return counts.entrySet().stream()
        .map(count -> count.getValue() + " " + Formats.words(count.getKey()))
        .collect(Collectors.joining(", "));
  }

  Remainder remainder() {
    List<String> all = new ArrayList<>(missing);
    if (unnamed > 0) {
      all.add("and " + Formats.count(unnamed, "more object"));
    }
    List<String> steps = new ArrayList<>();
    if (counts.containsKey(RestoreAction.KEPT)) {
      steps.add("to change the kept objects back too, go back and check 'Also overwrite'");
    }
    steps.addAll(next);
    return new Remainder(all, steps);
  }
}
