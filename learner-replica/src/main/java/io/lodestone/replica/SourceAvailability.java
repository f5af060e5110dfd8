package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.QuorumProbe;
import java.util.List;

/**
 * Makes sure that the source cluster no longer answers before a replica takes its place.
 *
 * @deprecated Use {@link QuorumProbe}.
 */
@Deprecated
public final class SourceAvailability {
  private final QuorumProbe probe;

  /**
   * @param source the caller closes it
   */
  public SourceAvailability(EtcdConnection source) {
    this.probe = new QuorumProbe(source);
  }

  /** See {@link QuorumProbe#requireNoQuorum}. */
  public List<String> requireUnavailable() {
    try {
      return probe.requireNoQuorum();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LodestoneException("interrupted while the source was asked", "try again", e);
    }
  }
}
