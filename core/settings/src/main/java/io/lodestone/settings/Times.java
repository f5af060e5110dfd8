package io.lodestone.settings;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.time.format.TextStyle;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses moments of the past in options: {@code 2026-11-01T12:00:00Z}, {@code 2026-11-01 12:00},
 * {@code 1 Nov 2026 12:00 UTC}, {@code 06:40}, {@code yesterday 14:00}, {@code 10 minutes ago}. A
 * time without a zone is in the clock's zone. A time without a day is the last such time before
 * now. Text that could mean two moments is refused. Immutable.
 */
public final class Times {
  private static final Pattern DATE =
      Pattern.compile("([0-9]{4})([-/.])([0-9]{1,2})\\2([0-9]{1,2})");
  private static final Pattern DAY_FIRST =
      Pattern.compile("([0-9]{1,2})([-/.])([0-9]{1,2})\\2([0-9]{4})");
  private static final Pattern TIME =
      Pattern.compile("([0-9]{1,2}):([0-9]{2})(?::([0-9]{2})(?:[.,]([0-9]{1,9}))?)?(am|pm)?");
  private static final List<String> WEEKDAYS =
      List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");
  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");

  private final Clock clock;

  /**
   * @param clock provides the current time, and the zone for times without one
   */
  public Times(Clock clock) {
    this.clock = clock;
  }

  /** Uses the zone of this machine, and the time of this call as the current time. */
  public static Times here() {
    return new Times(Clock.fixed(Instant.now(), ZoneId.systemDefault()));
  }

  /** Parses a time. Anything else is refused with a hint. */
  public Instant parse(String text) {
    Optional<Instant> plain = plain(Blanks.plain(text));
    if (plain.isPresent()) {
      return plain.get();
    }
    String words = Blanks.plain(text).toLowerCase(Locale.ROOT).replace(", ", " ");
    try {
      return ago(words).orElseGet(() -> new Parts(text).read(words));
    } catch (DateTimeException | ArithmeticException e) {
      throw refused(text, e.getMessage());
    }
  }

  /** How a time was understood, if it was not written with date and zone. */
  public Optional<String> remark(String text) {
    return plain(Blanks.plain(text)).isPresent()
        ? Optional.empty()
        : Optional.of(
            "interpreting '"
                + text.strip()
                + "' as "
                + parse(text).atZone(clock.getZone()).toOffsetDateTime());
  }

