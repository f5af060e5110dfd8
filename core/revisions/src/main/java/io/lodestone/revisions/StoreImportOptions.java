package io.lodestone.revisions;

import java.util.OptionalLong;

/**
 * Determines how a sink changes leases and revisions when it writes a store from a stream.
 * Immutable.
 *
 * @param leases which remaining TTL each lease gets in the new store
 * @param bumpRevisions number of revisions to skip before the next one of the new store; 0 for an
 *     exact copy. Some clients may have seen revisions that were lost with the source. With a large
 *     enough number, these clients never see the revision decrease. The history before the skipped
 *     revisions is marked as compacted.
 * @param bumpFrom the revision from which the bump counts; by default the stream's last
 * @param omitsCompacted whether to leave out compacted rows, which takes a second pass. By default
 *     they stay until the new store starts, and count against its quota
 */
public record StoreImportOptions(
    LeasePolicy leases, long bumpRevisions, OptionalLong bumpFrom, boolean omitsCompacted) {
  /** An exact copy. */
  public static final StoreImportOptions EXACT = new StoreImportOptions(LeasePolicy.REMAINING, 0);

  public StoreImportOptions {
    if (bumpRevisions < 0) {
      throw new IllegalArgumentException("a revision bump of " + bumpRevisions + " is negative");
    }
  }

  public StoreImportOptions(LeasePolicy leases, long bumpRevisions) {
    this(leases, bumpRevisions, OptionalLong.empty());
  }

  public StoreImportOptions(LeasePolicy leases, long bumpRevisions, OptionalLong bumpFrom) {
    this(leases, bumpRevisions, bumpFrom, false);
  }

  /** Returns the same options for a store without compacted rows. */
  public StoreImportOptions omittingCompacted() {
    return new StoreImportOptions(leases, bumpRevisions, bumpFrom, true);
  }

  /** Returns the revision at which a store starts whose stream ends with {@code last}. */
  public long startRevision(long last) {
    return bumpRevisions == 0
        ? last
        : Math.max(last + 1, Math.addExact(bumpFrom.orElse(last), bumpRevisions));
  }
}
