package io.lodestone.repository.notes;

import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.time.Instant;

/**
 * The {@code HashKV} that a member of the source cluster has reported for a revision. Immutable.
 *
 * @param revision the revision whose state was hashed
 * @param compactRevision the source's compact revision at that time, on which the hash depends; -1
 *     if the source was never compacted
 * @param hashKv the hash, unsigned 32 bits
 * @param member address of the member that reported the hash
 * @param at when the member was asked, by the clock of the backup agent
 */
public record SourceHash(
    long revision, long compactRevision, long hashKv, String member, Instant at) {
  public SourceHash {
    if (revision < 1 || compactRevision >= revision || hashKv >>> Integer.SIZE != 0) {
      throw new IllegalArgumentException(
          "hash " + hashKv + " of revision " + revision + ", compacted at " + compactRevision);
    }
  }

  /**
   * The hash of {@code rows} at the same revision and compact revision, computed as older members
   * do if the source did so. The rows must not be compacted further than the source was.
   */
  public HashKv hashOf(RowScan rows) throws IOException {
    return HashKv.like(hash(), rows);
  }

  private HashKv hash() {
    return new HashKv((int) hashKv, compactRevision, revision);
  }

  public boolean agrees(HashKv other) {
    return other.equals(hash());
  }

  /** Both hashes, for a message that they differ. */
  public String describeDifference(HashKv ours) {
    return "at revision "
        + revision
        + ", compacted at "
        + compactRevision
        + ", the source had HashKV "
        + hashKv
        + " (reported by "
        + member
        + " at "
        + at
        + "), but the backup has "
        + Integer.toUnsignedLong(ours.hash());
  }
}
