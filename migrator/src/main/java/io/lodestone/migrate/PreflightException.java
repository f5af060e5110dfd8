package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import org.jspecify.annotations.NullMarked;

/** Thrown if a check of {@link Migration#plan} shows that the migration cannot succeed. */
@NullMarked
public final class PreflightException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final transient PreflightCheck check;

  PreflightException(PreflightCheck check) {
    super(check.name() + ": " + check.detail(), check.hint());
    this.check = check;
    remediedBy(check.remedies().toArray(Remedy[]::new));
  }

  /** Returns the first check that has found a problem. */
  public PreflightCheck check() {
    return check;
  }
}
