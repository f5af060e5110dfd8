/**
 * Keeps lists of recent deletions for pages. The repository's {@link
 * io.lodestone.repository.deletions.DeletionFinder} decides what a deletion is and when it began.
 * Start at {@link io.lodestone.console.deletions.RecentDeletions}. Searches run in the background.
 */
@NullMarked
package io.lodestone.console.deletions;

import org.jspecify.annotations.NullMarked;
