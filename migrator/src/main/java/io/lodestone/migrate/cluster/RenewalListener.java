package io.lodestone.migrate.cluster;

import io.grpc.Status;
import io.lodestone.api.LeaseId;
import java.util.List;

/** Receives the results of one stream of renewals. Runs on gRPC's threads, so it must not block. */
public interface RenewalListener {
  /** The TTL is not positive if the lease does not exist. */
  void answered(LeaseId lease, long ttlSeconds);

  /**
   * Is called once, after all answers.
   *
   * @param unanswered in the order of the requests; they may have been renewed all the same
   */
  void ended(List<LeaseId> unanswered, Status reason);
}
