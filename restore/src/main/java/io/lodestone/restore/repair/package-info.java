/**
 * Checks a member before etcd starts, and repairs it. Start at {@link
 * io.lodestone.restore.repair.StartupRepair}.
 *
 * <p>{@code RepairFindings} supplies the facts for {@link
 * io.lodestone.restore.repair.RepairDecision}, a decision table that changes nothing. {@code
 * StartupRejoin} or {@code StartupRestore} then acts, and {@code RepairSite} keeps the journal.
 */
@NullMarked
package io.lodestone.restore.repair;

import org.jspecify.annotations.NullMarked;
