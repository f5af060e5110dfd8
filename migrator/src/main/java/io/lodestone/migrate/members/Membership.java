package io.lodestone.migrate.members;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.Endpoint;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.members.MemberCalls;
import io.lodestone.concurrent.Deadline;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds, promotes and removes the members of one cluster. A voter is added or removed only while all
 * voters that stay answer, so the cluster keeps every spare vote that it has; a removal may settle
 * for {@link Staying#MAJORITY}. Each step may be repeated. Confined to one thread.
 */
final class Membership {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** etcd says these for some seconds after a member has started or joined. */
  private static final Set<ErrorCode> TOO_EARLY =
      EnumSet.of(
          ErrorCode.UNHEALTHY,
          ErrorCode.NOT_ENOUGH_STARTED_MEMBERS,
          ErrorCode.LEARNER_NOT_READY,
          ErrorCode.NOT_LEADER);

  /** How many of the voters that stay must answer. */
  enum Staying {
    ALL,
    MAJORITY
  }

  private final MemberCalls cluster;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final Runnable checkpoint;
  private final Consumer<String> waiting;

  /**
   * @param cluster has an endpoint for every member, old or new
   * @param checkpoint called often while waiting; ends the wait by failing
   * @param waiting is told which step is waited for, and why
   */
  Membership(
      MemberCalls cluster,
      Scheduler scheduler,
      Duration timeout,
      Runnable checkpoint,
      Consumer<String> waiting) {
    this.waiting = waiting;
    this.cluster = cluster;
    this.scheduler = scheduler;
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
        return cluster.list(endpoint);
      }
    }
    throw new NotReadyException("no member answers with a quorum");
  }

  /** Whether the endpoint is that of a voter which is in touch with the leader. */
  private boolean isVoting(Endpoint endpoint) {
    return answers(
        () -> !cluster.status(endpoint).getIsLearner() && cluster.revision(endpoint) > 0);
  }

  /** Returns false if the member is away. */
  private static boolean answers(BooleanSupplier question) {
    try {
      return question.getAsBoolean();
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
    return insist(
        "adding " + spec.name(),
        () ->
            withUrls(current(), spec)
                .or(() -> Optional.of(cluster.addLearner(currentLeader(), spec.peerUrls()))));
  }

  /** Makes a learner a voter. */
  public void promote(long id) throws InterruptedException {
    change(
        "promoting " + Long.toHexString(id),
        members -> members.stream().anyMatch(one -> one.getID() == id && !one.getIsLearner()),
        members -> {
          requireVoters(members, Set.of(), Staying.ALL);
          requireAnswer(id);
          cluster.promote(currentLeader(), id);
        });
  }

  /** etcd promotes a learner that has died with a complete log, which can cost the quorum. */
  private void requireAnswer(long learner) {
    if (cluster.endpoints().stream()
        .noneMatch(
            one -> answers(() -> cluster.status(one).getHeader().getMemberId() == learner))) {
      throw new NotReadyException("the learner does not answer");
    }
  }

  /** Waits until the cluster can do without these members. */
  void awaitRemovable(Set<Long> leaving, Staying needed) throws InterruptedException {
    boolean unused =
        insist(
            "reaching the members that stay",
            () -> {
              requireVoters(current(), leaving, needed);
              return Optional.of(true);
            });
  }

  /** Removes these members one by one, each while a member that stays is the leader. */
  public void remove(Set<Long> leaving, Staying needed) throws InterruptedException {
    Predicate<Member> leaves = member -> leaving.contains(member.getID());
    for (long left = list().stream().filter(leaves).count(); left > 0; left--) {
      long before = left;
      change(
          "removing a member (" + left + " to go)",
          members -> members.stream().filter(leaves).count() < before,
          members -> {
            Endpoint leader = leaderOutside(leaving);
            Set<Long> running = requireVoters(members, leaving, needed);
            // Those that are down go first, since the others' votes are then needed.
            cluster.remove(
                leader,
                members.stream()
                    .filter(leaves)
                    .map(Member::getID)
                    .min(Comparator.comparing(running::contains))
                    .orElseThrow());
          });
    }
  }

  private void change(String what, Predicate<List<Member>> done, Consumer<List<Member>> request)
      throws InterruptedException {
    boolean unused =
        insist(
            what,
            () -> {
              List<Member> members = current();
              if (!done.test(members)) {
                request.accept(members);
                LOG.atInfo().addKeyValue("step", what).log("the members have changed");
              }
              return Optional.of(true);
            });
  }

  /** Returns the ids of all voters that answer. */
  @CanIgnoreReturnValue
  private Set<Long> requireVoters(List<Member> members, Set<Long> leaving, Staying needed) {
    Set<Long> running = voters().keySet();
    List<Member> staying =
        members.stream()
            .filter(one -> !one.getIsLearner() && !leaving.contains(one.getID()))
            .toList();
    if (staying.isEmpty()) {
      throw new NotReadyException("no voter would be left");
    }
    List<Member> down = staying.stream().filter(one -> !running.contains(one.getID())).toList();
    if (down.size() > (needed == Staying.ALL ? 0 : (staying.size() - 1) / 2)) {
      Member member = down.get(0);
      throw new NotReadyException(
          "member "
              + member.getName()
              + " ("
              + Long.toHexString(member.getID())
              + ") does not answer");
    }
    return running;
  }

  /** Returns those of these members that do not answer, with or without a leader. */
  Set<Long> silent(Set<Long> ids) {
    Set<Long> silent = new HashSet<>(ids);
    for (Endpoint endpoint : cluster.endpoints()) {
      boolean unused =
          answers(() -> silent.remove(cluster.status(endpoint).getHeader().getMemberId()));
    }
    return silent;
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
        .filter(voter -> cluster.status(voter.getValue()).getLeader() == voter.getKey())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseThrow(() -> new NotReadyException("the cluster has no leader"));
  }

  /** Lets a voter lead that is not among {@code leaving}. */
  void moveLeaderOff(Set<Long> leaving) throws InterruptedException {
    Endpoint unused = insist("moving the leader", () -> Optional.of(leaderOutside(leaving)));
  }

  /** Returns the leader if it stays. Otherwise moves the leadership, and asks for another try. */
  private Endpoint leaderOutside(Set<Long> leaving) {
    Endpoint leader = currentLeader();
    if (!leaving.contains(cluster.status(leader).getHeader().getMemberId())) {
      return leader;
    }
    // Writers wait until the successor has the whole log. Each candidate has just served a
    // linearizable read, so it has caught up.
    long successor =
        voters().keySet().stream()
            .filter(id -> !leaving.contains(id))
            .reduce((earlier, later) -> later)
            .orElseThrow(() -> new NotReadyException("none of the members that stay answers"));
    cluster.moveLeader(leader, successor);
    throw new NotReadyException("the leader has just moved");
  }

  /**
   * Repeats {@code attempt} while it has no result, a member is away, or etcd finds it too early.
   */
  <T> T insist(String what, Supplier<Optional<T>> attempt) throws InterruptedException {
    Deadline deadline = scheduler.deadlineAfter(timeout);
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
      scheduler.sleep(PAUSE);
    } while (!deadline.hasPassed());
    throw new LodestoneException(
            what + " did not succeed within " + timeout.toSeconds() + " s: " + reason,
            "check that every member is running, then resume the migration; remove one that is gone for good with etcdctl")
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
