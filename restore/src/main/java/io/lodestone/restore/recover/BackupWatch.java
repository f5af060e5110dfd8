package io.lodestone.restore.recover;

import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.repository.point.LogTail;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Tells from a backup whether its cluster lives, also in a network that no probe reaches. An agent
 * stores a mark every ten seconds while its cluster has a quorum. A recent mark proves nothing,
 * since the cluster may have been lost a moment later, and the agent may store one more mark from
 * before the loss. So it takes two that arrive during the watch. Only reads. Confined to one
 * thread.
 */
@NullMarked
public final class BackupWatch {
  /** Twice the usual time between two marks. */
  private static final Duration SILENCE = Duration.ofSeconds(20);

  /** Marks that keep arriving this long are live, even if their clock is behind ours. */
  private static final Duration LONGEST = Duration.ofSeconds(45);

  private final Scheduler time;
  private final End end;
  private Optional<Instant> seen = Optional.empty();

  /** Reads where the backup ends now. */
  public interface End {
    Optional<LogTail> read() throws IOException;
  }

  public BackupWatch(Scheduler time, End end) {
    this.time = time;
    this.end = end;
  }

  /**
   * Returns whether an agent still confirms the cluster. Blocks for two marks, or until the last
   * one is 20 seconds old; not at all if the agent has stopped in order.
   *
   * @param beforeWait runs once, if the answer takes time
   */
  public boolean isConfirmed(Runnable beforeWait) throws IOException, InterruptedException {
    Instant begun = time.now();
    Optional<Instant> last = lastMark();
    if (last.isEmpty()) {
      return false;
    }
    boolean moved = seen.isPresent() && !seen.equals(last);
    Duration age = Duration.between(last.get(), begun);
    Deadline silent = time.deadlineAfter(moved || age.isNegative() ? SILENCE : SILENCE.minus(age));
    Deadline longest = time.deadlineAfter(LONGEST);
    seen = last;
    int arrived = 0;
    if (!silent.hasPassed()) {
      beforeWait.run();
    }
    while (seen.isPresent() && !silent.hasPassed()) {
      time.sleep(Duration.ofSeconds(1));
      Optional<Instant> next = lastMark();
      if (next.isPresent() && !next.equals(seen)) {
        // An agent that uploads its outage journal adds marks from before the loss.
        if (++arrived > 1 && (next.get().isAfter(begun) || longest.hasPassed())) {
          return true;
        }
        silent = time.deadlineAfter(SILENCE);
      }
      seen = next;
    }
    return false;
  }

  /** Empty if no agent holds the backup. */
  private Optional<Instant> lastMark() throws IOException {
    return end.read()
        .filter(tail -> tail.writer().filter(writer -> !writer.released()).isPresent())
        .map(LogTail::at);
  }
}
