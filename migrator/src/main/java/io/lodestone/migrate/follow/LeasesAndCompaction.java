package io.lodestone.migrate.follow;

import io.lodestone.api.LeaseId;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.EtcdConnection;
import java.util.Set;

/**
 * The leases and the compaction of a fenced source, which its stream of revisions does not bring in
 * time.
 *
 * @param compactRevision -1 if it was never compacted
 */
public record LeasesAndCompaction(Set<LeaseId> leases, long compactRevision) {
  /**
   * Asks the member through which the source was fenced.
   *
   * @param known a compact revision that the source has had, or -1
   */
  public static LeasesAndCompaction of(EtcdConnection source, long known)
      throws InterruptedException {
    return new LeasesAndCompaction(
        source.leasesOfLastMember(), new CompactionProbe(source).compactRevision(known));
  }
}
