/**
 * Finds deletions in a backup. {@code DeletionLog} reads some revisions into a {@code
 * DeletionWindow}: {@code TimelineWriter} finds where the deletion of each key began, and {@code
 * Bursts} decides which belong together. From these bursts, {@code DeletionFinder} answers for
 * selected keys, and {@code DeletionHistory} for a whole cluster.
 *
 * <p>An agent cannot wait for the log to notice a deletion. Its {@code DeclineTracker} follows live
 * changes, and {@code DeletionJudge} decides what deserves an alarm. The point to restore then
 * comes from the log too.
 */
@NullMarked
package io.lodestone.repository.deletions;

import org.jspecify.annotations.NullMarked;
