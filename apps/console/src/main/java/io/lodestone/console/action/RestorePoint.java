package io.lodestone.console.action;

import io.lodestone.api.KeyText;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.LineageResolver;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.deletions.DeletionChoice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The point from which an action brings keys or objects back. The parameter {@code deletion} names
 * a deletion by the revision before it. Otherwise {@code at} means what it does on the command
 * line. Immutable.
 *
 * @param undoesDeletion whether each key comes back in its last state before the deletion that
 *     began right after the moment
 * @param warnings what a person must know about this choice
 */
@NullMarked
record RestorePoint(Moment moment, boolean undoesDeletion, List<String> warnings) {
  private static final RecoveryTarget LAST_DELETION =
      RecoveryTarget.beforeLast(RecoveryTarget.Incident.DELETION);

  /** Finds the deletion of the action's own keys or objects that a target means, if any. */
  interface Selection {
    Optional<Deletion> deletion(LineageResolver resolver, RecoveryTarget target) throws IOException;
  }

  static RestorePoint of(Cluster cluster, Parameters parameters, Selection selection)
      throws IOException {
    List<String> warnings = new ArrayList<>();
    Optional<Long> named = parameters.number("deletion");
    if (named.isPresent()) {
      RecoveryTarget before = RecoveryTarget.of(named.get());
      return new RestorePoint(
          Moment.toRestore(cluster, parameters, before, warnings::add), true, warnings);
    }
    RecoveryTarget target = Moment.target(cluster, parameters, "at").orElse(RecoveryTarget.NEWEST);
    if (DeletionChoice.of(target).isPresent()) {
      Optional<Deletion> own = selection.deletion(cluster.resolver(parameters), target);
      if (own.isPresent()) {
        return before(own.get());
      }
      warnings.add(
          "the backup has no deletion of what you have selected, so this is the point before the cluster's last mass deletion");
    }
    Moment moment = Moment.toRestore(cluster, parameters, target, warnings::add);
    Optional<Deletion> gone =
        target.equals(RecoveryTarget.NEWEST)
            ? selection.deletion(cluster.resolver(parameters), target)
            : Optional.empty();
    return gone.map(RestorePoint::before).orElse(new RestorePoint(moment, false, warnings));
  }

  private static RestorePoint before(Deletion deletion) {
    return new RestorePoint(
        new Moment(deletion.lineage(), deletion.before(), Optional.empty()),
        true,
        deletion.doubts());
  }

  /** The parameters that name this point for good. */
  Map<String, String> pinned() {
    return Map.of(
        undoesDeletion ? "deletion" : "at",
        Long.toString(moment.revision()),
        "lineage",
        moment.lineage().toString());
  }

  /** Such as {@code as of revision 4,711}. */
  String label() {
    return undoesDeletion ? "from before their deletion" : "as of " + moment.label();
  }

  /** The parameters for a resolver that stays in this point's lineage. */
  Parameters lineage() {
    return new Parameters(Map.of("lineage", moment.lineage().toString()));
  }

  /**
   * The value of {@code --at} for the same point. A revision lacks the changes that were made while
   * the deletion went on, so the last deletion is named as such.
   */
  String forCommand(Cluster cluster, Selection selection) throws IOException {
    boolean isLast =
        undoesDeletion
            && selection
                .deletion(cluster.resolver(lineage()), LAST_DELETION)
                .filter(last -> last.before() == moment.revision())
                .filter(last -> last.last() > last.before() + 1)
                .isPresent();
    return isLast ? "before the last deletion" : Long.toString(moment.revision());
  }

  /** Sentences for the preview: these warnings, those of the plan, and the backup's lag. */
  List<String> notes(Cluster cluster, List<String> planned) throws IOException {
    Set<String> notes = new LinkedHashSet<>(planned);
    notes.addAll(warnings);
    moment.lag(cluster).ifPresent(notes::add);
    return notes.stream().map(note -> Formats.sentence(KeyText.visible(note))).toList();
  }
}
