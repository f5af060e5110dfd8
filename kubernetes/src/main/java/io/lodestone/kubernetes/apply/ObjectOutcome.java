package io.lodestone.kubernetes.apply;

import io.lodestone.kubernetes.resource.ObjectRef;

/**
 * What a restore has done with one object, or would do in a dry run.
 *
 * @param note the reason, or what is left to do; may be empty
 */
public record ObjectOutcome(ObjectRef object, RestoreAction action, String note) {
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
    return new ObjectOutcome(
        object, action, note.isEmpty() || more.isEmpty() ? note + more : note + "; " + more);
  }
}
