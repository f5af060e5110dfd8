package io.lodestone.backup;

import io.lodestone.repository.chain.Lineage;
import java.time.Duration;

/**
 * The result of one run of a {@link Backup}.
 *
 * @param resumedAt the revision after which the run continued; 0 if it began with a base (a full
 *     snapshot)
 * @param durable the last revision that is durable in the repository
 * @param records how many records this run made durable
 * @param bytes the total size of their values, as stored by etcd
 * @param bases how many bases this run made durable
 */
public record BackupReport(
    Lineage lineage,
    long resumedAt,
    long durable,
    long records,
    long bytes,
    long bases,
    Duration elapsed) {}
