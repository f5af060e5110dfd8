package io.lodestone.restore.plan;

import java.util.Optional;

/**
 * The outcome of comparing a recovered member's HashKV with the source. A difference is a failure.
 * Immutable.
 *
 * @param hash as etcdctl prints it; empty if the member could not be asked
 * @param remark why it could not; else empty text
 * @param revision up to which the hash goes. It is one higher for a member that clients had written
 *     to when it was asked, so the hashes of equal members may differ
 */
public record HashProof(Optional<Long> hash, String remark, Optional<Long> revision) {
  public HashProof(Optional<Long> hash, String remark) {
    this(hash, remark, Optional.empty());
  }
}
