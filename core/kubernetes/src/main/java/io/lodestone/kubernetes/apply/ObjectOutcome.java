package io.lodestone.kubernetes.apply;

import io.lodestone.api.Remedy;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a restore has done with one object, or would do in a dry run.
 *
 * @param note the reason, or what is left to do; may be empty
 * @param remedies what the note advises
 * @param next what a person must still do before the object works; the note says it too
 * @param isFlawed whether the note says that the object differs from what it was
 */
public record ObjectOutcome(
    ObjectRef object,
    RestoreAction action,
    String note,
    List<Remedy> remedies,
    Optional<String> next,
    boolean isFlawed) {
  public ObjectOutcome {
    remedies = List.copyOf(remedies);
  }

  public ObjectOutcome(ObjectRef object, RestoreAction action, String note, List<Remedy> remedies) {
    this(object, action, note, remedies, Optional.empty(), false);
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

  /** Whether the cluster has the object as it was, or creates it again by itself. */
  public boolean isBack() {
    return isInCluster() ? !isFlawed : returnsByItself();
  }

  /** Whether the cluster has the backup's version, perhaps with a flaw. */
  boolean isInCluster() {
    return switch (action) {
      case CREATED, OVERWRITTEN, SAME -> true;
      case KEPT, SKIPPED, FAILED -> false;
    };
  }

  /** Whether the object was left out because the cluster creates it again. */
  public boolean returnsByItself() {
    return action == RestoreAction.SKIPPED
        && (note.startsWith(ApplyPlan.MANAGED_BY) || note.startsWith(ApplyPlan.AUTOMATIC));
  }

  ObjectOutcome withNote(String more) {
    String both = note.isEmpty() || more.isEmpty() ? note + more : note + "; " + more;
    return new ObjectOutcome(object, action, both, remedies, next, isFlawed);
  }

  ObjectOutcome withFlaw(String flaw) {
    return withFlaw(flaw, List.of());
  }

  ObjectOutcome withFlaw(String flaw, List<Remedy> advised) {
    List<Remedy> all = Stream.concat(remedies.stream(), advised.stream()).toList();
    return new ObjectOutcome(object, action, note, all, next, true).withNote(flaw);
  }

  ObjectOutcome withNext(String step) {
    return new ObjectOutcome(
            object, action, note, remedies, Optional.of(object + ": " + step), true)
        .withNote(step);
  }
}
