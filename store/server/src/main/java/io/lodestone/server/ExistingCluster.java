package io.lodestone.server;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import io.lodestone.raft.ConsensusException;
import io.lodestone.raft.PeerTls;
import io.lodestone.raft.ratis.RatisConsensus;
import io.lodestone.server.cluster.MembersFile.Stored;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.server.peer.PeerRequestHandler;
import io.lodestone.settings.MemberUrls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members of an existing cluster for the list of members, so that this member can
 * join. Stateless.
 */
final class ExistingCluster {
  private static final Logger log = LoggerFactory.getLogger(ExistingCluster.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Timeout of a member that need not wait for the others to start. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

  private ExistingCluster() {}

  /** Asks the other members of {@code --initial-cluster} in turn who this one is. */
  static Stored join(StoreConfig config) throws IOException {
    MemberListResponse members =
        ask(config, TIMEOUT)
            .orElseThrow(
                () ->
                    new LodestoneException(
                        "cannot fetch cluster info from peer urls: could not retrieve cluster"
                            + " information from the given URLs "
                            + others(config),
                        "start the other members first, and list their peer URLs in"
                            + " --initial-cluster"));
    return InitialMembership.ofCluster(
        config, members.getHeader().getClusterId(), members.getMembersList());
  }

  /**
   * Determines this member of a new cluster. Fails if it has served clients before: then it has
   * lost what it acknowledged, and must not vote as if it were new. As in etcd, it may start if no
   * other member responds.
   */
  static Stored begin(StoreConfig config) throws IOException {
    Stored self = InitialMembership.ofNewCluster(config);
    Optional<MemberListResponse> reachable = ask(config, SHORT_TIMEOUT);
    boolean served =
        reachable.stream()
            .filter(members -> members.getHeader().getClusterId() == self.clusterId())
            .flatMap(members -> members.getMembersList().stream())
            .anyMatch(
                member -> member.getID() == self.localId() && member.getClientURLsCount() > 0);
    if (served) {
      throw new LodestoneException(
          "member " + Long.toHexString(self.localId()) + " has already been bootstrapped",
          "its data directory is empty, or not the one it had; if that one is lost, remove"
              + " the member (member remove), add it again (member add), and start it with"
              + " --initial-cluster-state existing");
    }
    return self;
  }

  /** The first response of another member, if any. */
  private static Optional<MemberListResponse> ask(StoreConfig config, Duration timeout)
      throws IOException {
    Optional<PeerTls> tls = PeerListenAddress.of(config).tls();
    for (URI url : others(config)) {
      Optional<MemberListResponse> members = ask(url, tls, timeout);
      if (members.isPresent()) {
        return members;
      }
    }
    return Optional.empty();
  }

  private static List<URI> others(StoreConfig config) {
    return config.initialCluster().entrySet().stream()
        .filter(member -> !member.getKey().equals(config.name()))
        .flatMap(member -> member.getValue().stream())
        .map(URI::create)
        .toList();
  }

  private static Optional<MemberListResponse> ask(URI url, Optional<PeerTls> tls, Duration timeout)
      throws InvalidProtocolBufferException {
    InetSocketAddress address = MemberUrls.address(url);
    try {
      ByteBuffer answer =
          RatisConsensus.ask(
              address.getHostString(),
              address.getPort(),
              tls,
              PeerRequestHandler.whoIsThere(),
              timeout);
      return Optional.of(MemberListResponse.parseFrom(answer));
    } catch (ConsensusException e) {
      log.atInfo().addKeyValue("url", url).addKeyValue("why", e.getMessage()).log("no answer");
      return Optional.empty();
    }
  }
}
