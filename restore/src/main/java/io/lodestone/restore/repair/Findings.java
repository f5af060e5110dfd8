package io.lodestone.restore.repair;

import io.lodestone.etcdfile.member.DataCondition;
import java.io.IOException;

/** The facts for a {@link RepairDecision}. Each is looked up only when it is asked for. */
public interface Findings {
  /** What the other members say. */
  enum Others {
    HAVE_LEADER,
    /**
     * They list this member as never started, and its settings lead to them. Or they do not list it
     * yet, and its start script adds it.
     */
    AWAIT_FIRST_START,
    /** None has a leader, but one knows that this member has run. */
    LACK_QUORUM,
    /** There are none, they cannot be reached, or they are new themselves. */
    SAY_NOTHING
  }

  DataCondition data();

  boolean hasEmptyMarker();

  /**
   * Fails with a hint if something other than a loss may explain the data: a volume that is not
   * mounted, a changed path, or a person at work.
   */
  void requireNoOtherCause() throws IOException;

  /** Whether an earlier start has seen data here. */
  boolean hadData();

  Others others() throws IOException, InterruptedException;

  /** Whether the repository has a backup of this cluster. Fails if that cannot be found out. */
  boolean hasBackup() throws IOException, InterruptedException;

  /** Whether neither its settings, its data nor the backup name another voter. */
  boolean isOnlyMember() throws IOException, InterruptedException;

  long repairsInLastDay();

  /** How many copies of old data earlier repairs have left. */
  long keptCopies() throws IOException;
}
