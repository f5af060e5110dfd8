package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.replica.remedy.ReplicaRemedy;
import java.util.List;

/**
 * Makes sure that the source cluster no longer answers before a replica is promoted to take its
 * place. Otherwise both clusters would accept writes, and diverge for good. Thread-safe.
 */
public final class SourceAvailability {
  private final EtcdConnection source;

  /**
   * @param source the caller closes it
   */
  public SourceAvailability(EtcdConnection source) {
    this.source = source;
  }

  /**
   * The members that still respond, although the cluster itself does not.
   *
   * @throws LodestoneException if the cluster responds: two clusters that both accept writes
   *     diverge for good
   */
  public List<String> requireUnavailable() {
    long revision;
    try {
      revision = source.revision();
    } catch (LodestoneException e) {
      return answering();
    }
    throw new LodestoneException(
            "the source answers, and is at revision " + revision,
            "stop it first, so that nobody writes to it any more; or force the promotion, if"
                + " its clients cannot reach it")
        .remediedBy(ReplicaRemedy.FORCE_PROMOTION);
  }

  private List<String> answering() {
    return source.endpoints().stream().filter(this::answers).map(Endpoint::toString).toList();
  }

  private boolean answers(Endpoint endpoint) {
    try {
      source.status(endpoint);
      return true;
    } catch (LodestoneException e) {
      // As expected, the member does not respond.
      return false;
    }
  }
}
