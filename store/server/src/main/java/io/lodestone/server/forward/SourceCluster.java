package io.lodestone.server.forward;

import io.grpc.Channel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Connects the server of a replica to the running cluster that the replica copies. Thread-safe;
 * never blocks.
 */
public interface SourceCluster extends ReplicaSource {
  /**
   * A channel to a member of the source that can be reached, as far as is known. The channel adds
   * no login of its own: the token of each call decides what the call may do there.
   */
  Channel channel();

  /**
   * Completes once everything that the source had acknowledged to anyone before this call is
   * applied to the copy. Fails with a {@link io.lodestone.api.StoreException} if the source does
   * not respond, or if its changes do not arrive in time.
   */
  CompletableFuture<Void> readBarrier();

  /** The last known term of the source. */
  long term();

  /** The last known id of the source's leader; 0 for none. */
  long leader();

  @Override
  default Optional<SourceCluster> cluster() {
    return Optional.of(this);
  }

  @Override
  default boolean servesLinearizableReads() {
    return true;
  }
}
