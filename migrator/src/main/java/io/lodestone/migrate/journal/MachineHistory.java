package io.lodestone.migrate.journal;

import com.google.common.base.Splitter;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MachineChange.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What a journal says about the changes to machines. Immutable. */
@NullMarked
public final class MachineHistory {
  private Optional<List<MachineChange>> plan = Optional.empty();
  private List<String> leftOut = List.of();
  private boolean done;

  /** In the order of the first attempts. */
  private final Map<MachineChange, String> statesBefore = new LinkedHashMap<>();

  private final Map<MachineChange, JournalEntry> newest = new LinkedHashMap<>();

  private MachineHistory() {}

  /**
   * Reads the entries of one journal.
   *
   * @throws IllegalArgumentException if an entry lacks a detail
   */
  public static MachineHistory of(List<JournalEntry> entries) {
    MachineHistory history = new MachineHistory();
    entries.forEach(history::add);
    return history;
  }

  private void add(JournalEntry entry) {
    switch (entry.event()) {
      case MACHINES_PLANNED -> {
        plan = Optional.of(parsePlan(entry.fact("changes")));
        leftOut = entry.facts().getOrDefault("leftOut", "").lines().toList();
      }
      case ENDED -> done = MigrationOutcome.DONE.name().equals(entry.facts().get("outcome"));
      case CHANGING_MACHINE -> {
        statesBefore.putIfAbsent(changeIn(entry), entry.fact("before"));
        newest.put(changeIn(entry), entry);
      }
      case CHANGED_MACHINE, RESTORING_MACHINE, RESTORED_MACHINE, SKIPPED_MACHINE ->
          newest.put(changeIn(entry), entry);
      // A change that was skipped before it began needs neither to be made nor to be undone.
      case ROLLING_BACK -> newest.keySet().retainAll(statesBefore.keySet());
      default -> {}
    }
  }

  private static MachineChange changeIn(JournalEntry entry) {
    return new MachineChange(Kind.valueOf(entry.fact("change")), entry.fact("member"));
  }

  private static List<MachineChange> parsePlan(String text) {
    List<MachineChange> changes = new ArrayList<>();
    for (String change : Splitter.on(',').omitEmptyStrings().split(text)) {
      List<String> parts = Splitter.on('=').limit(2).splitToList(change);
      if (parts.size() != 2) {
        throw new IllegalArgumentException("a planned change has no member");
      }
      changes.add(new MachineChange(Kind.valueOf(parts.get(0)), parts.get(1)));
    }
    return List.copyOf(changes);
  }

  /** The facts of the plan's entry. etcd allows no comma in a member's name. */
  public static Map<String, String> facts(List<MachineChange> plan, List<String> leftOut) {
    return Map.of(
        "leftOut",
        String.join("\n", leftOut),
        "changes",
        plan.stream().map(one -> one.kind() + "=" + one.member()).collect(Collectors.joining(",")));
  }

  /** The facts of an entry about one change. */
  public static Map<String, String> facts(MachineChange change, Map<String, String> details) {
    Map<String, String> facts = new HashMap<>(details);
    facts.put("change", change.kind().name());
    facts.put("member", change.member());
    return facts;
  }

  /** Empty if the migration does not change machines. */
  public Optional<List<MachineChange>> plan() {
    return plan;
  }

  /** Empty if the change was never attempted. */
  public Optional<String> stateBefore(MachineChange change) {
    return Optional.ofNullable(statesBefore.get(change));
  }

  /** Whether the change is complete, and its undo has not begun. */
  public boolean isApplied(MachineChange change) {
    return endsWith(change, Event.CHANGED_MACHINE);
  }

  /** Whether the newest entry about the change is of this type. */
  public boolean endsWith(MachineChange change, Event event) {
    JournalEntry last = newest.get(change);
    return last != null && last.event() == event;
  }

  /** The changes that were attempted and not undone: incomplete ones first, then the newest. */
  public List<MachineChange> toUndo() {
    List<MachineChange> changes = new ArrayList<>(statesBefore.keySet());
    changes.removeIf(change -> endsWith(change, Event.RESTORED_MACHINE));
    Collections.reverse(changes);
    changes.sort(Comparator.comparing(this::isApplied));
    return changes;
  }

  public boolean hasRetiredOldMembers() {
    List<MachineChange> retirements =
        plan.orElse(List.of()).stream().filter(one -> one.kind() == Kind.RETIRE_MEMBER).toList();
    return !retirements.isEmpty() && retirements.stream().allMatch(this::isApplied);
  }

  /** Describes what the plan does not carry over to the new machines. */
  public List<String> leftOut() {
    return leftOut;
  }

  /** Describes each step that was given up, and once the cluster has moved, what was left out. */
  public List<String> leftToDo() {
    return done ? Stream.concat(skipped().stream(), leftOut.stream()).toList() : skipped();
  }

  /** Describes each step that was given up. */
  public List<String> skipped() {
    return newest.values().stream()
        .filter(entry -> entry.event() == Event.SKIPPED_MACHINE)
        .map(entry -> entry.facts().getOrDefault("message", entry.fact("member")))
        .toList();
  }
}
