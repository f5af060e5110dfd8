package io.lodestone.repository;

/**
 * The result of compacting a backup log. Immutable.
 *
 * @param merged the number of objects of the log that were merged
 * @param written the number of objects of the log that replace them
 * @param deleted the number of objects that were deleted, including pieces of merged entries and
 *     leftovers of earlier runs
 */
public record CompactionReport(long merged, long written, long deleted) {}
