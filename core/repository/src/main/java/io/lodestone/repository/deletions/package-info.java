/**
 * The one rule for mass deletions. {@code DeclineTracker} finds groups of keys that shrink, and
 * {@code DeletionJudge} decides whether they count. An agent feeds them live changes, and {@code
 * DeletionReplay} feeds them a backup. {@code DeletionHistory} joins the results of both.
 */
@NullMarked
package io.lodestone.repository.deletions;

import org.jspecify.annotations.NullMarked;
