package io.lodestone.backup;

import com.google.common.util.concurrent.Futures;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.client.UnavailableException;
import io.lodestone.compare.ScanPace;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.DivergedMember;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.divergence.MemberFindings;
import io.lodestone.repository.notes.MemberHealth;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a backup away from members whose data differ from the majority's. It compares the members
 * on a thread of its own, records the result in the repository, and asks for a new base if the
 * backup may have read such a member. Thread-safe; {@link #connectForStream}, {@link
 * #confirmNewTimeline}, {@link #repeatInconclusiveVote} and {@link #baseTaken} belong to the
 * agent's thread.
 */
@NullMarked
final class MemberGuard implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberGuard.class);
  private static final long POLL_MILLIS = 100;
  private static final long RETRY_MINUTES = 3;
  private static final Duration SPLIT_RECHECK = Duration.ofSeconds(10);

  private final EtcdConnection cluster;
  private final Repository repository;
  private final Optional<SourceHashPolicy> policy;
  private final Clock clock;
  private final Runnable onChange;
  private final ScanRecorder scans;
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1, Threads.daemons("agent-member-hashes"), new ThreadPoolExecutor.DiscardPolicy());
  private final AtomicBoolean queued = new AtomicBoolean();

  /** Orders the updates of the stored findings. It is not held during a comparison. */
  private final Object lock = new Object();

  private volatile Lineage lineage;
  private volatile MemberFindings findings;

  /** The members that the present stream avoids, if it has begun in order to repair the backup. */
  private volatile Optional<List<DivergedMember>> repairing = Optional.empty();

  /** Whether the last comparison was put off as too slow, and no scan has made up for it. */
  private volatile boolean scanDue;

  /** From the last survey of the members; empty if they could not or need not be scanned. */
  private volatile Optional<Duration> scanTimeLimit = Optional.empty();

  /** From the last survey of the members. */
  private volatile boolean singleVoter;

  /** Whether the present stream reads the former peers of a member that runs alone. */
  private volatile boolean readsPeers;

  private Optional<EtcdConnection> trusted = Optional.empty();

  /** The members that the next stream avoids, since they may have lost writes. */
  private Set<Long> suspects = Set.of();

  /** Present while too few members answer to confirm or refuse a new timeline. */
  private Optional<LogEnd> undecided = Optional.empty();

  /**
   * @param policy empty if the source has no members to compare
   * @param onChange runs when the verdict may have changed
   */
  MemberGuard(
      EtcdConnection cluster,
      Repository repository,
      Lineage lineage,
      Optional<SourceHashPolicy> policy,
      Clock clock,
      Runnable onChange)
      throws IOException {
    this.cluster = cluster;
    this.repository = repository;
    this.lineage = lineage;
    this.policy = policy;
    this.clock = clock;
    this.onChange = onChange;
    MemberChecks checks = new MemberChecks(repository.log(lineage));
    MemberChecks.State stored = policy.isPresent() ? checks.readState() : MemberChecks.State.NONE;
    this.findings = stored.findings();
    this.scans = new ScanRecorder(checks, stored.pendingScan(), clock);
  }

  /** Compares the members once per hash interval from now on. */
  void start() {
    PeriodicTasks.withFixedDelay(thread, SPLIT_RECHECK, this::compareIfPeersAreGone);
    policy
        .flatMap(SourceHashPolicy::interval)
        .ifPresent(interval -> PeriodicTasks.withFixedDelay(thread, interval, this::compareSoon));
  }

  /** Returns at once. */
  void compareSoon() {
    if (queued.compareAndSet(false, true)) {
      thread.execute(
          () -> {
            queued.set(false);
            compareUntilClosed(ScanPace.BACKGROUND, Optional.empty());
            // A member that is restarted or replaced fails a scan, which is no reason to warn yet.
            if (scans.canStillFinish()) {
              Future<?> unused =
                  thread.schedule(this::compareSoon, RETRY_MINUTES, TimeUnit.MINUTES);
            }
          });
    }
  }

  /**
   * Records and starts the scan that {@link #compareIfQuick} has put off, if any. A {@link
   * OneShotComparison} may replace it.
   *
   * @param firstBackup whether the lineage has no base yet
   */
  void startScan(boolean firstBackup) {
    if (scanDue) {
      scanTimeLimit.ifPresent(scans::begin);
    }
    OneShotComparison shortcut =
        new OneShotComparison(
            new RepositorySource(repository, lineage).notes(), firstBackup, clock);
    // A member that was excluded for its index must not come back for its database's hash.
    thread.execute(() -> scanIfDue(Optional.of(shortcut).filter(any -> !hasFindings())));
  }

  /** Waits for that scan unless the agent is stopped. Runs it if it has failed or not begun. */
  void finishScan(BooleanSupplier isStopped) throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    Future<?> scan = thread.submit(() -> scanIfDue(Optional.empty()));
    thread.execute(done::countDown);
    while (!done.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      if (isStopped.getAsBoolean()) {
        return;
      }
    }
    Futures.getUnchecked(scan);
  }

  /**
   * Ends the attempts at that scan. Fails if it has no result, so that unchecked data are not
   * reported as a success.
   */
  void requireScanned() {
    scans.abandon();
    if (scanDue) {
      throw new LodestoneException(
          "the comparison of the members failed or was stopped, so the stored data may be a diverged member's",
          "what was stored can be restored. To check it, fix what the warnings name and run the backup again");
    }
  }

  private void scanIfDue(Optional<OneShotComparison> shortcut) {
    if (scanDue) {
      compareUntilClosed(ScanPace.FULL_SPEED, shortcut);
    }
  }

  /** Compares the members on this thread if HashKV can, and forgets those that were removed. */
  void compareIfQuick() throws InterruptedException {
    compare(Optional.empty(), Optional.empty());
  }

  private void compareUntilClosed(ScanPace pace, Optional<OneShotComparison> shortcut) {
    try {
      compare(Optional.of(pace), shortcut);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A failure is logged, since it must not stop a backup. */
  private void compare(Optional<ScanPace> scan, Optional<OneShotComparison> shortcut)
      throws InterruptedException {
    if (policy.flatMap(SourceHashPolicy::interval).isEmpty()) {
      scans.clear();
    }
    if (policy.isEmpty() || (policy.get().interval().isEmpty() && !hasFindings())) {
      return;
    }
    boolean enabled = policy.get().interval().isPresent();
    boolean hasLeader = false;
    try {
      Lineage compared = lineage;
      ClusterSurvey survey = surveyPeers().orElseGet(() -> Voters.survey(cluster));
      singleVoter = survey.voterIds().size() < 2;
      hasLeader = !survey.withLeader().isEmpty();
      boolean putOff = scan.isEmpty() && enabled && !policy.get().allowsHashing(survey);
      // Only members that were compared can agree on a base.
      long baseSeq = putOff ? 0 : new MemberChecks(repository.log(compared)).newestBaseSeq();
      scanTimeLimit = policy.get().scanTimeLimit(survey);
      if (!putOff) {
        warnOfUnreachable(survey);
        scanTimeLimit.ifPresent(scans::begin);
      }
      OneShotComparison.Scan usual =
          () -> MemberVote.take(cluster, survey, policy.get(), findings, scan);
      MemberVote vote =
          shortcut.isPresent() && scanTimeLimit.isPresent()
              ? shortcut.get().vote(cluster, survey, usual)
              : usual.run();
      synchronized (lock) {
        if (compared.equals(lineage)) {
          update(known -> vote.applyTo(known, baseSeq, clock.instant()));
          if (enabled && !putOff && hasLeader) {
            recordCoverage(vote);
          }
        }
        scanDue = putOff || !compared.equals(lineage);
      }
      Voters.requireStatusAccess(survey);
      if (survey.reachable().isEmpty()) {
        scans.clear(); // A single member or a replica has nothing to be compared with.
      }
    } catch (IOException | RuntimeException e) {
      if (!thread.isShutdown()) {
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot compare the members now");
        // A cluster that is down stops the backup, which has its own alarm.
        boolean clusterDown = !hasLeader && e instanceof UnavailableException;
        if (scans.hasDeadline() || (enabled && !singleVoter && !clusterDown)) {
          scans.fail(FailureText.reason(e));
        }
      }
    }
  }

  /** A member that is reported as diverged, down or corrupt needs no second warning. */
  private void recordCoverage(MemberVote vote) throws IOException {
    if (vote.agreeing().isEmpty()) {
      scans.fail("fewer than two members answer directly, or they have no quorum");
      return;
    }
    List<String> missing = new ArrayList<>(vote.leftOut());
    findings.excluded().forEach(member -> missing.remove(member.id()));
    if (!missing.isEmpty()) {
      MemberHealth.read(new RepositorySource(repository, lineage).notes())
          .troubled()
          .forEach(member -> missing.remove(member.id()));
    }
    if (missing.isEmpty()) {
      scans.clear();
    } else {
      scans.endIncomplete(
          "these members do not answer, or have no leader: " + String.join(", ", missing));
    }
  }

  private static void warnOfUnreachable(ClusterSurvey survey) {
    List<String> missing =
        survey.unreachable().stream().map(Member::getID).map(Long::toHexString).toList();
    if (!survey.reachable().isEmpty() && !missing.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("members", missing)
          .log("cannot compare members that do not answer; if they run, add them to the endpoints");
    }
  }

  private void update(UnaryOperator<MemberFindings> change) throws IOException {
    boolean hadFindings = hasFindings();
    findings = new MemberChecks(repository.log(lineage)).update(change);
    if (hadFindings || hasFindings()) {
      onChange.run();
    }
  }

  /** Whether members are known to differ, or the backup has not been repaired yet. */
  boolean hasFindings() {
    return !findings.excluded().isEmpty() || findings.open().isPresent();
  }

  /** Whether the present stream has to end, so that one from the majority can begin with a base. */
  boolean needsNewStream() {
    MemberFindings known = findings;
    if (readsPeers && known.excluded().isEmpty()) {
      return true;
    }
    return !known.divergences().isEmpty()
        && known.needsBase()
        && !repairing.equals(Optional.of(known.excluded()));
  }

  /** Whether the stream of the last {@link #connectForStream} has to begin with a base. */
  boolean isRepairing() {
    return repairing.isPresent();
  }

  /**
   * Asks the other members before a stream that has found another history ends the timeline. Waits
   * for a comparison if some still have the old one. After false, a new stream has to begin.
   */
  boolean confirmNewTimeline(LogEnd end, BooleanSupplier isStopped)
      throws IOException, InterruptedException {
    HistoryVote vote;
    Optional<ClusterSplit> split = findSplit();
    try {
      if (split.isPresent() && split.get().hasEmptiedMember(cluster, end)) {
        exclude(split.get().alone());
        return false;
      }
      vote = HistoryVote.take(cluster, findings, end);
      if (vote.voters().size() == 1) {
        // A founder may have been restarting, or have got its keys back before its member list.
        split = split.isPresent() ? split : findSplit();
        if (split.isPresent() && split.get().continuesOnPeers(cluster, end)) {
          return false;
        }
      }
    } catch (LodestoneException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot ask the other members whether the cluster was restored");
      // A user who may not list the members would wait for ever.
      return !UnavailableException.isAbsence(e);
    }
    if (vote.isInconclusive(findings) && expectsToReachMajority()) {
      undecided = Optional.of(end);
      return false;
    }
    if (!vote.continuing().isEmpty()) {
      compareIfQuick();
      finishScan(isStopped);
    }
    if (needsNewStream() || isStopped.getAsBoolean()) {
      return false;
    }
    if (vote.allowsNewTimeline(end.evidence())) {
      return true;
    }
    suspects = vote.suspects();
    LOG.atWarn()
        .addKeyValue("members", vote.contradicting().stream().map(Long::toHexString).toList())
        .addKeyValue("hint", "compare the members with: lodestone inspect consistency")
        .log("members lack changes that the backup has, but are no majority; keeping the lineage");
    return false;
  }

  /** A backup that has never reached the other members would wait for them for ever. */
  private boolean expectsToReachMajority() {
    return findings.agreedRevision() > 0 && policy.flatMap(SourceHashPolicy::interval).isPresent();
  }

  /**
   * Repeats the vote of {@link #confirmNewTimeline} if it has reached too few members.
   *
   * @return why no stream may begin yet; empty if one may
   */
  Optional<LodestoneException> repeatInconclusiveVote() throws InterruptedException {
    if (undecided.isEmpty()) {
      return Optional.empty();
    }
    try {
      HistoryVote vote = HistoryVote.take(cluster, findings, undecided.get());
      if (vote.isInconclusive(findings)) {
        return Optional.of(
            new LodestoneException(
                "a member lacks changes that the backup has, and too few others answer to tell"
                    + " whether the whole cluster went back",
                "let the backup reach the other members, or add them to its endpoints. If the"
                    + " cluster was restored and they stay out of reach, run the backup once with"
                    + " hash-interval set to never"));
      }
    } catch (UnavailableException e) {
      return Optional.of(e);
    }
    undecided = Optional.empty();
    return Optional.empty();
  }

  private Optional<ClusterSplit> findSplit() throws IOException {
    return policy.isEmpty()
        ? Optional.empty()
        : ClusterSplit.find(cluster, new RepositorySource(repository, lineage).notes());
  }

  /** Empty unless an excluded member runs alone, and some of its former peers answer. */
  private Optional<ClusterSurvey> surveyPeers() throws IOException {
    return findings.excluded().isEmpty()
        ? Optional.empty()
        : findSplit()
            .filter(split -> split.hasPeers() && findings.excludes(split.alone().id()))
            .map(ClusterSplit::survey);
  }

  /** The comparison readmits the only member that is left, which ends the stream. */
  private void compareIfPeersAreGone() {
    try {
      if (readsPeers && findSplit().filter(split -> !split.hasPeers()).isPresent()) {
        compareSoon();
      }
    } catch (IOException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot survey the members now");
    }
  }

  private void exclude(MemberStatus emptied) throws IOException {
    LOG.atWarn()
        .addKeyValue("member", emptied.endpoint())
        .addKeyValue("hint", "stop that member, and let it rejoin the cluster")
        .log("a member has lost its data and runs as a cluster of one; keeping the lineage");
    synchronized (lock) {
      update(
          known -> {
            List<DivergedMember> all = new ArrayList<>(known.excluded());
            all.add(Voters.asDiverged(emptied));
            return known.excludes(emptied.id()) ? known : known.excluding(all);
          });
    }
  }

  /** Returns a connection to the members that may be read. It is valid until the next call. */
  EtcdConnection connectForStream() throws IOException {
    trusted.ifPresent(EtcdConnection::close);
    trusted = Optional.empty();
    MemberFindings known = findings;
    repairing = known.needsBase() ? Optional.of(known.excluded()) : Optional.empty();
    if (known.needsBase()) {
      new MemberChecks(repository.log(lineage)).dropSourceHashes(known.open().orElseThrow());
    }
    Set<Long> avoided = new HashSet<>(suspects);
    suspects = Set.of();
    avoided.addAll(known.excludedIds());
    Optional<ClusterSurvey> peers = surveyPeers();
    readsPeers = peers.isPresent();
    if (avoided.isEmpty()) {
      return cluster;
    }
    List<Endpoint> others =
        peers.orElseGet(() -> Voters.surveyMajority(cluster)).reachable().stream()
            .filter(one -> !avoided.contains(one.id()))
            .map(MemberStatus::endpoint)
            .distinct()
            .toList();
    if (others.isEmpty() && known.excluded().isEmpty()) {
      return cluster; // A base of a suspect would be refused again.
    }
    if (others.isEmpty()) {
      throw new LodestoneException(
          "the data of "
              + DivergedMember.describe(known.excluded())
              + " differs from the majority's, and no other member answers",
          "start the other members. To save this one anyway, back it up into another repository");
    }
    trusted = Optional.of(EtcdConnection.open(cluster.options().withEndpoints(others)));
    trusted.get().expectCluster(cluster.clusterId());
    trusted.get().avoidMembers(avoided);
    return trusted.get();
  }

  /** Notes that a base of the present stream is durable, which may have begun a new timeline. */
  void baseTaken(Lineage in) throws IOException {
    synchronized (lock) {
      boolean repaired = findings.needsBase() && !needsNewStream();
      repairing = Optional.empty();
      if (!in.equals(lineage)) {
        lineage = in;
        scans.moveTo(new MemberChecks(repository.log(in)));
        update(none -> findings.forNextTimeline());
      }
      if (repaired) {
        long baseSeq = new MemberChecks(repository.log(in)).newestBaseSeq();
        update(known -> known.repairedBy(baseSeq));
      }
    }
  }

  /** Notes that the newest snapshot was compared with the backup before it. */
  void snapshotCompared() {
    synchronized (lock) {
      if (!findings.divergences().isEmpty()) {
        OptionalWrites.tryWrite(
            "the comparison",
            LOG::warn,
            new MemberChecks(repository.log(lineage))::applySnapshotComparison);
      }
    }
    onChange.run();
  }

  @Override
  public void close() {
    thread.shutdownNow();
    try {
      boolean unused = thread.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    trusted.ifPresent(EtcdConnection::close);
  }
}
