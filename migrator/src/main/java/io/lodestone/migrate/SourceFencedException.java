package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.remedy.MigrationRemedy;
import org.jspecify.annotations.NullMarked;

/**
 * Thrown if a migration has ended before its cutover and cannot reach the source to lift the fence.
 * The source takes no writes until {@link Migration#abort} succeeds.
 */
@NullMarked
public final class SourceFencedException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public SourceFencedException(LodestoneException cause) {
    super(
        "the source is still fenced and refuses writes, because it cannot be reached: "
            + cause.getMessage(),
        "abort the migration as soon as the source can be reached",
        cause);
    remediedBy(MigrationRemedy.ABORT);
  }
}
