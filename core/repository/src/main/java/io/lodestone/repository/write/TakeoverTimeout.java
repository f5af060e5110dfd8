package io.lodestone.repository.write;

import java.time.Duration;

/**
 * How long the present writer of a lineage must have been without a heartbeat before another writer
 * may take over. Safety does not depend on this time, since the replaced writer is fenced.
 * Immutable.
 *
 * @param silence another writer may take over once the last heartbeat is older than this
 */
public record TakeoverTimeout(Duration silence) {
  /** After 15 s of silence. */
  public static final TakeoverTimeout WHEN_SILENT = new TakeoverTimeout(Duration.ofSeconds(15));

  /** At once, even if the present writer is alive. */
  public static final TakeoverTimeout FORCED = new TakeoverTimeout(Duration.ZERO);
}
