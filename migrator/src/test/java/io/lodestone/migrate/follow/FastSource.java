package io.lodestone.migrate.follow;

import org.jspecify.annotations.NullMarked;

/** Gives the simulation the failure that only this package can create. */
@NullMarked
public final class FastSource {
  private FastSource() {}

  public static SourceTooFastException failure() {
    return new SourceTooFastException(2_000, 1_000);
  }
}
