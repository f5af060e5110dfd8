package io.lodestone.api;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/**
 * Formats counts, sizes, durations and times for people: rounded, with units and plurals. Not for
 * revisions or ids, which people copy. Stateless.
 */
public final class Quantities {
  private static final List<String> BYTE_UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  private Quantities() {}

  /** Returns {@code 1 key} or {@code 2 keys}, for a noun whose plural ends in s. */
  public static String count(long count, String noun) {
    return count(count, noun, noun + "s");
  }

  /** Returns {@code 1 key is} or {@code 2 keys are}, given both forms. */
  public static String count(long count, String singular, String plural) {
    return count + " " + (count == 1 ? singular : plural);
  }

  /** Returns a size such as {@code 576 B} or {@code 1.5 MiB}. */
  public static String bytes(long bytes) {
    if (bytes < 1024) {
      return bytes + " B";
    }
    double scaled = bytes / 1024.0;
    int unit = 0;
    for (; scaled >= 1023.95; unit++) {
      scaled /= 1024;
    }
    return withOneDecimal(scaled) + " " + BYTE_UNITS.get(unit);
  }

  /** Returns a duration such as {@code 104 ms}, {@code 2.3 s}, {@code 13 min} or {@code 7 d}. */
  public static String duration(Duration duration) {
    long millis = duration.toMillis();
    if (millis < 1000) {
      return millis + " ms";
    }
    double seconds = millis / 1000.0;
    if (seconds < 9.95 && millis % 1000 != 0) {
      return withOneDecimal(seconds) + " s";
    }
    if (seconds < 120) {
      return Math.round(seconds) + " s";
    }
    if (seconds < 2 * 3600) {
      return Math.round(seconds / 60) + " min";
    }
    return seconds < 48 * 3600
        ? Math.round(seconds / 3600) + " h"
        : Math.round(seconds / 86_400) + " d";
  }

  /** A {@code Formatter} would load the JDK's locale data, which a short command notices. */
  private static String withOneDecimal(double positive) {
    long tenths = Math.round(positive * 10);
    return tenths / 10 + "." + tenths % 10;
  }

  /** Returns a time in UTC, to the second, in the form that options accept. */
  public static String time(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** Returns a time and its age, such as {@code 2026-11-01T12:00:00Z (3 hours ago)}. */
  public static String timeAndAge(Instant time, Instant now) {
    return time(time) + " (" + age(time, now) + ")";
  }

  /** Returns an age such as {@code just now}, {@code 3 hours ago} or {@code in 2 days}. */
  public static String age(Instant time, Instant now) {
    for (ChronoUnit unit :
        List.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS)) {
      long passed = unit.between(time, now);
      if (Math.abs(passed) >= 2) {
        String span = Math.abs(passed) + " " + unit.name().toLowerCase(Locale.ROOT);
        return passed > 0 ? span + " ago" : "in " + span;
      }
    }
    return "just now";
  }
}
