/**
 * Replaces one member of a cluster that still runs. Start at {@link
 * io.lodestone.restore.rejoin.Rejoin}. {@code RemainingCluster} decides whether that is safe, and
 * {@code RejoinRun} does the steps.
 */
@NullMarked
package io.lodestone.restore.rejoin;

import org.jspecify.annotations.NullMarked;
