package io.lodestone.repository.deletions;

import static io.lodestone.repository.deletions.DeletionWindow.NEARBY;

import com.google.common.collect.Lists;
import io.lodestone.repository.deletions.AmbiguousDeletionException.Candidate;
import io.lodestone.repository.source.RecoveryTarget.Incident;
import io.lodestone.repository.source.Undo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides which deletion of a window a phrase means, and refuses if it may as well mean another
 * that has left keys missing. docs/reference/deletions.md has the rules. Used once.
 */
final class DeletionChooser {
  private static final long LARGE = DeletionRule.DEFAULT.atLeast();
  private static final int MOST_LISTED = 8;

  private final DeletionWindow window;

  /** Empty if the person has named no point. */
  private final Optional<Incident> phrase;

  /** The window's deletions, the latest first. */
  private final List<Burst> seen;

  DeletionChooser(DeletionWindow window, Optional<Incident> phrase) throws IOException {
    this.window = window;
    this.seen = Lists.reverse(window.burstsFrom(0));
    this.phrase = phrase;
  }

  /**
   * Returns empty if the window has no deletion, or if earlier revisions could change the answer.
   *
   * @param isWhole whether there are no earlier revisions to read
   */
  Optional<Deletion> choose(boolean isWhole) throws IOException {
    int chosen = -1;
    boolean isSettled = false;
    for (int i = 0; !isSettled && i < seen.size(); i++) {
      Burst deletion = seen.get(i);
      if (chosen >= 0 && !isLarge(deletion) && deletion.keys <= 2 * seen.get(chosen).keys) {
        continue;
      }
      if (chosen >= 0 && deletion.wasUndoneBefore(seen.get(chosen).first)) {
        isSettled = true;
      } else if (window.isWanted(deletion)) {
        chosen = i;
        isSettled = !phrase.equals(Optional.of(Incident.MASS_DELETION)) || isLarge(deletion);
      }
    }
    return chosen >= 0
            && (isWhole || (isSettled && window.writer.hasLeadUpTo(seen.get(chosen), NEARBY)))
        ? Optional.of(withoutRivals(chosen))
        : Optional.empty();
  }

  private static boolean isLarge(Burst deletion) {
    return deletion.keys >= LARGE || deletion.hasHead;
  }

  private Deletion withoutRivals(int index) throws IOException {
    Burst chosen = seen.get(index);
    List<Burst> rivals = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    Burst earliest = chosen;
    boolean looksFar = phrase.isEmpty() && !chosen.hasHead;
    for (int i = 0; i < seen.size(); i++) {
      Burst other = seen.get(i);
      boolean isNear = i <= index || earliest.start.since(other.end).compareTo(NEARBY) < 0;
      if (!isNear && (!looksFar || rivals.size() >= MOST_LISTED)) {
        break;
      }
      if (i == index || other.missing() == 0) {
        continue;
      }
      if (isRival(other, chosen, isNear)) {
        if (rivals.size() >= MOST_LISTED || window.isWanted(other)) {
          rivals.add(other);
          earliest = isNear && i > index ? other : earliest;
        }
      } else if (isNear && (i == 0 || i == index + 1) && window.isWanted(other)) {
        notes.add(leftOut(other.describe(window.log), i < index ? "later" : "shortly before"));
      }
    }
    if (!rivals.isEmpty()) {
      throw ambiguous(chosen, rivals, earliest);
    }
    Deletion deletion = chosen.describe(window.log, notes.toArray(String[]::new));
    if (window.mayBeginInDamage(chosen)) {
      throw new AmbiguousDeletionException(
          DeletionWindow.BEGINS_IN_DAMAGE, List.of(deletion.toCandidate(", after the damage")));
    }
    return deletion;
  }

  private boolean isRival(Burst other, Burst chosen, boolean isNear) {
    if (phrase.isEmpty() && chosen.missing() == 0) {
      return true; // The chosen one alone would bring nothing back.
    }
    return isNear
        ? other.missing() >= Bursts.STEP_KEYS || 3 * other.missing() >= chosen.keys
        : 2 * other.missing() >= chosen.keys;
  }

  private static String leftOut(Deletion other, String when) {
    return "this leaves out what was deleted %s: %s; '%s' means that"
        .formatted(when, Deletion.list(other.first(), other.keys()), other.undo());
  }

  /** Lists each deletion, and then those that are close in time as one. */
  private AmbiguousDeletionException ambiguous(Burst chosen, List<Burst> rivals, Burst earliest) {
    List<Burst> listed = new ArrayList<>(rivals.subList(0, Math.min(rivals.size(), MOST_LISTED)));
    listed.add(chosen);
    listed.sort(Comparator.comparingLong((Burst one) -> one.last).reversed());
    List<Candidate> candidates = new ArrayList<>();
    for (Burst one : listed) {
      candidates.add(
          one.describe(window.log).toCandidate(one.missing() == 0 ? ", back already" : ""));
    }
    if (earliest != listed.get(0)) {
      Undo all = Undo.ofDeletions(earliest.first, listed.get(0).last);
      String text =
          "all that was deleted from revision " + all.first() + " to " + listed.get(0).last;
      candidates.add(new Candidate(candidates.get(0).lineage(), all.toString(), text));
    }
    return new AmbiguousDeletionException(
        "several deletions of what you have selected may be meant", candidates);
  }
}
