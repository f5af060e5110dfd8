package io.lodestone.backup.config;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.Schedule.Missed;
import io.lodestone.settings.Numbers;
import io.lodestone.settings.Sizes;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.Locale;
import org.quartz.CronExpression;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parses single values of a settings file. If a value is wrong, throws a LodestoneException with a
 * hint.
 */
final class SettingValues {
  private static final Logger LOG = LoggerFactory.getLogger(SettingValues.class);

  private SettingValues() {}

  /** Reads a number of bytes. If it can be misunderstood, the log says how it was read. */
  static long size(String text) {
    Sizes.remark(text).ifPresent(remark -> LOG.atInfo().log(remark));
    return Sizes.positive(text);
  }

  /** Like {@link #size}, for a limit, which may be 0. */
  static long sizeLimit(String text) {
    Sizes.remark(text).ifPresent(remark -> LOG.atInfo().log(remark));
    return Sizes.limit(text, "");
  }

  static Missed missed(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "run" -> Missed.RUN;
      case "skip" -> Missed.SKIP;
      default ->
          throw new LodestoneException(
              "'" + text + "' is not a valid action for a missed run", "write run or skip");
    };
  }

  /** Reads a share, as in {@code 25%}. */
  static int percent(String text) {
    return (int) Numbers.between(1, 100, text.replaceFirst("\\s*%\\s*$", ""));
  }

  /** Returns Quartz's expression for a schedule in any form of {@link ScheduleText}. */
  static String cron(String text) {
    String cron = ScheduleText.toQuartz(text);
    try {
      if (new CronExpression(cron).getNextValidTimeAfter(Date.from(Instant.now())) == null) {
        throw new LodestoneException(
            "'" + text + "' is not a schedule: it would never run",
            "use a day that exists, and no year");
      }
      return cron;
    } catch (ParseException e) {
      throw new LodestoneException(
          "'"
              + text
              + "' is not a schedule: "
              + e.getMessage().toLowerCase(Locale.ROOT).replaceFirst("[.]$", ""),
          cron.equals(text)
              ? "six fields mean Quartz syntax: seconds first, and ? for one of the two day"
                  + " fields, as in '0 30 2 * * ?'. Or "
                  + ScheduleText.HINT
              : ScheduleText.HINT,
          e);
    }
  }
}
