package io.lodestone.console.action;

import io.lodestone.api.KeyText;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.Deletion;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.Undo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The point from which an action brings keys or objects back. The parameter {@code at} means what
 * it does on the command line, and {@code deletion} names a deletion by the revision before it.
 * Only the restore knows which deletion a phrase means, or no point at all. Immutable.
 *
 * @param at the target as the command line takes it; empty for the newest state
 * @param warnings what a person must know about this choice
 */
@NullMarked
record RestorePoint(Lineage lineage, RecoveryTarget target, String at, List<String> warnings) {
  /** Names the deletions that a preview has shown, if no single point names them all. */
  static final String SHOWN_DELETIONS = "undoes";

  static RestorePoint of(Cluster cluster, Parameters parameters) throws IOException {
    RecoveryTarget target =
        parameters
            .number("deletion")
            .map(before -> RecoveryTarget.of(Undo.ofDeletionFrom(before + 1)))
            .or(() -> Moment.target(cluster, parameters, "at"))
            .orElse(RecoveryTarget.NEWEST);
    if (target.undo().isEmpty() && DeletionChoice.of(target).isPresent()) {
      Lineage current = cluster.resolver(parameters).current();
      return new RestorePoint(current, target, parameters.required("at"), List.of());
    }
    List<String> warnings = new ArrayList<>();
    Moment moment = Moment.toRestore(cluster, parameters, target, warnings::add);
    if (target.equals(RecoveryTarget.NEWEST)) {
      return new RestorePoint(moment.lineage(), target, "", warnings);
    }
    return target.undo().isPresent()
        ? of(moment.lineage(), target.undo().get(), warnings)
        : of(moment.lineage(), moment.revision(), warnings);
  }

  static RestorePoint of(Lineage lineage, Undo undo, List<String> warnings) {
    return new RestorePoint(lineage, RecoveryTarget.of(undo), undo.toString(), warnings);
  }

  private static RestorePoint of(Lineage lineage, long revision, List<String> warnings) {
    return new RestorePoint(
        lineage, RecoveryTarget.of(revision), Long.toString(revision), warnings);
  }

  /**
   * Returns the point that means for good what a restore has found at this one.
   *
   * @param undo present if one undo names all that it brings back
   */
  RestorePoint resolved(Lineage found, long revision, List<Deletion> undone, Optional<Undo> undo) {
    if (target.revision().isPresent()) {
      return this;
    }
    if (undo.isPresent()) {
      return of(found, undo.get(), warnings);
    }
    return undone.isEmpty() ? of(found, revision, warnings) : this;
  }

  /** Returns the parameters with which the action does what its preview shows. */
  Map<String, String> pinned(List<Deletion> undone) {
    return Map.of(
        "at",
        at,
        "deletion",
        "",
        "lineage",
        lineage.toString(),
        SHOWN_DELETIONS,
        target.revision().isPresent() ? "" : names(undone));
  }

  /** Fails if a preview has shown other deletions than these. */
  static void requireShown(Parameters parameters, List<Deletion> undone) {
    if (parameters
        .text(SHOWN_DELETIONS)
        .filter(shown -> !shown.equals(names(undone)))
        .isPresent()) {
      throw RequestException.conflict(
          "nothing was changed, because this now means other deletions than the preview showed",
          "open the preview again");
    }
  }

  private static String names(List<Deletion> deletions) {
    return deletions.stream().map(one -> one.undo().toString()).collect(Collectors.joining(", "));
  }

  /** Such as {@code as of revision 4,711}. */
  String label() {
    if (target.undo().filter(undo -> undo.kind() == Undo.Kind.CHANGE).isPresent()) {
      return "from before revision " + Formats.number(target.undo().get().first());
    }
    if (DeletionChoice.of(target).isPresent()) {
      return "from before their deletion";
    }
    return target.revision().isPresent()
        ? "as of revision " + Formats.number(target.revision().getAsLong())
        : "from the backup";
  }

  /** Returns the parameters for a resolver that stays in this point's lineage. */
  Parameters inLineage() {
    return new Parameters(Map.of("lineage", lineage.toString()));
  }

  /** Sentences for the preview: these warnings, those of the plan, and the backup's lag. */
  List<String> notes(Cluster cluster, List<String> planned) throws IOException {
    Set<String> notes = new LinkedHashSet<>(planned);
    notes.addAll(warnings);
    Moment.newest(cluster, lineage).lag(cluster).ifPresent(notes::add);
    return notes.stream().map(note -> Formats.sentence(KeyText.visible(note))).distinct().toList();
  }
}
