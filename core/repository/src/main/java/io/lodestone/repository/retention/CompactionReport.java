package io.lodestone.repository.retention;

import java.util.List;

/**
 * The result of compacting a backup log. Immutable.
 *
 * @param merged the number of objects of the log that were merged
 * @param written the number of objects of the log that replace them
 * @param deleted the number of objects that were deleted, including pieces of merged entries and
 *     leftovers of earlier runs
 * @param skipped why runs of entries that were due have not been merged
 */
public record CompactionReport(long merged, long written, long deleted, List<String> skipped) {
  public CompactionReport {
    skipped = List.copyOf(skipped);
  }
}
