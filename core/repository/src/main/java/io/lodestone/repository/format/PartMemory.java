package io.lodestone.repository.format;

import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of parts that are read or uploaded at a time to what the heap can hold. Whoever
 * asks for more wants the job to end sooner, and not to run out of memory halfway.
 */
@NullMarked
public final class PartMemory {
  private static final Logger LOG = LoggerFactory.getLogger(PartMemory.class);

  /** A part of the default size, with its last frame. */
  private static final long PART_BYTES = 9 << 20;

  /** What a job needs beside these parts, such as the one that it decrypts or fills. */
  private static final long OTHER_BYTES = 48 << 20;

  private PartMemory() {}

  /** Returns {@code wanted}, or with a warning the smaller number that fits; at least 1. */
  public static int fitting(int wanted) {
    long room = (Runtime.getRuntime().maxMemory() - OTHER_BYTES) / PART_BYTES;
    int fitting = (int) Math.max(1, Math.min(wanted, room));
    if (fitting < wanted) {
      long neededMib = (OTHER_BYTES + (wanted + 2) * PART_BYTES) >> 20;
      LOG.atWarn()
          .addKeyValue("wanted", wanted)
          .addKeyValue("used", fitting)
          .addKeyValue(
              "hint", "give Java more heap, as by LODESTONE_JAVA_OPTS=-Xmx" + neededMib + "m")
          .log("the heap has room for fewer parallel transfers");
    }
    return fitting;
  }
}
