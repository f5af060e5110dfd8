package io.lodestone.server.forward;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Tells a replica's server how its copy relates to the source. Thread-safe; never blocks. */
@NullMarked
public interface ReplicaSource {
  /** The running cluster that is copied; empty if the copy comes from a backup repository. */
  Optional<SourceCluster> cluster();

  /** Whether a linearizable read is answered. If not, it is refused as by etcd's learners. */
  boolean servesLinearizableReads();

  /** Why the copy needs a person, even if it still responds; empty if it is healthy. */
  Optional<String> fault();

  /** For how long the copy has not been known to be what it should be. */
  Duration staleness();
}
