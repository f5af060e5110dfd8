package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.remedy.MigrationRemedy;

/** Thrown when a migration has ended because the user asked to give it up. */
public final class AbortedException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public AbortedException() {
    super(
        "the migration was aborted on request; the source accepts writes",
        "stop the destination and remove its data; use a new directory for another attempt");
    remediedBy(MigrationRemedy.DIRECTORY);
  }
}
