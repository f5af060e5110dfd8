package io.lodestone.migrate;

import java.util.Locale;

/** A request of another process to the one that runs the migration, such as a cutover. */
public enum MigrationRequest {
  CUTOVER,
  ABORT,
  /** The way back is not needed any more. */
  FINISH,
  /** The cutover is to be undone. */
  ROLLBACK;

  String fileName() {
    return name().toLowerCase(Locale.ROOT) + ".request";
  }
}
