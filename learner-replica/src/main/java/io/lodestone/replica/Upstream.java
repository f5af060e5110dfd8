package io.lodestone.replica;

import io.lodestone.api.replicapb.ReplicaResponse;
import io.lodestone.mvcc.Engine;
import io.lodestone.server.ReplicaServer;
import io.lodestone.server.forward.ReplicaSource;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * Holds what a replica knows of its source. The follower writes it, the server reads it.
 * Thread-safe.
 */
@NullMarked
interface Upstream extends ReplicaSource {
  /** Called with each engine and its server, before they serve. */
  void attach(Engine engine, ReplicaServer server);

  /** Records that everything up to {@code revision} is visible in the replica. */
  void reached(long revision);

  /** Records that the copy equals the source as it was at {@code moment}. */
  void current(Instant moment);

  /** Returns what {@code replica status} shows. */
  ReplicaResponse status();

  /** The latest time at which the source is known to have had a quorum. */
  Instant lastSignOfLife();
}
