package io.lodestone.cli.option;

import io.lodestone.repository.RecoveryTarget;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Numbers;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A point in a cluster's history, as people name it: by a revision, by a time, or as the point
 * before an incident. Immutable.
 */
public record PointInTime(RecoveryTarget target) {
  private static final Pattern BEFORE =
      Pattern.compile(
          "(?i)before[\\s_-]+(?:the[\\s_-]+)?(?:last[\\s_-]+)?(?:(mass[\\s_-]*deletion)|(?:data[\\s_-]+)?loss)");

  public PointInTime(long revision, Optional<Instant> time) {
    this(time.map(RecoveryTarget::of).orElseGet(() -> RecoveryTarget.of(revision)));
  }

  /**
   * Reads a number as a revision, "before the last mass deletion" or "... loss" as that, and
   * anything else as a time.
   *
   * @param times reads a time
   */
  public static PointInTime parse(String text, Function<String, Instant> times) {
    Matcher before = BEFORE.matcher(text.strip());
    if (before.matches()) {
      return new PointInTime(
          RecoveryTarget.beforeLast(
              before.group(1) == null
                  ? RecoveryTarget.Incident.LOSS
                  : RecoveryTarget.Incident.MASS_DELETION));
    }
    Optional<Long> revision = Numbers.parse(text);
    if (revision.filter(number -> number < 0).isPresent()) {
      throw new InvalidConfigException(
          "'" + text + "' is no revision", "revisions count from 1; a time is '10 minutes ago'");
    }
    return revision.isPresent()
        ? new PointInTime(revision.get(), Optional.empty())
        : new PointInTime(0, Optional.of(times.apply(text)));
  }

  /** The point, or else the newest state. */
  public static RecoveryTarget target(Optional<PointInTime> point) {
    return point.map(PointInTime::target).orElse(RecoveryTarget.NEWEST);
  }
}
