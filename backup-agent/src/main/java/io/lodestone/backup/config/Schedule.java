package io.lodestone.backup.config;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The times at which a task is due. Immutable.
 *
 * @param cron the cron expression, as Quartz writes it: seconds, minutes, hours, day of month,
 *     month, day of week
 * @param missed what happens if no agent could run the task when it was due
 */
public record Schedule(String cron, ZoneId zone, Missed missed) {
  /**
   * A schedule whose missed times are made up for. Fails with a hint if {@code cron} is no
   * schedule.
   */
  public static Schedule of(String cron, ZoneId zone) {
    return new Schedule(SettingValues.cron(cron), zone, Missed.RUN);
  }

  /**
   * The first {@code count} times after {@code time}, in the schedule's zone; fewer if the schedule
   * ends before.
   */
  public List<OffsetDateTime> next(Instant time, int count) {
    CronTimes times = new CronTimes(this);
    List<OffsetDateTime> next = new ArrayList<>();
    Optional<Instant> due = times.after(time);
    while (due.isPresent() && next.size() < count) {
      next.add(due.get().atZone(zone).toOffsetDateTime());
      due = times.after(due.get());
    }
    return next;
  }

  /** What becomes of a task whose time has passed. */
  public enum Missed {
    /** It is done once, as soon as possible. */
    RUN,
    /** It waits for its next time. */
    SKIP
  }
}
