package io.lodestone.restore.repair;

import io.lodestone.api.Remedy;
import io.lodestone.restore.plan.RecoveryListener;
import java.util.List;

/** Receives the progress of a {@link StartupRepair}, on its thread. */
public interface RepairListener extends RecoveryListener {
  /** Reports a repair whose data are in place. After a kill, it may be reported again. */
  default void repaired(RepairNote note) {}

  /** Reports that the note of such a repair could not be stored in the repository. */
  default void repairNotRecorded(RepairNote note) {}

  /**
   * Reports that etcd must not start unless this repair succeeds. A failure before this call says
   * nothing about the data.
   */
  default void startBlocked() {}

  /** Reports that a member stays down and needs a person. Retries do not repeat the report. */
  default void startFailing(RepairNote note, List<? extends Remedy> remedies) {}
}
