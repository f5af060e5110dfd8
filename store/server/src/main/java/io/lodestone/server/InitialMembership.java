package io.lodestone.server;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.digest.StateDigest;
import io.lodestone.server.cluster.MembersFile.Stored;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.TreeSet;

/**
 * Determines to which cluster a data directory belongs at its first start, and which member of this
 * cluster it becomes. Stateless.
 */
final class InitialMembership {
  private InitialMembership() {}

  /** A new cluster's member. With an empty data directory, it has the ids that etcd derives. */
  static Stored ofNewCluster(StoreConfig config) throws IOException {
    ClusterSpec cluster =
        new ClusterSpec(
            config.clusterToken(),
            config.initialCluster().entrySet().stream()
                .map(member -> new MemberSpec(member.getKey(), member.getValue()))
                .toList());
    if (cluster.members().size() > 1) {
      requireAdvertised(config);
    }
    List<Member> members =
        cluster.members().stream()
            .map(
                member ->
                    Member.newBuilder()
                        .setID(cluster.memberId(member))
                        .setName(member.name())
                        .addAllPeerURLs(member.peerUrls().stream().sorted().toList())
                        .build())
            .toList();
    long localId =
        members.stream()
            .filter(member -> member.getName().equals(config.name()))
            .findFirst()
            .orElseThrow()
            .getID();
    return new Stored(clusterId(cluster, config.dataDir()), localId, members);
  }

  /**
   * Raft assumes that all members begin with the same state, and never compares restored data. So
   * those go into the cluster's id, which is also that of the Raft group. This keeps out members
   * with other data, and those of the old cluster. A lone member has nobody to agree with.
   */
  private static long clusterId(ClusterSpec cluster, Path dataDir) throws IOException {
    if (!Files.exists(new DataDirectory(dataDir).engine())) {
      return cluster.clusterId().value();
    }
    if (cluster.members().size() == 1) {
      return randomClusterId();
    }
    return new ClusterSpec(cluster.token() + "/" + digest(dataDir), cluster.members())
        .clusterId()
        .value();
  }

  private static String digest(Path dataDir) throws IOException {
    StateDigest digest = new StateDigest();
    try (RevisionStream stream = new DataDirectorySource(dataDir).openAtBase(Reason.INITIAL)) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        digest.add(item);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while reading the data in " + dataDir);
    }
    return digest.finish(StoreImportOptions.EXACT);
  }

  private static long randomClusterId() {
    return new SecureRandom().nextLong(1, Long.MAX_VALUE);
  }

  /**
   * The only member of the cluster that a promoted replica begins. The cluster's id is random: one
   * that is derived from flags could equal that of the lost cluster.
   */
  static Stored ofPromotedReplica(StoreConfig config, long replicaId) {
    Member self =
        Member.newBuilder()
            .setID(replicaId)
            .addAllPeerURLs(
                config.advertisePeerUrls().stream().map(URI::toString).sorted().toList())
            .build();
    return new Stored(randomClusterId(), replicaId, List.of(published(self, config)));
  }

  /** Fails if the advertised URLs do not match the initial cluster; the message is etcd's. */
  private static void requireAdvertised(StoreConfig config) {
    TreeSet<String> listed = new TreeSet<>(config.initialCluster().get(config.name()));
    TreeSet<String> advertised = new TreeSet<>();
    config.advertisePeerUrls().forEach(url -> advertised.add(url.toString()));
    if (!listed.equals(advertised)) {
      throw new LodestoneException(
          "--initial-cluster has "
              + config.name()
              + "="
              + String.join("," + config.name() + "=", listed)
              + " but missing from --initial-advertise-peer-urls="
              + String.join(",", advertised),
          "list exactly the URLs of --initial-advertise-peer-urls under this member's --name");
    }
  }

  /** The member that a running cluster has for the peer URLs of this one. */
  static Stored ofCluster(StoreConfig config, long clusterId, List<Member> members) {
    if (members.size() != config.initialCluster().size()) {
      throw mismatch("member count is unequal");
    }
    List<String> own = config.initialCluster().get(config.name()).stream().sorted().toList();
    Member self =
        members.stream()
            .filter(member -> member.getPeerURLsList().stream().sorted().toList().equals(own))
            .findFirst()
            .orElseThrow(() -> mismatch("no member has the peer URLs " + own));
    return new Stored(clusterId, self.getID(), List.of(self));
  }

  private static LodestoneException mismatch(String why) {
    return new LodestoneException(
        "error validating peerURLs of --initial-cluster: " + why,
        "add the member first (member add), then list all members as that command"
            + " printed them");
  }

  /** {@code stored} with the name and the client URLs from the flags. */
  static Stored published(Stored stored, StoreConfig config) {
    return new Stored(
        stored.clusterId(),
        stored.localId(),
        stored.members().stream()
            .map(member -> member.getID() == stored.localId() ? published(member, config) : member)
            .toList());
  }

  static Member published(Member self, StoreConfig config) {
    return self.toBuilder()
        .setName(config.name())
        .clearClientURLs()
        .addAllClientURLs(config.advertiseClientUrls().stream().map(URI::toString).toList())
        .build();
  }
}
