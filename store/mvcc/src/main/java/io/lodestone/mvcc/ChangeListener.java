package io.lodestone.mvcc;

import io.lodestone.mvcc.log.Change;
import java.util.List;

/**
 * Receives the engine's changes as soon as readers can see them, for example to send them to
 * watchers. Called on the apply thread, which must not be blocked.
 */
@FunctionalInterface
public interface ChangeListener {
  /**
   * Receives the changes of one or more complete revisions, in order of revision; {@code head} is
   * the revision that is now visible. Called before the clients get their responses, with no gap
   * and no repetition between calls.
   */
  void changed(long head, List<Change> changes);

  /**
   * Called instead of {@link #changed} if the changes up to {@code head} were too many to keep in
   * memory: a listener that needs them reads them from the history.
   */
  default void skipped(long head) {
    changed(head, List.of());
  }

  /**
   * Whether the listener needs {@link Change#previous}, which costs a read for each change. Asked
   * before each write, so a listener that changes its answer may still get a few changes without.
   */
  default boolean needsPrevious() {
    return true;
  }
}
