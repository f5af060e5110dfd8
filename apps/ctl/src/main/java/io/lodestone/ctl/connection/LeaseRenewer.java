package io.lodestone.ctl.connection;

import io.grpc.Deadline;
import io.grpc.Metadata;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveRequest;
import io.lodestone.api.etcdserverpb.LeaseKeepAliveResponse;
import io.lodestone.client.StreamingResponses;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one lease alive, through any member. Confined to one thread. */
public final class LeaseRenewer {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseRenewer.class);
  private static final Duration FIRST_RESPONSE = Duration.ofSeconds(5);
  private static final long RETRY_PAUSE_MILLIS = 250;
  private static final int RENEWALS_PER_TTL = 3;

  private final CtlCluster cluster;
  private final LeaseKeepAliveRequest request;

  public LeaseRenewer(CtlCluster cluster, long leaseId) {
    this.cluster = cluster;
    this.request = LeaseKeepAliveRequest.newBuilder().setID(leaseId).build();
  }

  /** Renews the lease once. The response has no TTL if there is no such lease. */
  public LeaseKeepAliveResponse once(Duration timeout) throws InterruptedException {
    try (StreamingResponses<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = open(timeout)) {
      return renew(stream, CtlCluster.atLeastWarmUp(timeout));
    } catch (LodestoneException e) {
      throw RpcFailure.of(e);
    }
  }

  /** Returns when the lease is gone, or when no member has renewed it for a whole TTL. */
  public void untilExpired(Consumer<LeaseKeepAliveResponse> renewed) throws InterruptedException {
    Deadline expiry = CtlCluster.after(FIRST_RESPONSE);
    while (!expiry.isExpired()) {
      try (StreamingResponses<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream =
          open(CtlCluster.remaining(expiry))) {
        while (true) {
          // Half of the time is left for another member, should this one hang.
          LeaseKeepAliveResponse response =
              renew(stream, CtlCluster.remaining(expiry).dividedBy(2));
          if (response.getTTL() <= 0) {
            return;
          }
          Duration ttl = Duration.ofSeconds(response.getTTL());
          expiry = CtlCluster.after(ttl);
          renewed.accept(response);
          TimeUnit.MILLISECONDS.sleep(ttl.dividedBy(RENEWALS_PER_TTL).toMillis());
        }
      } catch (LodestoneException | RpcFailure e) {
        LOG.atDebug().setCause(e).log("keepalive is reconnecting");
        TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE_MILLIS);
      }
    }
  }

  private StreamingResponses<LeaseKeepAliveRequest, LeaseKeepAliveResponse> open(Duration timeout)
      throws InterruptedException {
    return cluster.stream(LeaseGrpc.getLeaseKeepAliveMethod(), new Metadata(), timeout);
  }

  private LeaseKeepAliveResponse renew(
      StreamingResponses<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream, Duration timeout)
      throws InterruptedException {
    stream.send(request);
    return stream.poll(timeout).orElseThrow(RpcFailure::timedOut);
  }
}
