package io.lodestone.migrate.members;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MemberStatus;
import io.lodestone.client.members.MemberCalls;
import io.lodestone.client.members.MemberChanges;
import io.lodestone.client.members.MemberRetry;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a migration may change the members of its cluster. A voter is added or removed only
 * while all voters that stay answer, so the cluster keeps every spare vote that it has; a removal
 * may settle for {@link Staying#MAJORITY}. Each step may be repeated. Confined to one thread.
 */
final class Membership {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

  /** How many of the voters that stay must answer. */
  enum Staying {
    ALL,
    MAJORITY
  }

  private final MemberCalls cluster;
  private final MemberChanges changes;
  private final MemberRetry retry;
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
    this.changes = new MemberChanges(cluster);
    this.retry =
        new MemberRetry(
            scheduler, timeout, waiting.andThen(reason -> checkpoint.run()), Membership::timedOut);
  }

  /** All members, as a member knows them that is up to date. */
  public List<Member> list() throws InterruptedException {
    return insist("listing the members", () -> Optional.of(changes.list()));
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
            withUrls(changes.list(), spec)
                .or(() -> Optional.of(changes.addLearner(spec.peerUrls()))));
  }

  /** Makes a learner a voter. */
  public void promote(long id) throws InterruptedException {
    change(
        "promoting " + Long.toHexString(id),
        members -> members.stream().anyMatch(one -> one.getID() == id && !one.getIsLearner()),
        members -> {
          requireVoters(members, Set.of(), Staying.ALL);
          // etcd promotes a learner that has died with a complete log, which can cost the quorum.
          if (!changes.survey().reaches(id)) {
            throw MemberChanges.notReady("the learner does not answer");
          }
          changes.promote(id);
        });
  }

  /** Waits until the cluster can do without these members. */
  void awaitRemovable(Set<Long> leaving, Staying needed) throws InterruptedException {
    insist(
        "reaching the members that stay",
        () -> {
          requireVoters(changes.list(), leaving, needed);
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
            leaderOutside(leaving);
            List<Long> running = requireVoters(members, leaving, needed);
            // Those that are down go first, since the others' votes are then needed.
            changes.remove(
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
    insist(
        what,
        () -> {
          List<Member> members = changes.list();
          if (!done.test(members)) {
            request.accept(members);
            LOG.atInfo().addKeyValue("step", what).log("the members have changed");
          }
          return Optional.of(true);
        });
  }

  /** Returns the ids of all voters that answer. */
  @CanIgnoreReturnValue
  private List<Long> requireVoters(List<Member> members, Set<Long> leaving, Staying needed) {
    List<Long> running = changes.servingVoters();
    List<Member> staying =
        members.stream()
            .filter(one -> !one.getIsLearner() && !leaving.contains(one.getID()))
            .toList();
    if (staying.isEmpty()) {
      throw MemberChanges.notReady("no voter would be left");
    }
    List<Member> down = staying.stream().filter(one -> !running.contains(one.getID())).toList();
    if (down.size() > (needed == Staying.ALL ? 0 : (staying.size() - 1) / 2)) {
      Member member = down.get(0);
      throw MemberChanges.notReady(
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
    ClusterSurvey survey = changes.survey();
    return ids.stream().filter(id -> !survey.reaches(id)).collect(Collectors.toSet());
  }

  /** The cluster's newest revision. */
  public long revision() throws InterruptedException {
    return insist(
        "reading the revision", () -> Optional.of(cluster.revision(changes.leader().endpoint())));
  }

  /** The endpoint of the leader. */
  public Endpoint leader() throws InterruptedException {
    return insist("finding the leader", () -> Optional.of(changes.leader().endpoint()));
  }

  /** Lets a voter lead that is not among {@code leaving}. */
  void moveLeaderOff(Set<Long> leaving) throws InterruptedException {
    insist("moving the leader", () -> Optional.of(leaderOutside(leaving)));
  }

  /** Returns the leader if it stays. Otherwise moves the leadership, and asks for another try. */
  @CanIgnoreReturnValue
  private Endpoint leaderOutside(Set<Long> leaving) {
    MemberStatus leader = changes.leader();
    if (!leaving.contains(leader.id())) {
      return leader.endpoint();
    }
    // Writers wait until the successor has the whole log. Each candidate has just served a
    // linearizable read, so it has caught up.
    long successor =
        changes.servingVoters().stream()
            .filter(id -> !leaving.contains(id))
            .reduce((earlier, later) -> later)
            .orElseThrow(() -> MemberChanges.notReady("none of the members that stay answers"));
    cluster.moveLeader(leader.endpoint(), successor);
    throw MemberChanges.notReady("the leader has just moved");
  }

  /**
   * Repeats {@code attempt} while it has no result, a member is away, or etcd finds it too early.
   */
  @CanIgnoreReturnValue
  <T> T insist(String what, Supplier<Optional<T>> attempt) throws InterruptedException {
    waiting.accept(what);
    return retry.until(what, attempt::get);
  }

  private static LodestoneException timedOut(String message) {
    return new LodestoneException(
            message,
            "check that every member is running, then resume the migration; remove one that is gone for good with etcdctl")
        .remediedBy(MigrationRemedy.RUN);
  }
}
