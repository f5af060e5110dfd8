package io.lodestone.restore.machine;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.InvalidConfigException;

/** What a job may need of a {@code Platform}, and the platform may refuse. */
public enum Operation {
  RECOVER_FROM_OWN_DATA("a recovery from a member's own data"),
  MAP_HOSTS("mapping names and addresses"),
  REJOIN("a rejoin"),
  AUTO_REPAIR("automatic repair"),
  /** Copying an old member's settings to new machines, and retiring it. */
  MIGRATE("a migration over ssh"),
  /** Running a migration's new member. */
  INSTALL("setting up a new member");

  private final String subject;

  Operation(String subject) {
    this.subject = subject;
  }

  /** What an option has asked for is refused as a usage error. */
  public LodestoneException refusal(Installation.Kind kind, String stepsByHand) {
    String message = subject + " is not supported here: this member's setup is " + kind;
    return this == MAP_HOSTS || this == AUTO_REPAIR
        ? new InvalidConfigException(message, stepsByHand)
        : new LodestoneException(message, stepsByHand);
  }
}
