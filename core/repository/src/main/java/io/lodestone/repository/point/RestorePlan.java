package io.lodestone.repository.point;

import io.lodestone.repository.chain.Lineage;
import java.time.Instant;

/**
 * The entries of a backup log that a restore to one revision has to read, and their size.
 * Immutable.
 *
 * @param baseSeq number of the log entry with the base, the complete state that the restore begins
 *     with
 * @param baseRevision the base's revision; if it is above {@code revision}, the restore leaves out
 *     the later changes in the base
 * @param lastSeq number of the last log entry that is needed; {@code baseSeq} if the base is enough
 * @param revision the revision that will be restored
 * @param objects about how many objects will be read. The number may be too high, because leftovers
 *     of a compaction are counted too, although they are not read
 * @param bytes the size of these objects, as stored
 */
public record RestorePlan(
    Lineage lineage,
    long baseSeq,
    long baseRevision,
    Instant baseAt,
    long lastSeq,
    long revision,
    long objects,
    long bytes) {}
