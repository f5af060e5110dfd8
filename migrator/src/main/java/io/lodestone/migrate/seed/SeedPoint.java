package io.lodestone.migrate.seed;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.follow.RaftIndexes;

/**
 * What all members of a new cluster must agree on, if each is seeded by another process. Immutable.
 *
 * @param raftIndex where their log starts; see {@link RaftIndexes}
 */
public record SeedPoint(long revision, long raftIndex) {
  /** Returns the point that the source has reached now. */
  public static SeedPoint of(ClientOptions source) {
    try (EtcdConnection cluster = EtcdConnection.open(source)) {
      return new SeedPoint(cluster.revision(), RaftIndexes.above(cluster));
    }
  }
}
