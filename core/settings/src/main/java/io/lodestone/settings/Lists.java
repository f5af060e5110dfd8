package io.lodestone.settings;

import java.util.Arrays;
import java.util.List;

/**
 * Parses lists in options and settings files. The items are separated by commas, with or without
 * blanks, or each item is on its own line, as in {@code "$(cat endpoints)"}. Stateless.
 */
public final class Lists {
  private Lists() {}

  /** Splits a list into its items, without blanks around them. Empty items are left out. */
  public static List<String> parse(String text) {
    return Arrays.stream(text.split("[,\n]", -1))
        .map(Blanks::plain)
        .filter(item -> !item.isEmpty())
        .toList();
  }
}
