package io.lodestone.backup.notify;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.backup.metrics.ClusterState;
import io.lodestone.backup.status.MachineFinding;
import io.lodestone.inspect.InspectionFinding;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.verdict.BackupVerdict;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the state of a cluster's backup into changes: what has broken, and what has healed, since
 * the last look. Confined to one thread.
 */
final class Alerts {
  private static final String BEHIND = Kind.BEHIND.label();
  private static final Set<String> MACHINE_KINDS =
      Stream.of(MachineFinding.Kind.values())
          .map(MachineFinding.Kind::label)
          .collect(Collectors.toUnmodifiableSet());

  private final ClusterMetrics state;
  private final Duration after;

  /** What is broken, by kind. */
  private final Map<String, Alert> open = new TreeMap<>();

  private Instant lastComplete;

  /** What can break, besides findings and tasks. Each has an alert rule. */
  enum Kind {
    BEHIND,
    DISK_RESERVE,
    INSPECTION;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Something that has broken or healed. */
  record Change(Notification.Event event, String kind, String text) {}

  private record Alert(String broken, String healed) {}

  Alerts(ClusterMetrics state, Duration after, Instant start) {
    this.state = state;
    this.after = after;
    this.lastComplete = start;
  }

  List<Change> look(Instant now) {
    boolean standby = state.state() == ClusterState.STANDBY;
    Map<String, Alert> present = new TreeMap<>();
    behind(now, standby).ifPresent(alert -> present.put(BEHIND, alert));
    addMachineFindings(present);
    if (standby) {
      // The agent that writes reports the rest. That this one cannot see it is no healing.
      open.keySet().removeIf(kind -> !kind.equals(BEHIND) && !MACHINE_KINDS.contains(kind));
    } else {
      addFindings(present);
    }
    List<Change> changes = new ArrayList<>();
    Maps.filterKeys(open, kind -> !present.containsKey(kind))
        .forEach(
            (kind, alert) ->
                changes.add(new Change(Notification.Event.HEALED, kind, alert.healed)));
    Maps.filterKeys(present, kind -> !open.containsKey(kind))
        .forEach(
            (kind, alert) ->
                changes.add(new Change(Notification.Event.BROKEN, kind, alert.broken)));
    open.clear();
    open.putAll(present);
    return changes;
  }

  /** Whether this agent writes a backup that could be restored, and nothing was broken. */
  boolean isWell() {
    return open.isEmpty() && state.durableAt().isPresent();
  }

  /** Goes by what is stored, so that an agent that starts and fails by turns counts as failing. */
  private Optional<Alert> behind(Instant now, boolean standby) {
    Instant complete = standby ? now : state.durableAt().orElse(lastComplete);
    lastComplete = Comparators.max(lastComplete, complete);
    if (Duration.between(lastComplete, now).compareTo(after) < 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Alert(
            "nothing has been backed up since "
                + lastComplete.truncatedTo(ChronoUnit.SECONDS)
                + ": "
                + state.causeOfDelay(),
            "the backup is up to date again"));
  }

  /** Each agent reports its own machine, also while another one writes. */
  private void addMachineFindings(Map<String, Alert> present) {
    for (MachineFinding finding : state.machineFindings()) {
      String text = finding.remark().text();
      present.putIfAbsent(
          finding.kind().label(),
          new Alert(text + "; " + finding.remark().hint(), "resolved: " + text));
    }
  }

  private void addFindings(Map<String, Alert> present) {
    state
        .lowDisk()
        .ifPresent(
            text ->
                present.put(
                    Kind.DISK_RESERVE.label(), new Alert(text, "the disks have room again")));
    for (BackupVerdict.Finding finding :
        state.verdict().map(BackupVerdict::findings).orElse(List.of())) {
      if (finding.kind().isProblem()) {
        present.putIfAbsent(
            finding.kind().label(),
            new Alert(finding.text() + "; " + finding.hint(), "resolved: " + finding.text()));
      }
    }
    state
        .failedTasks()
        .forEach(
            (task, reason) ->
                present.put(
                    "task_" + task.label(),
                    new Alert(
                        "the task " + task.label() + " failed: " + reason,
                        "the task " + task.label() + " is succeeding again")));
    List<String> problems =
        state.inspection().stream()
            .flatMap(run -> run.entries().stream())
            .map(InspectionRun.Entry::finding)
            .filter(finding -> finding.verdict() == InspectionFinding.Verdict.PROBLEM)
            .map(finding -> finding.subject() + ": " + finding.seen())
            .toList();
    if (!problems.isEmpty()) {
      present.put(
          Kind.INSPECTION.label(),
          new Alert(
              "an inspection found: " + String.join("; ", problems),
              "the last inspection found no problems"));
    }
  }
}
