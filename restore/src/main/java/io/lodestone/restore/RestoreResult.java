package io.lodestone.restore;

import io.lodestone.api.ClusterId;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The result of a {@link FullRestore}.
 *
 * @param transfer what was read from the source
 * @param bumpRevisions how many revisions the target skips
 * @param leftOutRevisions how many revisions the source has after the restored one; 0 if unknown
 * @param clusterId the id of the new cluster, if data directories for etcd were written
 * @param lacksV2Keys whether the backed-up cluster had v2 keys, which no backup contains
 */
@NullMarked
public record RestoreResult(
    TransferReport transfer,
    long bumpRevisions,
    long leftOutRevisions,
    Optional<ClusterId> clusterId,
    boolean lacksV2Keys) {

  /** Returns the revision at which the new cluster starts. */
  public long revision() {
    return transfer.revision() + bumpRevisions;
  }

  /** Returns the new cluster's compact revision; -1 if nothing is compacted. */
  public long compactRevision() {
    return bumpRevisions > 0 ? revision() : transfer.compactRevision();
  }
}