  private static Optional<Instant> plain(String text) {
    try {
      return Optional.of(OffsetDateTime.parse(text).toInstant());
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /**
   * Reads {@code now}, {@code 10 minutes ago}, {@code an hour ago}, {@code -10m}, {@code now-10m}.
   */
  private Optional<Instant> ago(String words) {
    if (words.equals("now")) {
      return Optional.of(clock.instant());
    }
    Matcher ago = Pattern.compile("(?:now ?)?- ?(.+)|(.+) ago").matcher(words);
    if (!ago.matches()) {
      return Optional.empty();
    }
    String length = ago.group(1) == null ? ago.group(2).replaceFirst("^an? ", "1 ") : ago.group(1);
    Optional<Duration> duration = Durations.parse(length).filter(found -> !found.isNegative());
    return duration.map(clock.instant()::minus);
  }

  private static InvalidConfigException refused(String text, String why) {
    return new InvalidConfigException(
        "'" + text + "' is not a time" + (why.isEmpty() ? "" : ": " + why),
        "include the time zone, as in 2026-11-01T12:00:00Z or 2026-11-01 13:00 +01:00;"
            + " or write '10 minutes ago' or 'yesterday 14:00'");
  }

  /** Date, time and zone, in any order, each at most once. Confined to one thread. */
  private final class Parts {
    private final String text;
    private final LocalDate today = LocalDate.now(clock);
    private Optional<LocalDate> date = Optional.empty();
    private Optional<LocalTime> time = Optional.empty();
    private Optional<ZoneId> zone = Optional.empty();
    private Optional<Integer> year = Optional.empty();
    private Optional<Integer> month = Optional.empty();
    private Optional<Integer> day = Optional.empty();
    private Optional<DayOfWeek> weekday = Optional.empty();

    Parts(String text) {
      this.text = text;
    }

    Instant read(String words) {
      String apart =
          words
              .replaceAll("(?<=[0-9])t(?=[0-9])", " ")
              .replaceAll("(:[0-9.,]+)(z$|z |[+-])", "$1 $2")
              .replaceAll("(?<=[0-9]) (?=(am|pm)\\b)", "");
      for (String word : apart.strip().split(" +", -1)) {
        read(word, text);
      }
      if (month.isPresent() && day.isPresent()) {
        date = once(date, named());
      } else if (month.isPresent() || day.isPresent() || year.isPresent()) {
        throw refused(text, "");
      }
      weekday.ifPresent(this::requireDateOn);
      if (date.isEmpty() && time.isEmpty()) {
        throw refused(text, "");
      }
      return moment();
    }

    /** A weekday only confirms a date, as in the output of {@code date}. */
    private void requireDateOn(DayOfWeek named) {
      LocalDate given = date.orElseThrow(() -> refused(text, "a weekday needs a date"));
      if (given.getDayOfWeek() != named) {
        throw refused(
            text,
            given + " is a " + given.getDayOfWeek().getDisplayName(TextStyle.FULL, Locale.ENGLISH));
      }
    }

    private void read(String word, String whole) {
      Matcher found = DATE.matcher(word);
      if (found.matches()) {
        date = once(date, date(found.group(1), found.group(3), found.group(4)));
        return;
      }
      found = DAY_FIRST.matcher(word);
      if (found.matches()) {
        date = once(date, dayFirst(found));
        return;
      }
      found = TIME.matcher(word);
      if (found.matches()) {
        time = once(time, time(found));
        return;
      }
      if (word.equals("today") || word.equals("yesterday")) {
        date = once(date, word.equals("today") ? today : today.minusDays(1));
      } else if (word.length() >= 3 && MONTHS.contains(word.substring(0, 3))) {
        month = once(month, MONTHS.indexOf(word.substring(0, 3)) + 1);
      } else if (word.matches("[0-9]{4}")) {
        year = once(year, Integer.parseInt(word));
      } else if (word.matches("[0-9]{1,2}")) {
        day = once(day, Integer.parseInt(word));
      } else if (word.matches("[a-z]{3,}") && WEEKDAYS.contains(word.substring(0, 3))) {
        weekday = once(weekday, DayOfWeek.of(WEEKDAYS.indexOf(word.substring(0, 3)) + 1));
      } else if (!word.equals("at")) {
        zone = once(zone, Zones.parse(word).orElseThrow(() -> refused(whole, "")));
      }
    }

    private <T> Optional<T> once(Optional<T> before, T found) {
      if (before.isPresent()) {
        throw refused(text, "");
      }
      return Optional.of(found);
    }

    private static LocalDate date(String year, String month, String day) {
      return LocalDate.of(Integer.parseInt(year), Integer.parseInt(month), Integer.parseInt(day));
    }

    /** Reads a date such as {@code 24.12.2026}. With slashes, some people write the month first. */
    private LocalDate dayFirst(Matcher found) {
      int first = Integer.parseInt(found.group(1));
      int second = Integer.parseInt(found.group(3));
      if (!found.group(2).equals(".") && first <= 12 && second <= 12 && first != second) {
        throw refused(text, "day and month are ambiguous");
      }
      return second > 12
          ? date(found.group(4), found.group(1), found.group(3))
          : date(found.group(4), found.group(3), found.group(1));
    }

    private static LocalTime time(Matcher found) {
      int hour = Integer.parseInt(found.group(1));
      if (found.group(5) != null) {
        if (hour < 1 || hour > 12) {
          throw new DateTimeException("there is no hour " + hour + " " + found.group(5));
        }
        hour = hour % 12 + (found.group(5).equals("pm") ? 12 : 0);
      }
      String second = found.group(3) == null ? "0" : found.group(3);
      String fraction = ((found.group(4) == null ? "" : found.group(4)) + "000000000");
      return LocalTime.of(
          hour,
          Integer.parseInt(found.group(2)),
          Integer.parseInt(second),
          Integer.parseInt(fraction.substring(0, 9)));
    }

    /** The date from a day and a month. Without a year, the last such day that has come. */
    private LocalDate named() {
      LocalDate found = LocalDate.of(year.orElse(today.getYear()), month.get(), day.get());
      return year.isEmpty() && found.isAfter(today) ? found.minusYears(1) : found;
    }

    private Instant moment() {
      ZoneId at = zone.orElse(clock.getZone());
      if (date.isPresent()) {
        return at(at, date.get().atTime(time.orElse(LocalTime.MIDNIGHT)));
      }
      ZonedDateTime now = clock.instant().atZone(at);
      Instant same = at(at, now.toLocalDate().atTime(time.get()));
      return same.isAfter(now.toInstant())
          ? at(at, now.toLocalDate().minus(1, ChronoUnit.DAYS).atTime(time.get()))
          : same;
    }

    private Instant at(ZoneId zone, LocalDateTime local) {
      List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
      if (offsets.size() != 1) {
        throw refused(
            text,
            offsets.isEmpty()
                ? "a clock change in " + zone + " skipped it"
                : "it occurred twice in " + zone + ", at the offsets " + offsets);
      }
      return local.toInstant(offsets.get(0));
    }
  }
}
