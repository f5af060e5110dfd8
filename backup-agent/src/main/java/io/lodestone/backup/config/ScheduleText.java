package io.lodestone.backup.config;

import com.google.common.base.Splitter;
import io.lodestone.settings.Durations;
import io.lodestone.settings.InvalidConfigException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Translates a schedule as people write it into Quartz's cron expression: five fields as in a
 * crontab, {@code @daily}, {@code daily at 02:30}, {@code sundays at 5am}, {@code every 6h}.
 * Quartz's own six or seven fields stay as they are. Stateless.
 */
@NullMarked
final class ScheduleText {
  static final String HINT =
      "write 'daily at 02:30', 'sundays at 05:00', 'every 6h', '@hourly', or the five fields of a"
          + " crontab: '30 2 * * *'";

  private static final int CRONTAB_FIELDS = 5;
  private static final List<String> DAYS =
      List.of("sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday");
  private static final Map<String, String> PERIODS =
      Map.of(
          "hourly", "0 0 * * * ?",
          "daily", "0 0 0 * * ?",
          "midnight", "0 0 0 * * ?",
          "weekly", "0 0 0 ? * SUN",
          "monthly", "0 0 0 1 * ?",
          "yearly", "0 0 0 1 1 ?",
          "annually", "0 0 0 1 1 ?");
  private static final Pattern AT_A_TIME =
      Pattern.compile(
          "(?:daily|every day|(?:weekly on |every |on )?([a-z]+))"
              + " at ([0-9]{1,2})(?::([0-9]{2}))? ?(am|pm)?");
  private static final Pattern EVERY = Pattern.compile("@?every (.+)");
  private static final Pattern DAY_RANGE =
      Pattern.compile("(?:\\*|([0-7]|[a-z]+)(?:-([0-7]|[a-z]+))?)(?:/([1-7]))?");

  private final String typed;

  private ScheduleText(String typed) {
    this.typed = typed;
  }

  /** Fails with a hint if the words mean no schedule. Does not check the fields of the result. */
  static String toQuartz(String typed) {
    String plain = typed.replaceAll("[\\s\\p{Z}]+", " ").strip().toLowerCase(Locale.ROOT);
    return new ScheduleText(typed).translate(plain);
  }

  private String translate(String plain) {
    String period = PERIODS.get(plain.replaceFirst("^@", ""));
    if (period != null) {
      return period;
    }
    Matcher at = AT_A_TIME.matcher(plain);
    if (at.matches()) {
      return atTime(at);
    }
    Matcher every = EVERY.matcher(plain);
    if (every.matches()) {
      return every(every.group(1));
    }
    List<String> fields = Splitter.on(' ').splitToList(plain);
    if (fields.size() < CRONTAB_FIELDS || !plain.matches("[0-9*].*")) {
      throw refused("the format is not recognized");
    }
    return fields.size() == CRONTAB_FIELDS ? crontab(fields) : typed;
  }

  private String atTime(Matcher at) {
    int hour = Integer.parseInt(at.group(2));
    int minute = at.group(3) == null ? 0 : Integer.parseInt(at.group(3));
    if (minute > 59 || (at.group(4) == null ? hour > 23 : hour < 1 || hour > 12)) {
      throw refused("there is no such time of day");
    }
    if (at.group(4) != null) {
      hour = hour % 12 + (at.group(4).equals("pm") ? 12 : 0);
    }
    String days = at.group(1) == null ? "* * ?" : "? * " + dayName(day(at.group(1)));
    return "0 " + minute + " " + hour + " " + days;
  }

  /** Only intervals that the clock repeats are evenly spaced in a cron expression. */
  private String every(String interval) {
    long seconds =
        Durations.parse(interval.matches("[a-z]+") ? "1 " + interval : interval)
            .filter(time -> time.toNanosPart() == 0 && time.toSeconds() > 0)
            .orElseThrow(() -> refused("'" + interval + "' is not an interval"))
            .toSeconds();
    if (seconds < 60 && 60 % seconds == 0) {
      return "0/" + seconds + " * * * * ?";
    }
    if (seconds < 3_600 && seconds % 60 == 0 && 3_600 % seconds == 0) {
      return "0 0/" + seconds / 60 + " * * * ?";
    }
    if (seconds < 86_400 && seconds % 3_600 == 0 && 86_400 % seconds == 0) {
      return "0 0 0/" + seconds / 3_600 + " * * ?";
    }
    if (seconds == 86_400 || seconds == 7 * 86_400) {
      return translate(seconds == 86_400 ? "daily" : "weekly");
    }
    throw refused("an interval must divide a minute, an hour or a day evenly");
  }

  private String crontab(List<String> fields) {
    if (fields.contains("?")) {
      throw refused("crontab does not support ?, and Quartz needs a sixth field");
    }
    String dayOfMonth = fields.get(2);
    String dayOfWeek = fields.get(4);
    if (!dayOfMonth.equals("*") && !dayOfWeek.equals("*")) {
      throw refused("it sets both the day of the month and the day of the week; set only one");
    }
    String days =
        dayOfWeek.equals("*")
            ? dayOfMonth + " " + fields.get(3) + " ?"
            : "? " + fields.get(3) + " " + daysOfWeek(dayOfWeek);
    return ("0 " + fields.get(0) + " " + fields.get(1) + " " + days).toUpperCase(Locale.ROOT);
  }

  /** Writes names, since Sunday is 0 or 7 in a crontab, and 1 in Quartz. */
  private String daysOfWeek(String field) {
    Set<Integer> days = new TreeSet<>();
    for (String part : Splitter.on(',').split(field)) {
      Matcher range = DAY_RANGE.matcher(part);
      if (!range.matches()) {
        throw refused("'" + part + "' is not a day of the week");
      }
      boolean open = range.group(1) == null || (range.group(2) == null && range.group(3) != null);
      int first = range.group(1) == null ? 0 : day(range.group(1));
      int last = open ? DAYS.size() : range.group(2) == null ? first : day(range.group(2));
      int step = range.group(3) == null ? 1 : Integer.parseInt(range.group(3));
      for (int day = first; day <= (last < first ? last + DAYS.size() : last); day += step) {
        days.add(day % DAYS.size());
      }
    }
    return days.stream().map(ScheduleText::dayName).collect(Collectors.joining(","));
  }

  private int day(String word) {
    if (word.matches("[0-7]")) {
      return Integer.parseInt(word);
    }
    return IntStream.range(0, DAYS.size())
        .filter(day -> word.length() >= 3 && (DAYS.get(day) + "s").startsWith(word))
        .findFirst()
        .orElseThrow(() -> refused("'" + word + "' is not a day of the week"));
  }

  private static String dayName(int day) {
    return DAYS.get(day).substring(0, 3).toUpperCase(Locale.ROOT);
  }

  private InvalidConfigException refused(String why) {
    return new InvalidConfigException("'" + typed + "' is not a schedule: " + why, HINT);
  }
}
