package io.lodestone.repository.deletions;

import io.lodestone.repository.Undo;
import io.lodestone.repository.deletions.AmbiguousDeletionException.Candidate;
import io.lodestone.repository.deletions.DeletionChoice.Phrase;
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
  private final DeletionWindow.Cursor cursor;
  private final Phrase phrase;

  /** The deletions that were read so far, the latest first. */
  private final List<DeletionSummary> seen = new ArrayList<>();

  DeletionChooser(DeletionWindow window, Phrase phrase) throws IOException {
    this.window = window;
    this.cursor = window.backwards(window.bursts());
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
    for (int i = 0; !isSettled && has(i); i++) {
      DeletionSummary deletion = seen.get(i);
      if (chosen >= 0 && deletion.wasUndoneBefore(seen.get(chosen).burst().first())) {
        isSettled = true;
      } else if ((chosen < 0 || isLarge(deletion) || deletion.keys() > 2 * seen.get(chosen).keys())
          && window.isWanted(deletion)) {
        chosen = i;
        isSettled = phrase != Phrase.LAST_LARGE || isLarge(deletion);
      }
    }
    return chosen >= 0 && (isWhole || (isSettled && window.isFarFromStart(seen.get(chosen))))
        ? Optional.of(withoutRivals(chosen))
        : Optional.empty();
  }

  private boolean has(int index) throws IOException {
    if (index == seen.size()) {
      cursor.previous().ifPresent(seen::add);
    }
    return index < seen.size();
  }

  private static boolean isLarge(DeletionSummary deletion) {
    return deletion.keys() >= LARGE || deletion.hasHead();
  }

  private Deletion withoutRivals(int index) throws IOException {
    DeletionSummary chosen = seen.get(index);
    List<DeletionSummary> rivals = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    DeletionSummary earliest = chosen;
    boolean looksFar = phrase == Phrase.NONE && !chosen.hasHead();
    for (int i = 0; has(i); i++) {
      DeletionSummary other = seen.get(i);
      boolean isNear = i <= index || window.isNear(other, earliest);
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
        notes.add(leftOut(window.describe(other), i < index ? "later" : "shortly before"));
      }
    }
    if (!rivals.isEmpty()) {
      throw ambiguous(chosen, rivals, earliest);
    }
    return window.describe(chosen, notes);
  }

  private boolean isRival(DeletionSummary other, DeletionSummary chosen, boolean isNear) {
    if (phrase == Phrase.NONE && chosen.missing() == 0) {
      return true; // The chosen one alone would bring nothing back.
    }
    return isNear
        ? other.missing() >= Bursts.STEP_KEYS || 3 * other.missing() >= chosen.keys()
        : 2 * other.missing() >= chosen.keys();
  }

  private static String leftOut(Deletion other, String when) {
    return "this leaves out what was deleted %s: %s; '%s' means that"
        .formatted(when, Deletion.list(other.first(), other.keys()), other.undo());
  }

  /** Lists each deletion, and then those that are close in time as one. */
  private AmbiguousDeletionException ambiguous(
      DeletionSummary chosen, List<DeletionSummary> rivals, DeletionSummary earliest)
      throws IOException {
    List<DeletionSummary> listed =
        new ArrayList<>(rivals.subList(0, Math.min(rivals.size(), MOST_LISTED)));
    listed.add(chosen);
    listed.sort(Comparator.comparingLong(DeletionSummary::last).reversed());
    List<Candidate> candidates = new ArrayList<>();
    for (DeletionSummary one : listed) {
      candidates.add(window.describe(one).toCandidate(one.missing() == 0 ? ", back already" : ""));
    }
    if (earliest != listed.get(0)) {
      Undo all = Undo.ofDeletions(earliest.burst().first(), listed.get(0).last());
      String text =
          "all that was deleted from revision " + all.first() + " to " + listed.get(0).last();
      candidates.add(new Candidate(candidates.get(0).lineage(), all.toString(), text));
    }
    return new AmbiguousDeletionException(
        "several deletions of what you have selected may be meant", candidates);
  }
}
