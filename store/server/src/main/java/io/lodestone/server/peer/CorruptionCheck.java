package io.lodestone.server.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.mvcc.Engine;
import io.lodestone.raft.ConsensusException;
import io.lodestone.raft.Peer;
import io.lodestone.raft.PeerTls;
import io.lodestone.raft.ratis.RatisConsensus;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.server.proposal.Proposals;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this member's key history with that of the other members, by their HashKV at one
 * revision. Hashes are compared only if both members have the same compact revision. The checks are
 * those of etcd. If a member finds a difference before it takes part, it does not start. Later
 * differences raise an alarm. As in etcd 3.6, the alarm names the members whose hash differs from
 * that of the majority; in etcd 3.5, it names none. For one thread, which waits for the other
 * members.
 */
public final class CorruptionCheck {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptionCheck.class);

  /** The member id of an alarm if it is not known whose data is wrong. */
  private static final long NOBODY = 0;

  /** How long a member may take to hash its history. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final long self;
  private final PeerRequestHandler own;
  private final Supplier<Engine> engine;
  private final Supplier<List<Peer>> others;
  private final Optional<PeerTls> tls;
  private final Proposals proposals;
  private long newestCompared;

  /** {@code others} are those that this member knows, without itself. */
  public CorruptionCheck(
      long self,
      PeerRequestHandler own,
      Supplier<Engine> engine,
      Supplier<List<Peer>> others,
      Optional<PeerTls> tls,
      Proposals proposals) {
    this.self = self;
    this.own = own;
    this.engine = engine;
    this.others = others;
    this.tls = tls;
    this.proposals = proposals;
  }

  /**
   * Compares the members before this one takes part. Members that cannot be reached, or have not
   * reached the same revision, are ignored.
   *
   * @throws LodestoneException if another member has another history
   */
  public void beforeStart() {
    HashKVResponse mine = own.hash(0).join();
    Map<Long, HashKVResponse> theirs = ask(mine.getHeader().getRevision());
    theirs.values().removeIf(response -> isSame(mine, response));
    if (!theirs.isEmpty()) {
      theirs.forEach((id, response) -> logDifference("another history", id, mine, response));
      throw new LodestoneException(
          hex(self) + " found data inconsistency with peers",
          "compare all members with etcdctl endpoint hashkv; if this one is wrong, remove"
              + " it from the cluster, delete its data directory, and add it again");
    }
    LOG.atInfo().log("initial corruption checking passed; no corruption");
  }

  /**
   * Compares what all members have now, and raises an alarm if they differ. Must be called while
   * this member leads.
   */
  public void compareNow() {
    HashKVResponse mine = own.hash(0).join();
    Map<Long, HashKVResponse> theirs = ask(mine.getHeader().getRevision());
    proposals.readBarrier().join();
    HashKVResponse later = own.hash(0).join();
    Set<Long> wrong = new TreeSet<>();
    if (later.getHeader().getRevision() == mine.getHeader().getRevision() && !isSame(mine, later)) {
      logDifference("this member's own hash changed", self, mine, later);
      wrong.add(self);
    }
    theirs.forEach(
        (id, response) -> {
          if (response.getHeader().getRevision() > later.getHeader().getRevision()
              || response.getCompactRevision() > later.getCompactRevision()) {
            logDifference("a member is ahead of its leader", id, later, response);
            wrong.add(id);
          }
        });
    wrong.addAll(contradicted(mine, theirs));
    wrong.forEach(this::alarm);
    LOG.atInfo().addKeyValue("members", theirs.size()).log("finished peer corruption check");
  }

  /**
   * Compares what the members had when they were last compacted. Must be called while this member
   * leads.
   */
  public void compareCompactions() {
    for (HashKv hash : engine.get().compactionHashes()) {
      if (hash.revision() <= newestCompared) {
        return;
      }
      HashKVResponse mine = own.response(hash, hash.revision());
      Map<Long, HashKVResponse> theirs = ask(hash.revision());
      Set<Long> wrong = contradicted(mine, theirs);
      wrong.forEach(this::alarm);
      boolean all = theirs.values().stream().allMatch(response -> isComparable(mine, response));
      if (!wrong.isEmpty() || (all && theirs.size() == others.get().size())) {
        newestCompared = hash.revision();
        LOG.atInfo().addKeyValue("revision", hash.revision()).log("compared a compaction's hash");
        return;
      }
    }
  }

  /**
   * The members that have another history than the majority; {@link #NOBODY} if there is no
   * majority.
   */
  private Set<Long> contradicted(HashKVResponse mine, Map<Long, HashKVResponse> theirs) {
    Map<Integer, Set<Long>> byHash = new TreeMap<>();
    byHash.put(mine.getHash(), new TreeSet<>(Set.of(self)));
    theirs.forEach(
        (id, response) -> {
          if (isComparable(mine, response)) {
            byHash.computeIfAbsent(response.getHash(), hash -> new TreeSet<>()).add(id);
            if (!isSame(mine, response)) {
              logDifference("another history", id, mine, response);
            }
          }
        });
    if (byHash.size() == 1) {
      return Set.of();
    }
    int voices = others.get().size() + 1;
    Optional<Set<Long>> majority =
        byHash.values().stream().filter(ids -> ids.size() > voices / 2).findFirst();
    if (majority.isEmpty()) {
      return Set.of(NOBODY);
    }
    Set<Long> wrong = new TreeSet<>();
    byHash.values().forEach(wrong::addAll);
    wrong.removeAll(majority.get());
    return wrong;
  }

  private static boolean isComparable(HashKVResponse one, HashKVResponse other) {
    return one.getCompactRevision() == other.getCompactRevision();
  }

  private static boolean isSame(HashKVResponse one, HashKVResponse other) {
    return !isComparable(one, other) || one.getHash() == other.getHash();
  }

  /** The hashes of the other members at {@code revision}, as far as they respond. */
  private Map<Long, HashKVResponse> ask(long revision) {
    ByteString request = HashKVRequest.newBuilder().setRevision(revision).build().toByteString();
    ByteBuffer question = new PeerRequest(PeerRequest.Kind.HASH, request).encoded();
    Map<Long, HashKVResponse> answers = new TreeMap<>();
    for (Peer other : others.get()) {
      try {
        ByteBuffer answer =
            RatisConsensus.ask(other.host(), other.port(), tls, question.duplicate(), TIMEOUT);
        HashKVResponse response = HashKVResponse.parseFrom(answer);
        if (own.isOfThisCluster(response)) {
          answers.put(other.id(), response);
        } else {
          LOG.atWarn()
              .addKeyValue("member", hex(other.id()))
              .addKeyValue("cluster-id", hex(response.getHeader().getClusterId()))
              .log("not compared: a member of another cluster is at this member's address");
        }
      } catch (ConsensusException | InvalidProtocolBufferException e) {
        LOG.atWarn()
            .addKeyValue("member", hex(other.id()))
            .addKeyValue("revision", revision)
            .addKeyValue("why", e.getMessage())
            .log("cannot compare with a member");
      }
    }
    return answers;
  }

  private void alarm(long member) {
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(member)
            .setAlarm(AlarmType.CORRUPT)
            .build();
    try {
      proposals.propose(InternalRaftRequest.newBuilder().setAlarm(request).build()).join();
    } catch (CompletionException e) {
      LOG.atWarn().setCause(e).log("cannot raise an alarm");
    }
  }

  private static void logDifference(
      String what, long id, HashKVResponse mine, HashKVResponse other) {
    LOG.atError()
        .addKeyValue("member", hex(id))
        .addKeyValue("hint", "compare all members with etcdctl endpoint hashkv")
        .addKeyValue("own", shown(mine))
        .addKeyValue("other", shown(other))
        .log("data corruption: " + what);
  }

  private static String shown(HashKVResponse response) {
    return Integer.toUnsignedString(response.getHash())
        + " at revision "
        + response.getHeader().getRevision()
        + ", compacted at "
        + response.getCompactRevision();
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }
}
