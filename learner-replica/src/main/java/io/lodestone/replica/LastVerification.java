package io.lodestone.replica;

import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.ReplicaProof;
import java.time.Instant;
import java.util.Optional;

/**
 * The revision and time at which a replica last found itself equal to its source. Immutable.
 *
 * @deprecated Use {@link ReplicaProof}.
 */
@Deprecated
public record LastVerification(long revision, Instant at) {
  /** See {@link ReplicaProof#of}. */
  public static Optional<LastVerification> of(EtcdConnection replica) {
    return ReplicaProof.of(replica)
        .map(proof -> new LastVerification(proof.revision(), proof.at()));
  }
}
