package io.lodestone.proxy.members;

import io.lodestone.api.FailureText;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import io.lodestone.client.AdvertisedUrls;
import io.lodestone.client.Endpoint;
import io.lodestone.proxy.upstream.Upstream;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the proxy's endpoints by the client URLs of the cluster's voting members. */
public final class EndpointSync {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointSync.class);

  private final Upstream upstream;
  private final OwnCalls calls;

  public EndpointSync(Upstream upstream, OwnCalls calls) {
    this.upstream = upstream;
    this.calls = calls;
  }

  public void run() {
    List<Endpoint> before = upstream.endpoints();
    var unused =
        calls
            .call(
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.newBuilder().setLinearizable(true).build(),
                MemberListResponse.parser())
            .thenAccept(list -> update(before, list))
            .exceptionally(
                failure -> {
                  LOG.atWarn()
                      .addKeyValue("reason", FailureText.reason(failure))
                      .log("cannot sync the endpoints; keeping them");
                  return null;
                });
  }

  /** A list that arrives after a switch is the old cluster's. */
  private void update(List<Endpoint> before, MemberListResponse list) {
    List<Endpoint> listed =
        list.getMembersList().stream()
            .filter(member -> !member.getIsLearner())
            .flatMap(member -> AdvertisedUrls.parse(member.getClientURLsList()).stream())
            .toList();
    if (upstream.endpoints().equals(before)
        && !listed.isEmpty()
        && !Set.copyOf(listed).equals(Set.copyOf(before))) {
      upstream.updateEndpoints(listed);
      LOG.atInfo().addKeyValue("endpoints", listed).log("synced the endpoints");
    }
  }
}
