package io.lodestone.restore;

import io.lodestone.restore.keys.KeyRestoreReport;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * The result of a {@link PartialRestore}, or of its plan.
 *
 * @param revision the source's revision that the keys were taken from
 * @param stateOf a time at which the source had that revision
 */
@NullMarked
public record PartialRestoreResult(long revision, Instant stateOf, KeyRestoreReport keys) {}
