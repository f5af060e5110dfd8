package io.lodestone.migrate.run;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.remedy.MigrationRemedy;

/** Ends a step, because the operator has asked for another way to end the migration. */
public final class SupersededException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final MigrationRequest successor;

  /**
   * @param successor a rollback, a merge or a forced finish
   */
  public SupersededException(MigrationRequest successor) {
    super(
        (successor == MigrationRequest.FORCE_FINISH ? "a forced finish" : "a rollback")
            + " was requested meanwhile",
        "check the migration's status");
    this.successor = successor;
    remediedBy(MigrationRemedy.STATUS);
  }

  /** The request that is to be carried out instead. */
  public MigrationRequest successor() {
    return successor;
  }
}
