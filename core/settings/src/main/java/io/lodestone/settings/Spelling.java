package io.lodestone.settings;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the name that a user probably meant to type. */
public final class Spelling {
  private Spelling() {}

  /** The name that takes the fewest changes to get from {@code typed}; empty if there is none. */
  public static Optional<String> nearest(String typed, Collection<String> names) {
    return names.stream().min(Comparator.comparingInt(name -> distance(typed, name)));
  }

  /** The same; empty if more than half of the letters would change. */
  public static Optional<String> close(String typed, Collection<String> names) {
    return nearest(typed, names)
        .filter(name -> 2 * distance(typed, name) <= Math.max(typed.length(), name.length()));
  }

  /** Levenshtein's distance: the fewest letters to insert, delete or change. */
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int change = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(change, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
