package io.lodestone.replica.remedy;

import io.lodestone.api.Remedy;

/** What the hints of a replica advise. */
public enum ReplicaRemedy implements Remedy {
  /** Choose the data directory. */
  DATA_DIR,
  /** Name the right source. */
  SOURCE,
  /** Follow the source with a watch. */
  WATCH_MODE,
  /** Follow the source as a Raft learner. */
  RAFT_MODE,
  /** Follow a backup repository. */
  STANDBY,
  /** Remove the learner from its cluster, and forget its membership. */
  LEAVE,
  /** Name another repository for the first base, or none. */
  REPOSITORY,
  /** Serve the copy with TLS, to clients with a certificate. */
  CLIENT_CERTIFICATES,
  /** Promote the replica although its source answers. */
  FORCE_PROMOTION
}
