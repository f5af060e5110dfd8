package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.remedy.MigrationRemedy;

/** Thrown when a migration ends because it was asked to stop. Another run can continue it. */
public final class StoppedException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public StoppedException() {
    this("the migration was stopped");
  }

  /** A stop whose message also says which side takes writes, and what is at risk. */
  public StoppedException(String message) {
    super(message, "run it again to resume");
    remediedBy(MigrationRemedy.RUN);
  }
}
