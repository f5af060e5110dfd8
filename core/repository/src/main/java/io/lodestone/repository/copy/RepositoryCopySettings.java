package io.lodestone.repository.copy;

import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.write.WriterSettings;
import java.util.function.LongConsumer;

/**
 * The settings for copying a repository. Immutable.
 *
 * @param holder the identity of this process. If a backup agent tries to write into the copy at the
 *     same time, the agent is refused, and its error message names this process
 * @param parallel how many objects are copied at a time, 1 to 32; each may take 8 MiB of memory,
 *     seldom more
 * @param writer settings for the heartbeats, and for objects that cannot be copied unchanged.
 *     Example: the copy has only the first of some entries that the original has merged; the others
 *     are written as a new object
 * @param progress called after each object with the number of bytes stored so far; must not block
 *     long
 */
public record RepositoryCopySettings(
    WriterIdentity holder, int parallel, WriterSettings writer, LongConsumer progress) {
  /** The most objects that may be in progress at a time. */
  public static final int MAX_PARALLEL = 32;

  public RepositoryCopySettings {
    if (parallel < 1 || parallel > MAX_PARALLEL) {
      throw new IllegalArgumentException(parallel + " objects at a time");
    }
  }
}
