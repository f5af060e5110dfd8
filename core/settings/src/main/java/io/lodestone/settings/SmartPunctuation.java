package io.lodestone.settings;

import java.util.regex.Pattern;

/**
 * Recognizes the typographic quotes and dashes that word processors and web pages put in place of
 * typed ones. Shells and YAML take these characters for ordinary text. So a pasted command or
 * setting would silently mean something else. Stateless.
 */
public final class SmartPunctuation {
  private static final Pattern QUOTE =
      Pattern.compile("[\u201c\u201d\u201e\u201f\u2018\u2019\u201a\u00ab].*", Pattern.DOTALL);
  private static final Pattern DASH =
      Pattern.compile("[\u2010-\u2015\u2212]+[A-Za-z].*", Pattern.DOTALL);

  private SmartPunctuation() {}

  /** Whether {@code text} begins with a quote that is no plain one. */
  public static boolean isQuoted(String text) {
    return QUOTE.matcher(text).matches();
  }

  /** Whether {@code text} looks like an option, except for its dash. */
  public static boolean isDashed(String text) {
    return DASH.matcher(text).matches();
  }
}
