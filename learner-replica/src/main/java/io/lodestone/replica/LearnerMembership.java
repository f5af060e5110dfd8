package io.lodestone.replica;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.members.MemberChanges;
import io.lodestone.client.members.MemberRetry;
import io.lodestone.peer.PeerClient;
import io.lodestone.peer.PeerIdentity;
import io.lodestone.peer.PeerVersion;
import io.lodestone.replica.remedy.ReplicaRemedy;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the replica to its source cluster as a learner, and removes it. Thread-safe. */
final class LearnerMembership {
  private static final Logger LOG = LoggerFactory.getLogger(LearnerMembership.class);
  private static final int ATTEMPTS = 60;

  /**
   * A cluster accepts no new member in its first seconds, or while its members are not connected.
   */
  private static final MemberRetry RETRY =
      MemberRetry.within(
          Duration.ofMinutes(1), "check that all members run, then start the replica again");

  /** Versions that would take a learner for a member that votes. */
  private static final Pattern BEFORE_LEARNERS = Pattern.compile("3\\.[0-3]\\..*");

  private final EtcdConnection source;
  private final MemberChanges changes;
  private final ReplicaDirectory directory;
  private final PeerClient client;
  private final List<String> peerUrls;

  /**
   * @param source its user needs the root role if authentication is on
   * @param peerUrls the URLs at which other members will reach the replica
   */
  LearnerMembership(
      EtcdConnection source, ReplicaDirectory directory, PeerClient client, List<URI> peerUrls) {
    this.source = source;
    this.changes = MemberChanges.of(source);
    this.directory = directory;
    this.client = client;
    this.peerUrls = peerUrls.stream().map(URI::toString).toList();
  }

  /**
   * Returns the replica's identity as a member: that of an earlier run, or that of a member that
   * somebody has added with its peer URLs. If there is none, adds the replica now. If its peer URLs
   * have changed, it joins again and keeps its data.
   */
  PeerIdentity join() throws IOException, InterruptedException {
    Optional<Member> known = directory.member();
    if (known.isPresent() && hasMoved(known.get())) {
      // Not MemberUpdate: etcd before 3.5.31 and 3.6.12 then lists a learner as one that votes.
      long old = known.get().getID();
      RETRY.run("removing the former member", () -> changes.remove(old));
      known = Optional.empty();
    }
    long id = known.isPresent() ? known.get().getID() : added();
    directory.rememberMember(
        source.clusterId(), Member.newBuilder().setID(id).addAllPeerURLs(peerUrls).build());
    return new PeerIdentity(source.clusterId(), id, peerUrls);
  }

  /**
   * Whether the peer URLs have changed. Also checks the URLs that are stored on disk, since an
   * interrupted change may have removed the member from the list already.
   */
  private boolean hasMoved(Member before) {
    return !isAtOurUrls(before)
        || members().stream()
            .anyMatch(member -> member.getID() == before.getID() && !isAtOurUrls(member));
  }

  private boolean isAtOurUrls(Member member) {
    return member.getPeerURLsList().stream().anyMatch(peerUrls::contains);
  }

  /** Adds the replica, unless it is a learner already. */
  private long added() throws InterruptedException {
    List<Member> members = members();
    Optional<Member> same = members.stream().filter(this::isAtOurUrls).findFirst();
    if (same.isEmpty()) {
      requireEtcd(members);
      return add();
    }
    if (!same.get().getIsLearner()) {
      throw new LodestoneException(
          "member "
              + Long.toHexString(same.get().getID())
              + " of the cluster votes, and has the peer URLs "
              + peerUrls,
          "name other --initial-advertise-peer-urls");
    }
    return same.get().getID();
  }

  private long add() throws InterruptedException {
    try {
      long id =
          RETRY
              .until("joining the cluster", () -> Optional.of(changes.addLearner(peerUrls)))
              .getID();
      LOG.atInfo()
          .addKeyValue("member-id", Long.toHexString(id))
          .addKeyValue("peer-urls", peerUrls)
          .log("joined the cluster as a learner");
      return id;
    } catch (StoreException e) {
      if (e.code() != ErrorCode.TOO_MANY_LEARNERS) {
        throw e;
      }
      throw new LodestoneException(
              "the cluster has a learner already, and takes no second one",
              "follow with a watch, which has no such limit",
              e)
          .remediedBy(ReplicaRemedy.WATCH_MODE);
    }
  }

  /** All of the source's members. */
  List<Member> members() {
    return source.memberList();
  }

  private void requireEtcd(List<Member> members) throws InterruptedException {
    Versions asked = versions(members);
    if (asked.reported().isEmpty()) {
      throw new LodestoneException(
              "no member answers at its peer URLs as etcd does: " + asked.silent(),
              "check that the peer URLs are reachable from here, for https with --peer-cert-file. If the source is a Lodestone store, follow it with a watch")
          .remediedBy(ReplicaRemedy.WATCH_MODE);
    }
    String agreed = clusterVersion();
    if (BEFORE_LEARNERS.matcher(agreed).matches()) {
      throw new LodestoneException(
              "the members have agreed on version "
                  + agreed
                  + ", which knows no learners: all vote",
              "learners need etcd 3.4, so follow with a watch")
          .remediedBy(ReplicaRemedy.WATCH_MODE);
    }
  }

  /**
   * The first version that a member has reported; until then, the URLs that reported none, with the
   * reason.
   */
  private record Versions(Optional<PeerVersion> reported, List<String> silent) {}

  private Versions versions(List<Member> members) throws InterruptedException {
    List<String> silent = new ArrayList<>();
    for (Member member : members) {
      for (String url : member.getPeerURLsList()) {
        try {
          Optional<PeerVersion> told = client.version(url);
          if (told.isPresent()) {
            return new Versions(told, silent);
          }
          silent.add(url);
        } catch (IOException e) {
          silent.add(url + " (" + FailureText.reason(e) + ")");
        }
      }
    }
    return new Versions(Optional.empty(), silent);
  }

  /**
   * The version that the members have agreed on. It is never guessed: a request that the replica
   * publishes in the form of another version would end the members.
   */
  String clusterVersion() throws InterruptedException {
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      Optional<String> agreed = versions(members()).reported().flatMap(PeerVersion::agreed);
      if (agreed.isPresent()) {
        return agreed.get();
      }
      TimeUnit.SECONDS.sleep(1);
    }
    throw new LodestoneException(
        "no member returns the cluster's version",
        "check that the members' peer URLs answer /version here, then start the replica again");
  }

  /** Removes this replica from the cluster, and tries until that succeeds. */
  void removeUs(long id) throws InterruptedException {
    while (true) {
      try {
        changes.remove(id);
        return;
      } catch (LodestoneException e) {
        LOG.atWarn().setCause(e).log("the cluster does not remove this replica yet");
      }
      TimeUnit.SECONDS.sleep(1);
    }
  }
}
