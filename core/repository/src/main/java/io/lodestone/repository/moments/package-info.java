/**
 * Finds the points of a backup that matter after an accident: those before mass deletions and
 * losses of data, and the marked ones. Start at {@code MomentFinder}. Runs on the caller's thread.
 */
@NullMarked
package io.lodestone.repository.moments;

import org.jspecify.annotations.NullMarked;
