package io.lodestone.repository.notes;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * When the scheduled tasks of a backup last succeeded, whichever agent ran them. Immutable.
 *
 * @param since when an agent first kept this record; a task that never ran is late from then on
 */
@NullMarked
public record TaskRecord(Instant since, List<Success> successes) {
  public TaskRecord {
    Objects.requireNonNull(since);
    successes = List.copyOf(successes);
  }

  /**
   * A task's last successful run.
   *
   * @param task its name in the settings
   * @param seconds how long it took; 0 if that is unknown
   */
  public record Success(String task, Instant at, double seconds) {
    public Success {
      Objects.requireNonNull(task);
      Objects.requireNonNull(at);
    }
  }
}
