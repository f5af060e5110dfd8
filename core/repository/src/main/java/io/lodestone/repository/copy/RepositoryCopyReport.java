package io.lodestone.repository.copy;

/**
 * The result of copying one lineage to another repository. Immutable.
 *
 * @param entries number of log entries that were stored; a span, which replaces several merged
 *     entries, counts as one
 * @param objects number of all objects that were stored, also those with the entries' content
 * @param bytes the size of these objects
 * @param present number of parts (pieces of an entry's content) that were not stored again, because
 *     an earlier, interrupted copy had stored them already
 * @param lastSeq the number of the copy's last entry; 0 if there is nothing to copy
 * @param revision the last revision that the copy has; 0 if it has no base (full snapshot) yet
 */
public record RepositoryCopyReport(
    long entries, long objects, long bytes, long present, long lastSeq, long revision) {}
