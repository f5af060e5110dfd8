package io.lodestone.migrate.lockstep;

import io.lodestone.api.LodestoneException;

/**
 * Reports that the destination of a replay is not at the revision that the replay had reached:
 * another client has written there, or a lease has expired. The replay cannot continue, and leaves
 * the destination as it is.
 */
public final class DivergedException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  DivergedException(ReplayDirection direction, String message) {
    super(
        message,
        "keep all other clients away from "
            + direction.target()
            + ", then "
            + direction.lastResort()
            + "; a revision that another client has used cannot be undone");
    remediedBy(direction.lastResortRemedies());
  }
}
