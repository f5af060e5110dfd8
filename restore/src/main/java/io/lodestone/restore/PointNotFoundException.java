package io.lodestone.restore;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/** Reports that a repository does not have the lineage, revision or time that was asked for. */
@NullMarked
public final class PointNotFoundException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  PointNotFoundException(LodestoneException cause) {
    super(String.valueOf(cause.getMessage()), cause.hint(), cause);
  }
}
