package io.lodestone.settings;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses numbers of bytes in options and settings files. {@code 8 MiB} and {@code 8M} count by
 * 1024, {@code 8 MB} by 1000, as in dd and other GNU tools. Stateless.
 */
public final class Sizes {
  private static final Pattern SIZE =
      Pattern.compile("([0-9]+(?:\\.[0-9]+)?) ?(?:([kmgt])(i?b?)|(?:b|bytes?)?)");
  private static final String UNITS = "kmgt";

  private Sizes() {}

  /** Parses a size. Empty if the text is none, or if it exceeds a long. */
  public static Optional<Long> parse(String text) {
    Matcher size = SIZE.matcher(plain(text));
    if (!size.matches()) {
      return Numbers.parse(text).filter(bytes -> bytes >= 0);
    }
    BigDecimal bytes = new BigDecimal(size.group(1));
    if (size.group(2) != null) {
      int step = size.group(3).equals("b") ? 1000 : 1024;
      bytes = bytes.multiply(BigDecimal.valueOf(step).pow(UNITS.indexOf(size.group(2)) + 1));
    }
    return bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0
        ? Optional.empty()
        : Optional.of(bytes.setScale(0, RoundingMode.DOWN).longValue());
  }

  /** Parses a size of at least one byte; anything else is refused with a hint. */
  public static long positive(String text) {
    return positive(text, "");
  }

  /** The same; a number alone counts {@code unit}s, such as {@code MiB}. */
  public static long positive(String text, String unit) {
    return atLeast(1, text, unit);
  }

  /** The same for a limit, which may be 0. */
  public static long limit(String text, String unit) {
    return atLeast(0, text, unit);
  }

  private static long atLeast(long least, String text, String unit) {
    String plain = Blanks.plain(text);
    String whole = plain.matches("[0-9]+") ? plain + unit : plain;
    return parse(whole)
        .filter(bytes -> bytes >= least)
        .orElseThrow(
            () ->
                new InvalidConfigException("'" + text + "' is not a size", "write it like 8 MiB"));
  }

  /**
   * How a size was understood, if people mean different numbers by the same unit: {@code GB}, or
   * {@code G} alone.
   */
  public static Optional<String> remark(String text) {
    return plain(text).matches("[0-9.]+ ?[kmgt]b?")
        ? parse(text).map(bytes -> "interpreting '" + text.strip() + "' as " + bytes + " bytes")
        : Optional.empty();
  }

  private static String plain(String text) {
    return Blanks.plain(text).toLowerCase(Locale.ROOT);
  }
}
