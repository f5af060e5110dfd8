package io.lodestone.etcdfile.member;

/**
 * Chooses the Raft index at which a new cluster starts if its data have authentication on.
 *
 * <p>A simple token ends with the Raft index of its login, and etcd waits for that index before it
 * refuses the token. So a cluster has to start above the one that it replaces, or the clients of
 * that one hang. <b>All members must get the same index:</b> one that starts above its leader
 * ignores the leader's entries.
 */
@FunctionalInterface
public interface FirstRaftIndex {
  /** The number of members, as after {@code etcdutl snapshot restore}. */
  FirstRaftIndex LOWEST = revision -> 0;

  /**
   * Called once, when the data are complete. An index below the number of members counts as that
   * number.
   *
   * @param revision at which the cluster starts, with any bump
   */
  long choose(long revision);
}
