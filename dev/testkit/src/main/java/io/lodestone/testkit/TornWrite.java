package io.lodestone.testkit;

import java.util.Arrays;
import java.util.Random;

/** Works out what a disk keeps of a write that a power loss has interrupted. Stateless. */
final class TornWrite {
  private static final int SECTOR_BYTES = 512;
  private static final int PAGE_BYTES = 4096;

  private TornWrite() {}

  /**
   * A file in which each sector, or each page, is that of {@code before} or of {@code after}. Its
   * size is that of one of them, or between the two. Sectors that were never written are zero.
   */
  static byte[] mix(byte[] before, byte[] after, Random random) {
    int unit = random.nextBoolean() ? SECTOR_BYTES : PAGE_BYTES;
    double kept = random.nextDouble();
    byte[] mixed = Arrays.copyOf(before, size(before.length, after.length, unit, random));
    int written = Math.min(mixed.length, after.length);
    for (int from = 0; from < written; from += unit) {
      if (random.nextDouble() < kept) {
        System.arraycopy(after, from, mixed, from, Math.min(unit, written - from));
      }
    }
    return mixed;
  }

  private static int size(int before, int after, int unit, Random random) {
    if (after <= before) {
      return random.nextBoolean() ? before : after;
    }
    boolean whole = random.nextInt(3) > 0;
    return whole ? after : Math.max(before, random.nextInt(before, after) / unit * unit);
  }
}
