package io.lodestone.migrate;

import org.jspecify.annotations.NullMarked;

/**
 * What a caller can ask of a {@link Migration}. Each is named after the method that describes it.
 */
@NullMarked
public enum MigrationStep {
  RUN,
  CUT_OVER,
  REQUEST_CUTOVER,
  ABORT,
  ROLLBACK,
  ROLLBACK_MERGING,
  FINISH,
  FORCE_FINISH
}
