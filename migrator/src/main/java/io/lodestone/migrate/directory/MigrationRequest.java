package io.lodestone.migrate.directory;

import java.util.Locale;

/** A request of another process to the one that runs the migration, such as a cutover. */
public enum MigrationRequest {
  CUTOVER,
  ABORT,
  /** The way back is not needed any more. */
  FINISH,
  /** The cutover is to be undone. */
  ROLLBACK,
  /** Like {@link #ROLLBACK}, but with a merge if an exact rollback fails. */
  MERGE,
  /** Like {@link #FINISH}, although clients remain. */
  FORCE_FINISH;

  String fileName() {
    return name().toLowerCase(Locale.ROOT) + ".request";
  }
}
