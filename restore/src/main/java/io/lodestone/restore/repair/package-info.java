/**
 * Decides whether a member is repaired before etcd starts. {@link
 * io.lodestone.restore.repair.RepairDecision} is the decision table. {@code recover.StartupRepair}
 * supplies its findings, and acts with the steps of a recovery. Nothing here changes a member.
 */
@NullMarked
package io.lodestone.restore.repair;

import org.jspecify.annotations.NullMarked;
