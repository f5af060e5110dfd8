package io.lodestone.server.cluster;

import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.raft.Consensus;
import io.lodestone.raft.ConsensusException;
import io.lodestone.raft.ConsensusException.Reason;
import io.lodestone.raft.FollowerProgress;
import io.lodestone.raft.Peer;
import io.lodestone.settings.MemberUrls;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Changes the Raft group's configuration until it matches the cluster's list of members. Runs on
 * the leader. Removed members leave the Raft group first. New members join one by one, once they
 * can be reached. So a member that was added but never started does not count for a quorum.
 * Thread-safe; {@link #tick} is called by one timer thread.
 */
public final class Reconfiguration implements PeerProgress {
  private static final Logger LOG = LoggerFactory.getLogger(Reconfiguration.class);
  private static final double CAUGHT_UP = 0.9;

  /**
   * After this time a step is tried again, since its completion may have been lost; usually it is
   * still in progress.
   */
  private static final Duration LONGEST_STEP = Duration.ofSeconds(60);

  private final Consensus<ApplyResult> consensus;
  private final Supplier<List<Member>> members;
  private final long localId;
  private final LastContactTimes heard;
  private final AtomicBoolean underWay = new AtomicBoolean();
  private int turn;

  public Reconfiguration(
      Consensus<ApplyResult> consensus,
      Supplier<List<Member>> members,
      long localId,
      LastContactTimes heard) {
    this.consensus = consensus;
    this.members = members;
    this.localId = localId;
    this.heard = heard;
  }

  /** Converts members to the form that consensus uses, with their addresses. */
  public static List<Peer> peers(List<Member> members) {
    return members.stream().map(Reconfiguration::peer).toList();
  }

  /** The same for one member. */
  public static Peer peer(Member member) {
    InetSocketAddress address = MemberUrls.address(URI.create(member.getPeerURLs(0)));
    return new Peer(
        member.getID(),
        address.getHostString(),
        address.getPort(),
        member.getIsLearner() ? Peer.Vote.LEARNER : Peer.Vote.VOTER);
  }

  /**
   * Takes one step towards the list of members, if this member leads and no step is in progress.
   */
  public void tick() {
    if (!consensus.leads() || underWay.getAndSet(true)) {
      return;
    }
    List<Peer> next = next(consensus.peers(), peers(members.get()));
    if (next.isEmpty()) {
      underWay.set(false);
      return;
    }
    var unused =
        consensus
            .change(next)
            .orTimeout(LONGEST_STEP.toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete(
                (done, failure) -> {
                  underWay.set(false);
                  logOutcome(next, failure);
                });
  }

  private static void logOutcome(List<Peer> wanted, Throwable failure) {
    if (failure == null) {
      LOG.atInfo().addKeyValue("peers", wanted).log("the Raft membership has changed");
      return;
    }
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    String why = cause instanceof ConsensusException known ? known.getMessage() : cause.toString();
    boolean goesOn =
        cause instanceof ConsensusException open && open.reason() == Reason.CHANGE_IN_PROGRESS;
    LOG.atLevel(goesOn ? Level.DEBUG : Level.WARN)
        .addKeyValue("peers", wanted)
        .addKeyValue("why", why)
        .log("the members cannot be changed yet; trying again");
  }

  /** The configuration for the next step; empty if {@code now} is the wanted one. */
  private List<Peer> next(List<Peer> now, List<Peer> wanted) {
    Set<Long> known = now.stream().map(Peer::id).collect(Collectors.toSet());
    List<Peer> staying = wanted.stream().filter(peer -> known.contains(peer.id())).toList();
    if (!staying.isEmpty() && !Set.copyOf(now).equals(Set.copyOf(staying))) {
      return staying;
    }
    List<Peer> coming = wanted.stream().filter(peer -> !known.contains(peer.id())).toList();
    if (coming.isEmpty()) {
      return List.of();
    }
    turn++;
    List<Peer> next = new ArrayList<>(staying);
    next.add(coming.get(Math.floorMod(turn, coming.size())));
    return next;
  }

  @Override
  public boolean isHeard(long id) {
    return id == localId || heard.isFresh(id);
  }

  @Override
  public boolean isCaughtUp(long id) {
    return consensus.progress().stream()
        .filter(progress -> progress.id() == id)
        .mapToLong(FollowerProgress::matchIndex)
        .anyMatch(match -> match >= CAUGHT_UP * consensus.committedIndex());
  }
}
