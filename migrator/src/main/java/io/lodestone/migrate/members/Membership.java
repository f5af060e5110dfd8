package io.lodestone.migrate.members;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.MethodDescriptor;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberAddRequest;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.MemberPromoteRequest;
import io.lodestone.api.etcdserverpb.MemberRemoveRequest;
import io.lodestone.api.etcdserverpb.MoveLeaderRequest;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds, promotes and removes the members of one cluster. A voter is added or removed only while all
 * voters that stay answer, so the cluster keeps every spare vote that it has. Each step may be
 * repeated. Confined to one thread.
 */
public final class Membership {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final long PAUSE_MILLIS = 200;

  /** etcd says these for some seconds after a member has started or joined. */
  private static final Set<ErrorCode> TOO_EARLY =
      EnumSet.of(
          ErrorCode.UNHEALTHY,
          ErrorCode.NOT_ENOUGH_STARTED_MEMBERS,
          ErrorCode.LEARNER_NOT_READY,
          ErrorCode.NOT_LEADER);

  private final EtcdConnection cluster;
  private final Duration timeout;
  private final Runnable checkpoint;
  private final Consumer<String> waiting;

  /**
   * @param cluster has an endpoint for every member, old or new
   * @param checkpoint called often while waiting; ends the wait by failing
   * @param waiting is told which step is waited for, and why
   */
  public Membership(
      EtcdConnection cluster, Duration timeout, Runnable checkpoint, Consumer<String> waiting) {
    this.waiting = waiting;
    this.cluster = cluster;
    this.timeout = timeout;
    this.checkpoint = checkpoint;
  }

  /** All members, as a member knows them that is up to date. */
  public List<Member> list() throws InterruptedException {
    return insist("listing the members", () -> Optional.of(current()));
  }

