package io.lodestone.migrate.cluster;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.client.TlsOptions;
import io.lodestone.peer.PeerTlsSettings;
import io.lodestone.peer.ProposalSender;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the URL and the TLS files with which a member's Raft peer port takes proposals. Confined to
 * one thread.
 */
public final class PeerPorts {
  private static final String NO_PORT = " does not speak etcd's peer protocol";
  private static final String HINT =
      "let this machine reach the members' peer URLs, with a certificate that they trust";

  private final EtcdConnection cluster;

  /** The files that have worked last come first. */
  private final List<TlsOptions> peerTls;

  /** A peer port that has accepted a probe. */
  record Port(ProposalSender sender, ProposalSender.Target target) {
    void propose(Entry entry) throws InterruptedException {
      try {
        sender.propose(target, entry);
      } catch (IOException e) {
        throw new LodestoneException(unreachable(target.peerUrl(), e), HINT, e);
      }
    }
  }

  PeerPorts(EtcdConnection cluster, List<TlsOptions> peerTls) {
    this.cluster = cluster;
    this.peerTls = new ArrayList<>(peerTls.isEmpty() ? List.of(TlsOptions.ofPlatform()) : peerTls);
  }

  /**
   * Returns why some voting member would not take a lease checkpoint from this machine. Blocks, and
   * changes nothing.
   *
   * @param peerTls the files to try in turn for https peer URLs
   */
  public static Optional<String> whyUnreachable(EtcdConnection cluster, List<TlsOptions> peerTls) {
    try {
      Interrupts.run(new PeerPorts(cluster, peerTls)::probeVoters);
      return Optional.empty();
    } catch (LodestoneException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private void probeVoters() throws InterruptedException {
    requireNoKine();
    LeaderSearch.Result found = new LeaderSearch(cluster).search();
    requireNoStore(answerOf(found).status());
    for (Member member : cluster.memberList()) {
      if (!member.getIsLearner() && !RemoteCluster.isPlaceholder(member)) {
        Port unused = open(member);
      }
    }
  }

  static MemberStatus answerOf(LeaderSearch.Result found) {
    return found
        .answer()
        .orElseThrow(
            () ->
                new LodestoneException(
                    found.error().orElse("no member answers"), "check the members"));
  }

  void requireNoKine() {
    if (cluster.isKine()) {
      throw new LodestoneException("kine" + NO_PORT, "use leases without checkpoints");
    }
  }

  /** A store reports release 3.5 with a storage version, which etcd reports only from 3.6 on. */
  static void requireNoStore(StatusResponse status) {
    if (status.getVersion().startsWith("3.5.") && !status.getStorageVersion().isEmpty()) {
      throw new LodestoneException("a Lodestone store" + NO_PORT, "use leases without checkpoints");
    }
  }

  /** Probes each of the member's URLs with each set of files, until one is accepted. */
  Port open(Member member) throws InterruptedException {
    List<String> reasons = new ArrayList<>();
    for (String url : member.getPeerURLsList()) {
      ProposalSender.Target target =
          new ProposalSender.Target(cluster.clusterId(), member.getID(), url);
      for (Optional<TlsOptions> files : filesFor(url)) {
        try {
          return probe(target, files);
        } catch (IOException | LodestoneException e) {
          reasons.add(unreachable(url, e));
        }
      }
    }
    throw new LodestoneException(
        reasons.isEmpty()
            ? "member " + Long.toHexString(member.getID()) + " has no http or https peer URL"
            : String.join("; ", reasons.stream().distinct().toList()),
        HINT);
  }

  private List<Optional<TlsOptions>> filesFor(String url) {
    if (url.startsWith("https://")) {
      return peerTls.stream().distinct().map(Optional::of).toList();
    }
    return url.startsWith("http://") ? List.of(Optional.empty()) : List.of();
  }

  private Port probe(ProposalSender.Target target, Optional<TlsOptions> files)
      throws IOException, InterruptedException {
    ProposalSender sender =
        new ProposalSender(files.map(PeerTlsSettings::ofClient), LeaseCalls.TIMEOUT);
    sender.probe(target);
    if (files.isPresent()) {
      peerTls.remove(files.get());
      peerTls.add(0, files.get());
    }
    return new Port(sender, target);
  }

  private static String unreachable(String url, Exception failure) {
    return "cannot use the peer port " + url + ": " + FailureText.reason(failure);
  }
}
