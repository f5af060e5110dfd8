package io.lodestone.repository.retention;

import io.lodestone.settings.Durations;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Numbers;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The points in time that a backup has to keep restorable, as the user writes them: {@code any
 * point for 48 h, hourly for 7 d, daily for 30 d, weekly for a year, 7 bases}. "Hourly" keeps the
 * state at every full hour, "daily" at every midnight, "weekly" at the midnight before every
 * Monday, and "monthly" at the midnight before the first of every month, all in UTC. A month counts
 * as 31 days and a year as 366. A point is kept if at least one of the rules keeps it. Immutable.
 *
 * @param anyPoint for how long every captured revision and time is kept; zero if there is no such
 *     rule. The newest base (full snapshot) and everything after it are always kept
 * @param bases how many of the newest bases are kept, with every point after the oldest of them
 */
public record RetentionPolicy(Duration anyPoint, List<Rule> rules, int bases) {
  private static final Pattern FOR_A_TIME =
      Pattern.compile("(any point|hourly|daily|weekly|monthly) for (.+)");
  private static final Pattern BASES =
      Pattern.compile(
          "(?:the )?(?:(?:last|latest|newest) )?([1-9][0-9_']*) (?:base|snapshot|backup)s?");

  /**
   * Separates the rules of a policy. A duration may have an "and" too: {@code 1 hour and 30
   * minutes}.
   */
  private static final Pattern BETWEEN =
      Pattern.compile("[,;\n]|\\band (?=any|hourly|daily|weekly|monthly|the |last|[0-9_']+ [bs])");

  private static final Pattern CALENDAR =
      Pattern.compile("([0-9]{1,5}) ?(?:(months?)|y(?:ears?)?)\\b");

  /** Go and etcd write minutes so, but other backup programs write months so. */
  private static final Pattern BARE_M = Pattern.compile("(?<![a-zµμ])m(?![a-z])");

  public RetentionPolicy {
    if (anyPoint.isNegative()) {
      throw new IllegalArgumentException("any point for " + anyPoint);
    }
    rules = List.copyOf(rules);
  }

  public RetentionPolicy(Duration anyPoint, List<Rule> rules) {
    this(anyPoint, rules, 0);
  }

  /**
   * Keeps the point at the end of each period, for the time {@code keptFor}. A time that is shorter
   * than the period is refused, since such a rule would regularly keep nothing.
   */
  public record Rule(Every every, Duration keptFor) {
    public Rule {
      if (keptFor.compareTo(every.period) < 0) {
        throw new UnsafeRetentionException(
            "the rule '" + every.keptFor(keptFor) + "' is shorter than its period",
            "write at least '" + every.keptFor(every.period) + "'");
      }
    }
  }

  /** A period of the calendar, in UTC. */
  public enum Every {
    HOURLY(Duration.ofHours(1)),
    DAILY(Duration.ofDays(1)),
    WEEKLY(Duration.ofDays(7)),
    MONTHLY(Duration.ofDays(31));

    private final Duration period;

    Every(Duration period) {
      this.period = period;
    }

    private String keptFor(Duration time) {
      return name().toLowerCase(Locale.ROOT) + " for " + text(time);
    }

