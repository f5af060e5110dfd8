/**
 * Decides which lineage and point a person means. Start at {@link LineageResolver}. {@link
 * MomentFinder} finds the points that matter after an accident, and {@link DeletionResolver} the
 * one before selected keys were deleted. Runs on the caller's thread.
 */
@NullMarked
package io.lodestone.repository.resolve;

import org.jspecify.annotations.NullMarked;
