package io.lodestone.restore.recover;

import io.lodestone.api.Shortfall;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * How a recovery or an undo that has run to its end turned out. Immutable.
 *
 * @param shortfalls what is undone or unproved; empty if the job is done
 */
@NullMarked
public record RecoveryOutcome(Backup backup, List<Shortfall> shortfalls) {
  public RecoveryOutcome {
    shortfalls = List.copyOf(shortfalls);
  }

  /** What is known about the backup of the recovered cluster. */
  public enum Backup {
    RESUMED,
    /** An agent may run, but its repository was not asked. */
    UNCHECKED,
    /** An agent runs, and has stored nothing in time. */
    NOT_WRITING,
    NO_AGENT
  }
}
