package io.lodestone.migrate.shipping;

import io.lodestone.api.LodestoneException;

/** Thrown if a member has removed the placeholder for which the migration speaks. */
final class HandedOverException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  HandedOverException() {
    super(
        "the destination no longer accepts the migration as its leader",
        "start its members on the directories that this migration wrote");
  }
}
