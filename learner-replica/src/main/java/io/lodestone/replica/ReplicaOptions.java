package io.lodestone.replica;

import io.lodestone.api.Consent;
import io.lodestone.client.ClientOptions;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The options of a replica. Immutable.
 *
 * @param source the cluster to copy; if it has authentication on, the user needs the root role
 * @param pollInterval how often to poll what a watch does not report: leases, compactions, and the
 *     revision of an idle source; users and roles are polled ten times less often
 * @param serving the addresses to listen at, and the data directory; settings for a Raft log are
 *     ignored, since a replica has none
 * @param forwards whether requests that change something are forwarded to the source; if not, they
 *     are refused
 * @param verifyInterval how often to compare HashKV with the source; empty for never
 * @param seed where the first base (full snapshot) comes from, if not from the source itself; only
 *     for {@link ReplicaMode#WATCH}
 * @param mode how to follow the source; {@link ReplicaMode#RAFT} also listens at the peer address
 *     of {@code serving}
 */
record ReplicaOptions(
    ClientOptions source,
    Duration pollInterval,
    StoreConfig serving,
    boolean forwards,
    Optional<Duration> verifyInterval,
    Optional<Seed> seed,
    ReplicaMode mode,
    Consent consent) {

  /** Another place that holds the history of a cluster, for example a backup repository. */
  @FunctionalInterface
  public interface Seed {
    /** Opens the history of a cluster. Fails with a hint if there is none. */
    RevisionSource of(long clusterId) throws IOException;
  }
}
