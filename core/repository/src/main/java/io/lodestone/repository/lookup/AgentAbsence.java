package io.lodestone.repository.lookup;

import com.google.common.collect.Comparators;
import io.lodestone.repository.format.TimeMarks;
import io.lodestone.revisions.StreamItem.Complete;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Follows the times in a backup log, and tells whether the agent is catching up after an absence. A
 * revision that it captures then was written before its recorded time. Confined to one thread.
 */
@NullMarked
final class AgentAbsence {
  /** A busy cluster has no quiet second that would show the end of catching up. */
  private static final Duration LONGEST_CATCH_UP = Duration.ofMinutes(1);

  private Optional<Complete> last = Optional.empty();
  private Instant lateUntil = Instant.MIN;

  /** Takes the next recorded time. Those of some revisions in between may have been left out. */
  void pass(Complete next) {
    if (last.isPresent() && TimeMarks.isIdle(last.get(), next)) {
      lateUntil = Instant.MIN;
    } else if (last.isPresent() && TimeMarks.isPause(last.get(), next)) {
      Duration pause = Duration.between(last.get().at(), next.at());
      lateUntil = next.at().plus(Comparators.min(pause, LONGEST_CATCH_UP));
    }
    last = Optional.of(next);
  }

  /** Returns whether the last revision was captured after an absence. */
  boolean isCatchingUp() {
    return last.filter(mark -> mark.at().isBefore(lateUntil)).isPresent();
  }
}
