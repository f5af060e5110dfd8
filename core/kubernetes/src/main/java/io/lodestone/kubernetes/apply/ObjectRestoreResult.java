package io.lodestone.kubernetes.apply;

import com.google.common.collect.ImmutableMap;
import io.lodestone.api.Quantities;
import io.lodestone.api.Remedy;
import io.lodestone.api.Shortfall;
import io.lodestone.kubernetes.apply.ObjectOutcome.RestoreAction;
import io.lodestone.kubernetes.client.ApiPath;
import io.lodestone.kubernetes.remedy.ObjectRemedy;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * What an {@link ObjectRestore} has done, or would do. Immutable.
 *
 * @param counts the number of objects for each action that occurred
 * @param written the objects that were created or overwritten
 * @param unfinished the objects that are not back as they were
 * @param notInBackup the named objects that the backup lacks at this point
 * @param absentOwners the namespaces and CRDs that some objects need, and that are neither in the
 *     cluster nor selected
 * @param damage present if damage in the backup may have hidden objects of the undo
 */
@NullMarked
public record ObjectRestoreResult(
    Map<RestoreAction, Long> counts,
    Map<ObjectRef, ApiPath> written,
    List<ObjectOutcome> unfinished,
    List<ObjectRef> notInBackup,
    List<ObjectRef> absentOwners,
    Optional<Shortfall> damage) {
  private static final int MOST_NAMED = 3;

  public ObjectRestoreResult {
    counts = ImmutableMap.copyOf(counts);
    written = ImmutableMap.copyOf(written);
    unfinished = List.copyOf(unfinished);
    notInBackup = List.copyOf(notInBackup);
    absentOwners = List.copyOf(absentOwners);
  }

  public long count(RestoreAction action) {
    return counts.getOrDefault(action, 0L);
  }

  /** Returns one shortfall for each kind of cause, however many objects have it. */
  List<Shortfall> shortfalls() {
    List<Shortfall> all = new ArrayList<>();
    for (ObjectRef owner : absentOwners) {
      all.add(
          new Shortfall(
              "some objects need " + owner + ", which is neither in the cluster nor selected",
              "undo its deletion too, or create it; then run this again"));
    }
    add(all, "not restored", with(RestoreAction.FAILED), "fix the causes, and run this again");
    add(
        all,
        "kept in another version",
        with(RestoreAction.KEPT),
        "check which version you want",
        ObjectRemedy.OVERWRITE);
    add(all, "skipped", with(RestoreAction.SKIPPED), "name each one that you want back");
    add(
        all,
        "back, but not as before",
        notes(ObjectOutcome::isInCluster),
        "the list of objects says what each one lacks");
    add(
        all,
        "not in the backup at this point",
        notInBackup.stream().map(ObjectRef::toString).toList(),
        "check the names, or choose another point");
    damage.ifPresent(all::add);
    if (counts.isEmpty() && notInBackup.isEmpty()) {
      all.add(
          new Shortfall(
              "the backup has none of the selected objects at this point",
              "check the namespace and the point"));
    }
    return all;
  }

  private List<String> with(RestoreAction action) {
    return notes(outcome -> outcome.action() == action);
  }

  private List<String> notes(Predicate<ObjectOutcome> wanted) {
    return unfinished.stream().filter(wanted).map(one -> one.object() + ": " + one.note()).toList();
  }

  private static void add(
      List<Shortfall> all, String state, List<String> objects, String hint, Remedy... remedies) {
    if (!objects.isEmpty()) {
      all.add(new Shortfall(describe(state, objects), hint, remedies));
    }
  }

  /** Returns, for example, "5 objects are skipped (a; b; c; and 2 more)". */
  static String describe(String state, List<String> objects) {
    int named = Math.min(objects.size(), MOST_NAMED);
    return Quantities.count(objects.size(), "object")
        + (objects.size() == 1 ? " is " : " are ")
        + state
        + " ("
        + String.join("; ", objects.subList(0, named))
        + (objects.size() > named ? "; and " + (objects.size() - named) + " more)" : ")");
  }
}
