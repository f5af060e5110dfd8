package io.lodestone.migrate.follow;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.remedy.MigrationRemedy;

/**
 * Thrown if the source writes faster than a running destination can replay, for half a minute. The
 * migration then writes the destination's data anew while the destination is stopped, see {@code
 * OfflineSeeding}.
 */
public final class SourceTooFastException extends LodestoneException {
  private static final long serialVersionUID = 1;

  private final long writtenPerSecond;
  private final long replayedPerSecond;

  SourceTooFastException(long writtenPerSecond, long replayedPerSecond) {
    super(
        "the source writes "
            + writtenPerSecond
            + " revisions per second, but the destination replays only "
            + replayedPerSecond,
        "start over with a faster method (for a store, a late seed)");
    remediedBy(MigrationRemedy.BY_LOG);
    this.writtenPerSecond = writtenPerSecond;
    this.replayedPerSecond = replayedPerSecond;
  }

  public long writtenPerSecond() {
    return writtenPerSecond;
  }

  public long replayedPerSecond() {
    return replayedPerSecond;
  }
}
