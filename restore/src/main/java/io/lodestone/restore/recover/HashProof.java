package io.lodestone.restore.recover;

import java.util.Optional;

/**
 * The outcome of comparing a recovered member's HashKV with the source. A difference is a failure.
 * Immutable.
 *
 * @param hash as etcdctl prints it; empty if the member could not be asked
 * @param remark why it could not; else empty text
 */
public record HashProof(Optional<Long> hash, String remark) {}
