package io.lodestone.kubernetes.apply;

import io.lodestone.api.Remedy;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a restore has done with one object, or would do in a dry run.
 *
 * @param note the reason, or what is left to do; may be empty
 * @param remedies what the note advises
 */
public record ObjectOutcome(
    ObjectRef object, RestoreAction action, String note, List<Remedy> remedies) {
  public ObjectOutcome {
    remedies = List.copyOf(remedies);
  }

  public ObjectOutcome(ObjectRef object, RestoreAction action, String note) {
    this(object, action, note, List.of());
  }

  /** What was done. */
  public enum RestoreAction {
    CREATED,
    OVERWRITTEN,
    /** The cluster has the object as the backup has it. */
    SAME,
    /** The cluster has another version, which stays. */
    KEPT,
    /** Left out on purpose. */
    SKIPPED,
    FAILED
  }

  ObjectOutcome withNote(String more) {
    return withNote(more, List.of());
  }

  ObjectOutcome withNote(String more, List<Remedy> advised) {
    return new ObjectOutcome(
        object,
        action,
        note.isEmpty() || more.isEmpty() ? note + more : note + "; " + more,
        Stream.concat(remedies.stream(), advised.stream()).toList());
  }
}
