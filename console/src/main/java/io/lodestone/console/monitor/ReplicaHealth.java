package io.lodestone.console.monitor;

import io.lodestone.console.request.Failure;
import java.time.Instant;
import java.util.Optional;

/**
 * What a replica has answered to the last poll. The numbers are 0 if it has not.
 *
 * @param sameCluster whether it is a copy of this cluster
 * @param provedRevision the revision at which it was last found equal to its source
 */
public record ReplicaHealth(
    String endpoint,
    long revision,
    long lagRevisions,
    long sizeBytes,
    boolean sameCluster,
    Optional<Long> provedRevision,
    Optional<Instant> provedAt,
    Optional<Failure> failure) {}