    /** The newest beginning of such a period at or before {@code time}. */
    Instant turnBefore(Instant time) {
      ZonedDateTime day = time.atZone(ZoneOffset.UTC).truncatedTo(ChronoUnit.DAYS);
      return switch (this) {
        case HOURLY -> time.truncatedTo(ChronoUnit.HOURS);
        case DAILY -> day.toInstant();
        case WEEKLY -> day.with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY)).toInstant();
        case MONTHLY -> day.withDayOfMonth(1).toInstant();
      };
    }
  }

  /**
   * Parses the text of a policy; {@code keep:} may precede it. Anything else is refused.
   *
   * @throws UnsafeRetentionException if a rule has the unit {@code m}, or is shorter than its
   *     period
   */
  public static RetentionPolicy parse(String words) {
    String clauses = words.toLowerCase(Locale.ROOT).strip().replaceFirst("^keep\\s*:", "");
    return Arrays.stream(BETWEEN.split(clauses, -1))
        .map(RetentionPolicy::clause)
        .reduce(RetentionPolicy::and)
        .orElseThrow(() -> unreadable(words));
  }

  private static RetentionPolicy clause(String clause) {
    String plain = clause.replaceAll("[\\s\\p{Z}]+", " ").strip();
    Matcher counted = BASES.matcher(plain);
    if (counted.matches()) {
      int bases = (int) Numbers.between(1, Integer.MAX_VALUE, counted.group(1));
      return new RetentionPolicy(Duration.ZERO, List.of(), bases);
    }
    Matcher timed = FOR_A_TIME.matcher(plain);
    if (!timed.matches()) {
      throw unreadable(clause);
    }
    Duration time = time(timed.group(2), clause);
    if (timed.group(1).equals("any point")) {
      return new RetentionPolicy(time, List.of());
    }
    Every every = Every.valueOf(timed.group(1).toUpperCase(Locale.ROOT));
    return new RetentionPolicy(Duration.ZERO, List.of(new Rule(every, time)));
  }

  /** A policy that keeps everything that either of the two keeps. */
  public RetentionPolicy and(RetentionPolicy other) {
    return new RetentionPolicy(
        Collections.max(List.of(anyPoint, other.anyPoint)),
        Stream.concat(rules.stream(), other.rules.stream()).toList(),
        Math.max(bases, other.bases));
  }

  /** Parses a duration as everywhere, and also {@code a year}, {@code 6 months}. */
  private static Duration time(String text, String clause) {
    String counted = text.replaceFirst("^(?:an?|one) ?(?=[a-z])", "1 ");
    String inDays =
        CALENDAR
            .matcher(counted)
            .replaceAll(
                found ->
                    Long.parseLong(found.group(1)) * (found.group(2) != null ? 31 : 366) + " d");
    Duration time =
        Durations.parse(inDays)
            .filter(found -> found.compareTo(Duration.ZERO) > 0)
            .orElseThrow(() -> unreadable(clause));
    if (BARE_M.matcher(counted).find()) {
      throw new UnsafeRetentionException(
          "in the rule '" + clause.strip() + "', 'm' could mean minutes or months",
          "write 'months' or 'min'");
    }
    return time;
  }

  private static String text(Duration time) {
    return Durations.text(time).replaceFirst(" m$", " min");
  }

  private static InvalidConfigException unreadable(String clause) {
    return new InvalidConfigException(
        "'" + clause.strip() + "' is not a retention rule",
        "for example: any point for 48 h, hourly for 7 d, daily for 30 d, weekly for a"
            + " year, 7 bases");
  }

  /**
   * The policy as text, which {@link #parse} reads as the same policy. Empty if only the newest
   * base is kept.
   */
  public String text() {
    List<String> words = new ArrayList<>();
    if (!anyPoint.isZero()) {
      words.add("any point for " + text(anyPoint));
    }
    for (Rule rule : rules) {
      words.add(rule.every().keptFor(rule.keptFor()));
    }
    if (bases > 0) {
      words.add(bases + (bases == 1 ? " base" : " bases"));
    }
    return String.join(", ", words);
  }

  /**
   * Every promised moment, ascending, with the period that promises it; counted from {@code now}.
   */
  public NavigableMap<Instant, Every> points(Instant now) {
    NavigableMap<Instant, Every> points = new TreeMap<>();
    for (Rule rule : rules) {
      Instant oldest = now.minus(rule.keptFor());
      Instant point = rule.every().turnBefore(now);
      while (!point.isBefore(oldest)) {
        points.merge(point, rule.every(), (one, other) -> Collections.max(List.of(one, other)));
        point = rule.every().turnBefore(point.minusNanos(1));
      }
    }
    return points;
  }
}
