package io.lodestone.peer;

import io.lodestone.api.ClusterId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The identity that a member sends with every request to another member. Immutable.
 *
 * @param peerUrls the URLs at which other members reach this one
 */
public record PeerIdentity(ClusterId clusterId, long memberId, List<String> peerUrls) {
  static final String CLUSTER_ID = "X-Etcd-Cluster-ID";
  static final String SERVER_VERSION = "X-Server-Version";

  /** The header with the id of the member from which a stream is requested. */
  static final String TO = "X-Raft-To";

  /** Members compare it with the least version they talk to, which is 3.0.0. */
  static final String VERSION = "3.5.0";

  public PeerIdentity {
    peerUrls = List.copyOf(peerUrls);
  }

  Map<String, String> headers() {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("X-Server-From", Long.toHexString(memberId));
    headers.put(SERVER_VERSION, VERSION);
    headers.put("X-Min-Cluster-Version", "3.0.0");
    headers.put(CLUSTER_ID, clusterId.toString());
    headers.put("X-PeerURLs", String.join(",", peerUrls));
    return headers;
  }
}