  private List<Member> current() {
    for (Endpoint endpoint : cluster.endpoints()) {
      if (isVoting(endpoint)) {
        return cluster
            .ask(
                endpoint, ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
            .getMembersList();
      }
    }
    throw new NotReadyException("no member answers with a quorum");
  }

  /** Whether the endpoint is that of a voter which is in touch with the leader. */
  private boolean isVoting(Endpoint endpoint) {
    try {
      return !cluster.status(endpoint).getIsLearner() && cluster.revision(endpoint) > 0;
    } catch (LodestoneException e) {
      if (UnavailableException.isAbsence(e)) {
        return false;
      }
      throw e;
    }
  }

  /** The member that has this one's peer URLs. */
  public Optional<Member> find(MemberSpec spec) throws InterruptedException {
    return withUrls(list(), spec);
  }

  private static Optional<Member> withUrls(List<Member> members, MemberSpec spec) {
    return members.stream()
        .filter(one -> !Collections.disjoint(one.getPeerURLsList(), spec.peerUrls()))
        .findFirst();
  }

  /** Adds a learner, unless it is a member already. */
  public Member add(MemberSpec spec) throws InterruptedException {
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addAllPeerURLs(spec.peerUrls()).setIsLearner(true).build();
    return insist(
        "adding " + spec.name(),
        () ->
            withUrls(current(), spec)
                .or(
                    () ->
                        Optional.of(
                            onLeader(ClusterGrpc.getMemberAddMethod(), request).getMember())));
  }

  /** Makes a learner a voter. */
  public void promote(long id) throws InterruptedException {
    change(
        "promoting " + Long.toHexString(id),
        members -> members.stream().anyMatch(one -> one.getID() == id && !one.getIsLearner()),
        Set.of(),
        () ->
            onLeader(
                ClusterGrpc.getMemberPromoteMethod(),
                MemberPromoteRequest.newBuilder().setID(id).build()));
  }

  /** Removes these members one by one, after leadership has moved to one that stays. */
  public void remove(Set<Long> leaving) throws InterruptedException {
    moveLeaderOff(leaving);
    // Those that are down go first, since the others' votes are then needed.
    Set<Long> running = voters().keySet();
    for (long id : leaving.stream().sorted(Comparator.comparing(running::contains)).toList()) {
      change(
          "removing " + Long.toHexString(id),
          members -> members.stream().noneMatch(one -> one.getID() == id),
          leaving,
          () ->
              onLeader(
                  ClusterGrpc.getMemberRemoveMethod(),
                  MemberRemoveRequest.newBuilder().setID(id).build()));
    }
  }

  private void change(
      String what, Predicate<List<Member>> done, Set<Long> mayBeDown, Runnable request)
      throws InterruptedException {
    boolean unused =
        insist(
            what,
            () -> {
              List<Member> members = current();
              if (!done.test(members)) {
                requireVoters(members, mayBeDown);
                request.run();
                LOG.atInfo().addKeyValue("step", what).log("the members have changed");
              }
              return Optional.of(true);
            });
  }

  private void requireVoters(List<Member> members, Set<Long> mayBeDown) {
    Set<Long> running = voters().keySet();
    for (Member member : members) {
      if (!member.getIsLearner()
          && !running.contains(member.getID())
          && !mayBeDown.contains(member.getID())) {
        throw new NotReadyException(
            "member "
                + member.getName()
                + " ("
                + Long.toHexString(member.getID())
                + ") does not answer");
      }
    }
  }

  /** The endpoints of the voters that answer, by their ids. */
  private Map<Long, Endpoint> voters() {
    Map<Long, Endpoint> found = new LinkedHashMap<>();
    cluster.endpoints().stream()
        .filter(this::isVoting)
        .forEach(
            endpoint -> found.put(cluster.status(endpoint).getHeader().getMemberId(), endpoint));
    return found;
  }

  /** The cluster's newest revision. */
  public long revision() throws InterruptedException {
    return insist("reading the revision", () -> Optional.of(cluster.revision(currentLeader())));
  }

  /** The endpoint of the leader. */
  public Endpoint leader() throws InterruptedException {
    return insist("finding the leader", () -> Optional.of(currentLeader()));
  }

  private Endpoint currentLeader() {
    return voters().entrySet().stream()
        .filter(voter -> cluster.leaderKnownTo(voter.getValue()) == voter.getKey())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseThrow(() -> new NotReadyException("the cluster has no leader"));
  }

  /** Lets a voter lead that is not among {@code leaving}. */
  public void moveLeaderOff(Set<Long> leaving) throws InterruptedException {
    boolean unused =
        insist(
            "moving the leader",
            () -> {
              Endpoint leader = currentLeader();
              if (!leaving.contains(cluster.leaderKnownTo(leader))) {
                return Optional.of(true);
              }
              voters().keySet().stream()
                  .filter(id -> !leaving.contains(id))
                  .findFirst()
                  .ifPresent(
                      heir ->
                          cluster.ask(
                              leader,
                              MaintenanceGrpc.getMoveLeaderMethod(),
                              MoveLeaderRequest.newBuilder().setTargetID(heir).build()));
              return Optional.empty();
            });
  }

  @CanIgnoreReturnValue
  private <Q extends com.google.protobuf.Message, A extends com.google.protobuf.Message> A onLeader(
      MethodDescriptor<Q, A> method, Q request) {
    return cluster.ask(currentLeader(), method, request);
  }

  /**
   * Repeats {@code attempt} while it has no result, a member is away, or etcd finds it too early.
   */
  public <T> T insist(String what, Supplier<Optional<T>> attempt) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    String reason = "it has not completed yet";
    waiting.accept(what);
    do {
      try {
        Optional<T> result = attempt.get();
        if (result.isPresent()) {
          return result.get();
        }
      } catch (LodestoneException e) {
        if (!passes(e)) {
          throw e;
        }
        reason = String.valueOf(e.getMessage());
      }
      waiting.accept(what + ": " + reason);
      checkpoint.run();
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    } while (System.nanoTime() - deadline < 0);
    throw new LodestoneException(
            what + " did not succeed within " + timeout.toSeconds() + " s: " + reason,
            "check that every member is running, then resume the migration")
        .remediedBy(MigrationRemedy.RUN);
  }

  private static boolean passes(LodestoneException failure) {
    return failure instanceof NotReadyException
        || UnavailableException.isAbsence(failure)
        || (failure instanceof StoreException refused && TOO_EARLY.contains(refused.code()));
  }

  /** A reason to wait before the next step. */
  private static final class NotReadyException extends LodestoneException {
    private static final long serialVersionUID = 1L;

    NotReadyException(String message) {
      super(message, "check the members");
    }
  }
}
