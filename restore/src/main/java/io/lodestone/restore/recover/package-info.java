/**
 * Recovers a lost cluster on its own machines. Start at {@link
 * io.lodestone.restore.recover.Recovery}.
 *
 * <p>A recovery leads each {@code RecoveryHost} through the same steps. Each host has a {@code
 * Journal}, and every step may be repeated, so the same command continues after a kill. Nothing is
 * stopped before every host has its new data on disk, and old data are only renamed.
 *
 * <p>The {@code RecoveryContext} of a {@code Recovery} and its {@code UndoJob} connects to each
 * {@code RecoveryHost}: a {@code LocalHost}, or another machine through {@code RemoteCalls}. {@code
 * RecoveryPlanner} takes one of the {@code EarlierPlans} or makes a new one, and {@code
 * UndoPlanner} does so for an undo. {@code RecoveryRun} leads all hosts through each step, and
 * repeats the {@code OldClusterCheck} before those that do harm. {@code LocalHost} does the steps
 * through {@code JournaledSteps}, {@code DataReplacement} swaps the data, and {@code LocalMember}
 * is all that touches etcd and its services.
 *
 * <p>The packages {@code rejoin} and {@code repair} have two other jobs. All three use {@code
 * plan}, {@code member}, {@code peers}, {@code state} and {@code swap}.
 */
@NullMarked
package io.lodestone.restore.recover;

import org.jspecify.annotations.NullMarked;
