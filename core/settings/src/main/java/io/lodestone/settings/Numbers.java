package io.lodestone.settings;

import java.util.Optional;

/**
 * Parses whole numbers in options and settings files: {@code 10000}, or in groups of three digits,
 * as {@code 10,000} and {@code 10_000}. Stateless.
 */
public final class Numbers {
  private static final String PLAIN = "[+-]?[0-9]{1,19}";
  private static final String GROUPED = "[+-]?[0-9]{1,3}(?:([,_' ])[0-9]{3})(?:\\1[0-9]{3})*";

  private Numbers() {}

  /** Parses a whole number. Empty if the text is none, or if it exceeds a long. */
  public static Optional<Long> parse(String text) {
    String number = Blanks.plain(text);
    if (number.matches(GROUPED)) {
      number = number.replaceAll("[,_' ]", "");
    }
    if (!number.matches(PLAIN)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Long.parseLong(number));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** A number from {@code least} to {@code most}; anything else is refused with a hint. */
  public static long between(long least, long most, String text) {
    return parse(text)
        .filter(number -> number >= least && number <= most)
        .orElseThrow(
            () ->
                new InvalidConfigException(
                    least < 0
                        ? "'" + text + "' is not a whole number"
                        : "'" + text + "' is not a number between " + least + " and " + most,
                    "use a valid number"));
  }
}
