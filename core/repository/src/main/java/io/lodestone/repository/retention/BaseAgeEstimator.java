package io.lodestone.repository.retention;

import com.google.common.collect.Comparators;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Estimates when each base of a backup log was taken, so that retention can delete old ones. The
 * order of the log is certain. The recorded times are not, since they come from the clocks of the
 * backup agents. If those clocks were right, the estimate is the recorded time. If not, these rules
 * apply:
 *
 * <ul>
 *   <li>An entry is never considered older than the entry before it. So a clock that was behind
 *       makes no base look old.
 *   <li>A time in the future is ignored. The time of the entry before it is used instead.
 *   <li>If there is an unusually long gap between two entries, the clock may have been set forward
 *       in between. All bases before the gap would then look old at once. So the gap counts only
 *       once the log has continued for a week after it.
 * </ul>
 *
 * <p>Example: it is 10:10, and the recorded times of four bases are 10:00, 10:05, a time in the
 * year 2020, and 10:07. The estimates are 10:00, 10:05, 10:05 and 10:07. Immutable.
 */
final class BaseAgeEstimator {
  private static final Duration UNTIL_BELIEVED = Duration.ofDays(7);
  private static final Duration SHORT = Duration.ofMinutes(10);

  /** How many long silences show what is usual: two may be mistakes, three are a habit. */
  private static final int HABIT = 3;

  private final List<RecoverableRange> ranges;
  private final List<Instant> begins = new ArrayList<>();

  /** The time from the begin of a range to its end, or from there to the next begin. */
  private record Step(Duration length, Duration silence) {}

  /**
   * @param now the present time, or the end of the log if that is earlier
   */
  BaseAgeEstimator(RecoveryPointIndex recoveryPoints, Instant now) throws IOException {
    this.ranges = recoveryPoints.recoverable();
    List<Instant> moments = inOrder(now);
    List<Step> steps = steps(recoveryPoints, moments);
    Duration usual = usual(steps);
    Duration passed = Duration.ZERO;
    Instant moment = now;
    for (int i = steps.size() - 1; i >= 0; i--) {
      Step step = steps.get(i);
      boolean doubtful = step.silence.compareTo(usual) > 0 && passed.compareTo(UNTIL_BELIEVED) < 0;
      Duration counted = doubtful ? step.length.minus(step.silence) : step.length;
      passed = passed.plus(counted);
      moment = moment.minus(counted);
      if (i % 2 == 0) {
        begins.add(0, moment);
      }
    }
  }

  /** The begin and the end of each range in turn, then now. No time is before the previous one. */
  private List<Instant> inOrder(Instant now) {
    List<Instant> recorded = new ArrayList<>();
    for (RecoverableRange range : ranges) {
      recorded.add(range.base().state().at());
      recorded.add(range.end().at());
    }
    recorded.add(now);
    Instant latest = recorded.stream().filter(at -> !at.isAfter(now)).findFirst().orElse(now);
    List<Instant> moments = new ArrayList<>();
    for (Instant at : recorded) {
      latest = at.isAfter(now) || at.isBefore(latest) ? latest : at;
      moments.add(latest);
    }
    return moments;
  }

  private static List<Step> steps(RecoveryPointIndex recoveryPoints, List<Instant> moments)
      throws IOException {
    List<Step> steps = new ArrayList<>();
    Duration passed = Duration.ZERO;
    for (int i = moments.size() - 2; i >= 0; i--) {
      Instant from = moments.get(i);
      Instant to = moments.get(i + 1);
      Duration length = Duration.between(from, to);
      boolean between = i % 2 == 1;
      boolean matters = length.compareTo(SHORT) > 0 && passed.compareTo(UNTIL_BELIEVED) < 0;
      Duration silence = between ? length : Duration.ZERO;
      if (matters && !between) {
        silence = recoveryPoints.longestSilence(recoveryPoints.recoverable().get(i / 2), from, to);
      }
      passed = passed.plus(length).minus(silence);
      steps.add(0, new Step(length, silence));
    }
    return steps;
  }

  private static Duration usual(List<Step> steps) {
    Optional<Duration> habit =
        steps.stream()
            .map(Step::silence)
            .sorted(Comparator.reverseOrder())
            .skip(HABIT - 1)
            .findFirst();
    Duration usual = habit.orElse(Duration.ZERO).multipliedBy(HABIT);
    return usual.compareTo(SHORT) > 0 ? usual : SHORT;
  }

  /**
   * The time from which the ages of an earlier log count back: now, less the gaps that are not
   * believed yet.
   *
   * @param earlierEnd the end of that log
   * @param now as in the constructor
   */
  Instant presentFor(Instant earlierEnd, Instant now) {
    Duration passed = Duration.between(begins.get(0), now);
    Instant begin = ranges.get(0).base().state().at();
    boolean doubtful =
        Duration.between(earlierEnd, begin).compareTo(SHORT) > 0
            && passed.compareTo(UNTIL_BELIEVED) < 0;
    return Comparators.min(now, (doubtful ? earlierEnd : begin).plus(passed));
  }

  /** The ranges that are needed to restore any point from {@code time} on. */
  List<RecoverableRange> since(Instant time) {
    return ranges.subList(at(time).map(ranges::indexOf).orElse(0), ranges.size());
  }

  /** The last range that had begun at {@code time}; empty if none had. */
  Optional<RecoverableRange> at(Instant time) {
    Optional<RecoverableRange> found = Optional.empty();
    for (int i = 0; i < ranges.size() && !begins.get(i).isAfter(time); i++) {
      found = Optional.of(ranges.get(i));
    }
    return found;
  }
}
