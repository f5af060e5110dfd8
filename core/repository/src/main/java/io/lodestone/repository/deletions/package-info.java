/**
 * Finds deletions in a backup. Start at {@code DeletionFinder}, the one place that says when
 * something was deleted: {@code LogWalk} reads the log, {@code TimelineWriter} finds where the
 * deletion of each key began, and {@code Bursts} decides which belong together.
 *
 * <p>Whether a deletion deserves an alarm is another, approximate question. {@code DeclineTracker}
 * finds groups of keys that shrink, and {@code DeletionJudge} decides whether they count. An agent
 * feeds them live changes, and {@code DeletionHistory} a backup. Both then ask the finder for the
 * point.
 */
@NullMarked
package io.lodestone.repository.deletions;

import org.jspecify.annotations.NullMarked;
