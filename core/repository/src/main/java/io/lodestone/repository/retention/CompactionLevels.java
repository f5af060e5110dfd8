package io.lodestone.repository.retention;

import java.time.Duration;
import java.util.List;

/**
 * The rules for compacting a backup log as it ages. Each level has a time window. All entries that
 * began within one window are merged into one entry, once that window has been over for as long as
 * it lasted. For example, with a window of one hour, the entries from 12:00 to 13:00 are merged at
 * 14:00. Immutable.
 *
 * @param windows the lengths of the windows, ascending; each is a multiple of the one before, and
 *     all windows are counted from the Unix epoch
 * @param groupBytes the number of stored bytes at which a merged entry is ended early
 */
public record CompactionLevels(List<Duration> windows, long groupBytes) {
  /** Merges entries of a second into ones of 30 s, 5 min and 1 h, of at most 1 GiB each. */
  public static final CompactionLevels DEFAULT =
      new CompactionLevels(
          List.of(Duration.ofSeconds(30), Duration.ofMinutes(5), Duration.ofHours(1)), 1L << 30);

  public CompactionLevels {
    windows = List.copyOf(windows);
    Duration before = Duration.ofMillis(1);
    for (Duration window : windows) {
      if (window.toMillis() <= 0 || window.toMillis() % before.toMillis() != 0) {
        throw new IllegalArgumentException(window + " is no multiple of " + before);
      }
      before = window;
    }
    if (groupBytes < 1) {
      throw new IllegalArgumentException("groups of " + groupBytes + " bytes");
    }
  }
}
