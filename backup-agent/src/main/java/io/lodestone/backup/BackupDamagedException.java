package io.lodestone.backup;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;

/**
 * Reports that an agent has stopped writing because its backup is damaged. The next attempt begins
 * a new lineage with a new base, if the newest point is affected.
 */
public final class BackupDamagedException extends LodestoneException {

  private static final long serialVersionUID = 1L;

  BackupDamagedException(Lineage lineage, String what) {
    super(
        "lineage " + lineage + " is damaged: " + what,
        "the agent takes a new base automatically. Find out what damaged the backup, for"
            + " example a bucket lifecycle rule");
  }
}
