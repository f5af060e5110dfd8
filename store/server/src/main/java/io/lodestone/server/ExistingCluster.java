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
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members of {@code --initial-cluster} for their cluster's id and members, so that
 * this member can join them, or begin a cluster with them. Stateless.
 */
final class ExistingCluster {
  private static final Logger log = LoggerFactory.getLogger(ExistingCluster.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Timeout of a member that need not wait for the others to start. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

  private static final String OTHER_DATA_HINT =
      "stop all members of the old cluster, and restore every member from the same point with the"
          + " same options, into an empty directory. If the others already serve the right data,"
          + " remove this member (member remove), add it again (member add), and start it with an"
          + " empty directory and --initial-cluster-state existing";

  private ExistingCluster() {}

  /** Asks the other members of {@code --initial-cluster} in turn who this one is. */
  static Stored join(StoreConfig config) throws IOException {
    MemberListResponse members =
        askFirst(config)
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
   * other member responds. Also fails if one that responds began with other data.
   */
  static Stored begin(StoreConfig config) throws IOException {
    Stored self = InitialMembership.ofNewCluster(config);
    Map<String, MemberListResponse> reachable = askAll(config);
    List<String> differing = withOtherData(self, reachable);
    if (!differing.isEmpty()) {
      throw otherData(differing);
    }
    boolean served =
        reachable.values().stream()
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

  /**
   * Fails if so many members began with other data that this one can never have a quorum. Members
   * that start at the same time miss each other in {@link #begin}.
   */
  static void requirePossibleQuorum(StoreConfig config, Stored self) throws IOException {
    List<String> differing = withOtherData(self, askAll(config));
    if (2 * differing.size() >= self.members().size()) {
      throw otherData(differing);
    }
    if (!differing.isEmpty()) {
      log.atWarn()
          .addKeyValue("members", differing)
          .addKeyValue("hint", OTHER_DATA_HINT)
          .log("some members began with other data than this one");
    }
  }

  /** Equal flags give equal member ids, so only the data can have given another cluster id. */
  private static List<String> withOtherData(Stored self, Map<String, MemberListResponse> others) {
    return others.entrySet().stream()
        .filter(other -> other.getValue().getHeader().getClusterId() != self.clusterId())
        .filter(
            other ->
                other.getValue().getMembersList().stream()
                    .anyMatch(member -> member.getID() == self.localId()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static LodestoneException otherData(List<String> names) {
    return new LodestoneException(
        "this member cannot form a cluster with "
            + String.join(" and ", names)
            + ", which began with other data",
        OTHER_DATA_HINT);
  }

  /** The responses of the other members by name, as far as they respond. */
  private static Map<String, MemberListResponse> askAll(StoreConfig config) throws IOException {
    Optional<PeerTls> tls = PeerListenAddress.of(config).tls();
    Map<String, MemberListResponse> responses = new TreeMap<>();
    for (Map.Entry<String, List<String>> member : config.initialCluster().entrySet()) {
      for (String url : member.getValue()) {
        if (!member.getKey().equals(config.name()) && !responses.containsKey(member.getKey())) {
          ask(URI.create(url), tls, SHORT_TIMEOUT)
              .ifPresent(response -> responses.put(member.getKey(), response));
        }
      }
    }
    return responses;
  }

  /** The first response of another member, if any. */
  private static Optional<MemberListResponse> askFirst(StoreConfig config) throws IOException {
    Optional<PeerTls> tls = PeerListenAddress.of(config).tls();
    for (URI url : others(config)) {
      Optional<MemberListResponse> members = ask(url, tls, TIMEOUT);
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
