package io.lodestone.repository.verdict;

import com.google.common.collect.Comparators;
import io.lodestone.api.Quantities;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.verdict.BackupVerdict.Finding;
import io.lodestone.repository.verdict.BackupVerdict.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * From which ages a {@link BackupJudge} calls a backup late or untested. Immutable.
 *
 * @param usualDelay how old the newest point gets while nothing holds up the agent
 * @param longestDelay how old the newest point of a working backup can be
 * @param drillAge how long a drill counts, from the time at which it ran
 */
@NullMarked
public record VerdictLimits(Duration usualDelay, Duration longestDelay, Duration drillAge) {
  private static final Duration SLOW_UPLOAD = Duration.ofSeconds(10);
  private static final String HINT =
      "check that etcd and the agent run and that etcd has a quorum, and read the agent's log";

  /** For an agent with default settings. */
  public static final VerdictLimits DEFAULT = of(Duration.ofSeconds(10), Duration.ofMinutes(5));

  /**
   * Returns the limits for an agent's settings.
   *
   * @param idleInterval how often it stores the time while nothing changes
   * @param notifyAfter the delay after which it notifies
   */
  public static VerdictLimits of(Duration idleInterval, Duration notifyAfter) {
    return new VerdictLimits(
        idleInterval.plus(SLOW_UPLOAD),
        Comparators.max(notifyAfter, idleInterval.multipliedBy(2)),
        DrillProof.MAX_AGE);
  }

  /** Returns the finding for a newest point of this time; empty if it is recent enough. */
  public Optional<Finding> judgeDelay(Instant newest, Instant now) {
    Duration delay = Duration.between(newest, now);
    if (delay.compareTo(longestDelay) > 0) {
      return Optional.of(new Finding(Kind.STOPPED, "backups have stopped", HINT, List.of()));
    }
    String text = "nothing has been backed up for " + Quantities.duration(delay);
    return delay.compareTo(usualDelay) > 0
        ? Optional.of(new Finding(Kind.DELAYED, text, HINT, List.of()))
        : Optional.empty();
  }
}
