package io.lodestone.settings;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations in options and settings files. Accepts the format of Go and etcd's flags ({@code
 * 300ms}, {@code 1.5h}, {@code 2h45m}), words ({@code 10 minutes}, {@code 1 day 6 h}), and ISO 8601
 * ({@code PT1H30M}). Upper and lower case are alike. Stateless.
 */
public final class Durations {
  private static final Pattern PIECE =
      Pattern.compile("([0-9]+(?:\\.[0-9]*)?|\\.[0-9]+) ?([a-zµμ]+)");
  private static final Pattern WHOLE =
      Pattern.compile("[+-]?" + PIECE.pattern() + "(?:(?:,? | and )?" + PIECE.pattern() + ")*");
  private static final Map<String, Long> NANOS =
      Map.of(
          "ns", 1L,
          "us", 1_000L,
          "ms", 1_000_000L,
          "s", 1_000_000_000L,
          "m", 60_000_000_000L,
          "h", 3_600_000_000_000L,
          "d", 86_400_000_000_000L,
          "w", 604_800_000_000_000L);

  private Durations() {}

  /** Parses a duration. Empty if the text is none, or if it is longer than 292 years. */
  public static Optional<Duration> parse(String text) {
    String plain = Blanks.plain(text).toLowerCase(Locale.ROOT);
    if (plain.matches("[+-]?0")) {
      return Optional.of(Duration.ZERO);
    }
    if (plain.matches("[+-]?p.*")) {
      return iso(plain);
    }
    if (!WHOLE.matcher(plain).matches()) {
      return Optional.empty();
    }
    BigDecimal nanos = BigDecimal.ZERO;
    for (Matcher piece = PIECE.matcher(plain); piece.find(); ) {
      Long unit = NANOS.get(unit(piece.group(2)));
      if (unit == null) {
        return Optional.empty();
      }
      nanos = nanos.add(new BigDecimal(piece.group(1)).multiply(BigDecimal.valueOf(unit)));
    }
    if (nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
      return Optional.empty();
    }
    Duration duration = Duration.ofNanos(nanos.longValue());
    return Optional.of(plain.startsWith("-") ? duration.negated() : duration);
  }

  /** The same; a number alone counts {@code unit}s, such as {@code s}. */
  public static Optional<Duration> parse(String text, String unit) {
    String plain = Blanks.plain(text);
    return parse(plain.matches("[0-9.]+") ? plain + unit : plain);
  }

  /** A duration of at least a millisecond; anything else is refused with a hint. */
  public static Duration positive(String text) {
    return positive(text, "");
  }

  /** The same; a number alone counts {@code unit}s, such as {@code s}. */
  public static Duration positive(String text, String unit) {
    return parse(text, unit)
        .filter(duration -> duration.compareTo(Duration.ofMillis(1)) >= 0)
        .orElseThrow(
            () ->
                new InvalidConfigException(
                    "'" + text + "' is not a positive duration",
                    "write it like 500ms, 1s, 5m or 1h30m"));
  }

  /**
   * A text that {@link #parse} reads as the same duration: whole numbers of the largest unit, as
   * {@code 36 h}.
   */
  public static String text(Duration duration) {
    long nanos = duration.toNanos();
    for (String unit : List.of("d", "h", "m", "s", "ms", "us")) {
      if (nanos != 0 && nanos % NANOS.get(unit) == 0) {
        return nanos / NANOS.get(unit) + " " + unit;
      }
    }
    return nanos + " ns";
  }

  private static Optional<Duration> iso(String text) {
    try {
      Duration duration = Duration.parse(text);
      long unused = duration.toNanos();
      return Optional.of(duration);
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  private static String unit(String written) {
    return switch (written) {
      case "nanosecond", "nanoseconds" -> "ns";
      case "µs", "μs", "microsecond", "microseconds" -> "us";
      case "msec", "msecs", "millisecond", "milliseconds" -> "ms";
      case "sec", "secs", "second", "seconds" -> "s";
      case "min", "mins", "minute", "minutes" -> "m";
      case "hr", "hrs", "hour", "hours" -> "h";
      case "day", "days" -> "d";
      case "wk", "wks", "week", "weeks" -> "w";
      default -> written;
    };
  }
}
