package io.lodestone.client;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Remembers which cluster answered first, and refuses answers of any other: endpoints of two
 * clusters in one list would mix their histories. Thread-safe.
 */
public final class ClusterIdentity {
  private final AtomicLong clusterId = new AtomicLong();
  private volatile boolean kine;

  /** False until the server has been recognized as kine. */
  public boolean isKine() {
    return kine;
  }

  /** Notes that the server is kine, whose responses have no id. */
  void recognizeKine(long madeUpId) {
    kine = true;
    expect(new ClusterId(madeUpId));
  }

  /** The cluster's id; unknown before the first response. */
  ClusterId clusterId() {
    return new ClusterId(clusterId.get());
  }

  /**
   * Accepts only responses of this cluster from now on, unless another one has responded before.
   */
  void expect(ClusterId expected) {
    clusterId.compareAndSet(0, expected.value());
  }

  /** Checks a header; an empty one passes. */
  void check(ResponseHeader header, Endpoint endpoint) {
    long seen = header.getClusterId();
    if (seen == 0 || clusterId.compareAndSet(0, seen) || clusterId.get() == seen) {
      return;
    }
    throw new LodestoneException(
        endpoint
            + " belongs to cluster "
            + ClusterId.of(header)
            + ", not to cluster "
            + clusterId(),
        "list only members of one cluster; if the cluster was restored, start from a new base");
  }
}
