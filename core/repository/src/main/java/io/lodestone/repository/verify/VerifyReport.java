package io.lodestone.repository.verify;

import io.lodestone.repository.chain.Damage;
import java.util.List;

/**
 * The result of checking a backup repository for damage. Immutable.
 *
 * @param problems the damage that was found; each problem names an object and, if possible, an
 *     offset in it. Empty if everything is intact
 * @param orphans number of harmless objects that the backup does not use. These are parts that no
 *     entry names, left by writers that died, and objects among the log entries that are no
 *     entries, left by some object stores
 * @param sourceHashes number of lineages whose data have the same hash as their source cluster. The
 *     hash is compared at the newest possible revision for which the source has reported one. A
 *     different hash counts as a problem
 */
public record VerifyReport(
    List<Damage> problems,
    long objects,
    long bytes,
    long records,
    long orphans,
    long sourceHashes) {
  public VerifyReport {
    problems = List.copyOf(problems);
  }

  public boolean isIntact() {
    return problems.isEmpty();
  }

  /**
   * Receives, after each object, how many objects and bytes have been read. Must not block long.
   */
  @FunctionalInterface
  public interface Progress {
    Progress NONE = (objects, bytes) -> {};

    void read(long objects, long bytes);
  }
}
