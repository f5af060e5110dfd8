package io.lodestone.repository.lookup;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * Follows the times in a backup log, and tells whether the agent is catching up after an absence. A
 * revision that it captures then was written before its recorded time. Confined to one thread.
 */
@NullMarked
final class AgentAbsence {
  /** An agent that runs records a time every second, also if nothing has changed. */
  private static final Duration LONGEST_STEP = Duration.ofSeconds(5);

  /** A busy cluster has no quiet second that would show the end of catching up. */
  private static final Duration LONGEST_CATCH_UP = Duration.ofMinutes(1);

  private long revision = -1;
  private Instant at = Instant.MIN;
  private Instant lateUntil = Instant.MIN;

  /** Takes the next recorded time. Those of some revisions in between may have been left out. */
  void pass(long nextRevision, Instant nextAt) {
    Duration step = Duration.between(at, nextAt);
    if (nextRevision == revision && nextAt.isAfter(at)) {
      lateUntil = Instant.MIN;
    } else if (nextRevision == revision + 1 && step.compareTo(LONGEST_STEP) > 0) {
      lateUntil = nextAt.plus(Comparators.min(step, LONGEST_CATCH_UP));
    }
    revision = nextRevision;
    at = nextAt;
  }

  /** Returns whether the last revision was captured after an absence. */
  boolean isCatchingUp() {
    return at.isBefore(lateUntil);
  }
}
