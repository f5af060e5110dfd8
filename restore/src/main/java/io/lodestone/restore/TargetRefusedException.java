package io.lodestone.restore;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/** Reports that the target of a restore has data or cannot be used. Nothing was written to it. */
@NullMarked
public final class TargetRefusedException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  TargetRefusedException(LodestoneException cause) {
    super(String.valueOf(cause.getMessage()), cause.hint(), cause);
  }
}
