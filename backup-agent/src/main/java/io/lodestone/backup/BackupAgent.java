package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Backoff;
import io.lodestone.repository.ConfiguredCluster;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.OptionalWrites;
import io.lodestone.repository.Ownership;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositoryWriter;
import io.lodestone.repository.ResumePosition;
import io.lodestone.repository.SourceHash;
import io.lodestone.repository.TakeoverTimeout;
import io.lodestone.repository.WriterSettings;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the work of a {@link Backup}, which is the way to make one. The agent first stores a full
 * snapshot (the base) if the repository has none, and then every change after the last stored
 * revision.
 *
 * <p>The agent keeps its progress only in the repository. So the next run continues from there,
 * however the last one ended. If the object store is unavailable, the agent retries, and continues
 * after the last entry of the backup log. The agent ends for good if its {@link StopCondition} is
 * met, if it is stopped, if another agent has taken over the repository, or if a failure needs a
 * person.
 *
 * <p>A {@link BackupMonitor} checks that the stored objects stay there. If the newest point is
 * damaged, the agent leaves the lineage, and begins the next one with a new base.
 *
 * <p>Confined to the thread that calls {@link #run}, except for {@link #stop}, {@link
 * #requestBase}, {@link #requestSynthesis} and {@link #requestAudit}.
 */
public final class BackupAgent {
  private static final Logger LOG = LoggerFactory.getLogger(BackupAgent.class);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  /** How often a run that has a goal begins again because of damage, before it gives up. */
  private static final int MOST_REPAIRS = 3;

  private final EtcdConnection connection;
  private final RevisionSource cluster;
  private final Optional<ByteString> prefix;
  private final Repository repository;

  private final WriterIdentity holder;
  private final TakeoverTimeout timeout;
  private final FlushPolicy policy;
  private final WriterSettings writing;
  private final AgentListener listener;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final BaseQueue requested = new BaseQueue();
  private volatile Optional<RevisionSource> snapshots = Optional.empty();
  private volatile Optional<SnapshotOpener> overlapping = Optional.empty();
  private volatile double baseBytesPerSecond = Double.POSITIVE_INFINITY;
  private volatile Predicate<Exception> outlasts = failure -> false;

  /** Whether the present stream may read every member. Confined to the agent's thread. */
  private boolean readsAllMembers;

  private volatile Optional<BackupMonitor> monitor = Optional.empty();
  private volatile Optional<SnapshotComparisonScheduler> comparisons = Optional.empty();
  private volatile Optional<Path> comparisonDirectory = Optional.empty();
  private volatile Optional<String> clusterName = Optional.empty();
  private volatile boolean ownerConfirmed;
  private volatile List<Endpoint> configured;
  private volatile Optional<MemberGuard> guard = Optional.empty();
  private volatile Optional<Function<EtcdConnection, RevisionSource>> sources = Optional.empty();
  private volatile boolean servesRequests;
  private volatile boolean doubted;
  private volatile boolean ended;

  /**
   * @param connection to the cluster that {@code cluster} describes; the caller closes it
   * @param holder names this agent to other agents
   * @param writing how the repository is written
   * @deprecated use {@link Backup#of}
   */
  @Deprecated
  public BackupAgent(
      EtcdConnection connection,
      RevisionSource cluster,
      Repository repository,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      FlushPolicy policy,
      WriterSettings writing,
      AgentListener listener) {
    this(
        connection,
        cluster,
        Optional.empty(),
        repository,
        holder,
        timeout,
        policy,
        writing,
        listener);
  }

  /**
   * Makes an agent that backs up only the keys below a prefix.
   *
   * @param prefix the prefix of all keys that {@code cluster} describes; empty for a complete
   *     cluster
   * @deprecated use {@link Backup#of} and {@link Backup#prefix(ByteString)}
   */
  @Deprecated
  public BackupAgent(
      EtcdConnection connection,
      RevisionSource cluster,
      Optional<ByteString> prefix,
      Repository repository,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      FlushPolicy policy,
      WriterSettings writing,
      AgentListener listener) {
    this.connection = connection;
    this.configured = connection.endpoints();
    this.cluster = cluster;
    this.prefix = prefix;
    this.repository = repository;

    this.holder = holder;
    this.timeout = timeout;
    this.policy = policy;
    this.writing = writing;
    this.listener = listener;
  }

  /**
   * Works until the goal is reached or {@link #stop} was called; then flushes all complete
   * revisions and returns. If the repository cannot be reached, tries again until it can. Interrupt
   * the thread only to give up at once: an interrupt closes the files that are being written.
   */
  public BackupReport run(StopCondition stopCondition) throws IOException, InterruptedException {
    outlasts = outlasts.or(UnreachableStoreException.class::isInstance);
    try {
      return runWithRetries(stopCondition);
    } finally {
      end();
    }
  }

  private BackupReport runWithRetries(StopCondition stopCondition)
      throws IOException, InterruptedException {
    BackupProgress progress =
        new BackupProgress(listener, lineage -> baseTaken(lineage, stopCondition));
    Backoff backoff = Backoff.doubling(FIRST_PAUSE, LONGEST_PAUSE);
    RepairPauses repairPauses = new RepairPauses();
    int repairs = 0;
    while (true) {
      long durableBefore = progress.durable();
      try {
        runSession(stopCondition, progress);
        return progress.report();
      } catch (BackupDamagedException e) {
        if (stopCondition != StopCondition.FOLLOW && ++repairs > MOST_REPAIRS) {
          throw e;
        }
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .addKeyValue("hint", e.hint())
            .log("restarting");
        if (stopped.await(repairPauses.next().toMillis(), TimeUnit.MILLISECONDS)) {
          throw e;
        }
      } catch (UnreachableStoreException e) {
        if (progress.durable() > durableBefore) {
          backoff.reset();
        }
        Duration pause = backoff.next();
        LOG.atWarn()
            .setCause(e)
            .addKeyValue("nextTryInSeconds", Math.round(pause.toMillis() / 1000.0))
            .log("the repository cannot be reached");
        if (stopped.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
          return progress.report();
        }
      }
    }
  }

  /**
   * Works like {@link #run}, but fails if the repository cannot be reached, and with a {@link
   * BackupDamagedException} if the backup turns out to be damaged.
   */
  public BackupReport runOnce(StopCondition stopCondition)
      throws IOException, InterruptedException {
    BackupProgress progress =
        new BackupProgress(listener, lineage -> baseTaken(lineage, stopCondition));
    try {
      runSession(stopCondition, progress);
      return progress.report();
    } finally {
      end();
    }
  }

  private void end() {
    ended = true;
    refuseRequests();
  }

  private void refuseRequests() {
    requested.refuse(endedBefore());
  }

  private static LodestoneException endedBefore() {
    return new LodestoneException(
        "the agent stopped writing before the base was durable",
        "the agent's log says why it stopped; the next agent that writes can take a base");
  }

  /** Makes {@link #run} end soon, from any thread. */
  public void stop() {
    stopped.countDown();
  }

  /**
   * Requests a new base from an agent that runs with {@link StopCondition#FOLLOW}, from any thread.
   * The future completes when the base is durable, and fails if the run ends first.
   */
  public CompletableFuture<Boolean> requestBase() {
    return asked(requested.requestSnapshot(Reason.REQUESTED));
  }

  /**
   * Like {@link #requestBase}, but the new base is made from the previous one and the backup log
   * after it. The future completes when the base is durable: with false if there was nothing new to
   * include, exceptionally if the run ends first.
   *
   * @param spoolDirectory holds rows that do not fit into memory
   */
  public CompletableFuture<Boolean> requestSynthesis(Path spoolDirectory) {
    return asked(requested.requestSynthesis(spoolDirectory));
  }

  private CompletableFuture<Boolean> asked(CompletableFuture<Boolean> answer) {
    if (ended) {
      refuseRequests();
    }
    return answer;
  }

  /**
   * Makes the agent renew the verdict soon, for example after a check. May be called from any
   * thread.
   */
  public void requestAudit() {
    monitor.ifPresent(BackupMonitor::auditSoon);
  }

  /** Makes the agent compare each new snapshot with the backup before it. Call it before a run. */
  void compareSnapshotsIn(Path spoolDirectory) {
    comparisonDirectory = Optional.of(spoolDirectory);
  }

  /** Makes the agent avoid diverged members, by sources for the others. Call it before a run. */
  void avoidDivergedMembers(Function<EtcdConnection, RevisionSource> sourceOf) {
    sources = Optional.of(sourceOf);
  }

  /** Makes the agent take snapshots while the log continues. Call it before a run. */
  void takeSnapshotsFrom(RevisionSource source) {
    snapshots = Optional.of(source);
  }

  /** Opens a snapshot that may give its first rows to the writer directly. */
  interface SnapshotOpener {
    RevisionStream open(
        EtcdConnection members, Reason reason, RepositoryWriter writer, BackupProgress progress)
        throws IOException;
  }

  /** Makes the agent store its only snapshot while that is downloading. Call it before a run. */
  void overlapSnapshotBy(SnapshotOpener opener) {
    overlapping = Optional.of(opener);
  }

  void limitBases(double bytesPerSecond) {
    baseBytesPerSecond = bytesPerSecond;
  }

  /** Makes the agent wait out every failure of the store once it writes. Call it before a run. */
  void spoolDuringOutages() {
    outlasts = failure -> true;
  }

  /**
   * Queues a snapshot, since only that has the new users and roles. May be called from any thread.
   */
  void authChanged() {
    CompletableFuture<Boolean> unused = requested.requestSnapshot(Reason.AUTH_CHANGED);
  }

  void requestMemberComparison() {
    guard.ifPresent(MemberGuard::compareSoon);
  }

  /** Makes the agent take the bases that other processes ask for. Call it before a run. */
  void serveBaseRequests() {
    servesRequests = true;
  }

  /**
   * Sets the cluster's name and endpoints, and whether a person has confirmed it as the owner. Call
   * it before a run.
   */
  void identify(Optional<String> name, List<Endpoint> endpoints, boolean confirmed) {
    configured = endpoints;
    clusterName = name;
    ownerConfirmed = confirmed;
  }

  private Ownership ownership() {
    return repository.ownership(ConfiguredCluster.here(clusterName, configured), connection::range);
  }

  private void baseTaken(Lineage lineage, StopCondition stopCondition) {
    OptionalWrites.tryWrite("the repair", LOG::warn, () -> guard.orElseThrow().baseTaken(lineage));
    if (stopCondition == StopCondition.FOLLOW) {
      requestMemberComparison();
    }
    OptionalWrites.tryWrite("the owner", LOG::warn, () -> ownership().record(lineage));

    monitor.ifPresent(running -> running.watch(lineage));
    comparisons.ifPresent(scheduler -> scheduler.compareSoon(lineage));
  }

  /**
   * Makes the agent check soon whether another agent has taken over the backup log. May be called
   * from any thread.
   */
  public void doubt() {
    doubted = true;
  }

  /** Work on the backup log other than appending changes. */
  private BackupSession.Chore chore(RepositoryWriter writer) {
    return new BackupSession.Chore(
        () -> doubted,
        () -> {
          doubted = false;
          writer.checkNotFenced();
          listener.confirmedAsWriter();
        });
  }

  private boolean isStopped() {
    return stopped.getCount() == 0;
  }

  private void runSession(StopCondition stopCondition, BackupProgress progress)
      throws IOException, InterruptedException {

    if (stopCondition == StopCondition.CATCH_UP) {
      // A cluster that denies access must fail before its lineage is claimed.
      long unused = reasons(connection).head();
    }
    WriterOpener opener =
        new WriterOpener(repository, connection.clusterId(), prefix, holder, writing);
    // The id of a kine server is computed from its data, and it does not answer the probe's reads.
    WriterAdmission admission =
        new WriterAdmission(opener, ownership(), ownerConfirmed || connection.isKine());
    try (RepositoryWriter writer = admission.open(timeout, stopCondition);
        MemberRecorder memberList =
            new MemberRecorder(connection, repository, writing.clock(), writer::lineage);
        BackupMonitor audits = newMonitor(stopCondition);
        MemberGuard members = newGuard(writer.lineage(), audits);
        SnapshotComparisonScheduler comparing =
            new SnapshotComparisonScheduler(
                repository, comparisonDirectory, writing.clock(), members::snapshotCompared)) {
      guard = Optional.of(members);
      monitor = Optional.of(audits);
      comparisons = Optional.of(comparing);
      audits.start();
      if (prefix.isEmpty()) {
        memberList.start();
      }
      if (stopCondition == StopCondition.FOLLOW && writer.resumeFrom().end().isPresent()) {
        comparing.compareSoon(writer.lineage());
      }
      Optional<BaseRequestListener> requests =
          servesRequests
              ? Optional.of(new BaseRequestListener(repository, writer.lineage(), holder, this))
              : Optional.empty();
      try {
        write(writer, stopCondition, progress);
      } catch (LodestoneException e) {
        Damage damage = Damage.orRethrow(e);
        repository.recordDamage(writer.lineage(), damage);
        throw new BackupDamagedException(writer.lineage(), damage.message());
      } finally {
        requests.ifPresent(BaseRequestListener::close);
      }
      if (stopCondition != StopCondition.FOLLOW && !mustEnd(writer)) {
        if (prefix.isEmpty()) {
          memberList.finish();
        }
        comparing.finish(this::isStopped);
        audits.finish();
      }
      Optional<BackupDamagedException> damage = audits.damage(writer.lineage());
      if (damage.isPresent()) {
        throw damage.get();
      }
    }
  }

  private MemberGuard newGuard(Lineage lineage, BackupMonitor audits) throws IOException {
    boolean comparable = sources.isPresent() && prefix.isEmpty() && !connection.isKine();
    return new MemberGuard(
        connection,
        repository,
        lineage,
        comparable ? Optional.of(policy.hashes()) : Optional.empty(),
        writing.clock(),
        audits::auditSoon);
  }

  private BackupMonitor newMonitor(StopCondition stopCondition) {
    List<String> endpoints = configured.stream().map(String::valueOf).sorted().toList();
    // A base is also taken from a cluster without a majority, which cannot list its alarms.
    BooleanSupplier isFenced =
        stopCondition == StopCondition.BASE ? () -> false : CorruptAlarm.of(connection, prefix);
    return new BackupMonitor(
        repository.forCluster(Optional.of(ConfiguredCluster.here(clusterName, configured))),
        isFenced,
        holder.host() + " " + endpoints,
        writing.clock(),
        listener);
  }

  private boolean mustEnd(RepositoryWriter writer) {
    return isStopped() || monitor.flatMap(audits -> audits.damage(writer.lineage())).isPresent();
  }

  private void write(RepositoryWriter writer, StopCondition stopCondition, BackupProgress progress)
      throws IOException, InterruptedException {
    try (SourceHashScheduler hashScheduler = testimonies(writer.lineage());
        BackgroundBases bases =
            new BackgroundBases(
                writer,
                requested,
                this::backgroundSnapshots,
                baseBytesPerSecond,
                (job, failure) -> baseFailed(writer.lineage(), job, failure))) {
      writer.retryWith(
          new OutageRetry(
              outlasts,
              () -> mustEnd(writer),
              stopped,
              failure -> {
                listener.storeFailed(FailureText.reason(failure));
                bases.refuse(failure);
              }));
      Optional<ResumePosition.End> end = writer.resumeFrom().end();
      long revision = end.map(ResumePosition.End::revision).orElse(0L);
      LOG.atInfo()
          .addKeyValue("lineage", writer.lineage())
          .addKeyValue("revision", revision)
          .log("appending to the log");
      progress.resume(writer.lineage(), revision);
      end.ifPresent(known -> monitor.orElseThrow().watch(writer.lineage()));
      BackupSession session;
      Start start = start(stopCondition, writer);
      readsAllMembers = start.members().equals(connection);
      Optional<Reason> firstBase = start.base();
      firstBase.ifPresent(reason -> bases.yieldToStream());
      long target =
          stopCondition == StopCondition.CATCH_UP
              ? reasons(start.members()).head()
              : Long.MAX_VALUE;
      try (RevisionStream stream =
          firstBase.isPresent()
              ? openFirstBase(start.members(), firstBase.get(), writer, progress)
              : sourceOf(start.members())
                  .openAfter(revision, end.orElseThrow().leases().keySet())) {
        session = session(stream, writer, progress, hashScheduler, bases);
        (firstBase.isPresent() ? session.awaitBase() : session).run(stopCondition, target);
      }
      while (isBaseDue(session, stopCondition) && !mustEnd(writer)) {
        Reason wanted = bases.yieldToStream();
        try (RevisionStream stream = openNextBase(writer.lineage(), progress.durable(), wanted)) {
          session = session(stream, writer, progress, hashScheduler, bases).awaitBase();
          session.run(stopCondition, target);
        }
      }
      if (stopCondition != StopCondition.FOLLOW && !mustEnd(writer)) {
        hashScheduler.finish();
      }
    }
  }

  /** Where the first stream comes from, and why it begins with a base, if it does. */
  private record Start(EtcdConnection members, Optional<Reason> base) {}

  /** A log that can simply continue does not wait for the comparison of the members. */
  private Start start(StopCondition stopCondition, RepositoryWriter writer)
      throws IOException, InterruptedException {
    MemberGuard members = guard.orElseThrow();
    boolean follows = stopCondition == StopCondition.FOLLOW;
    if (follows) {
      members.start();
    }
    if (follows
        && !members.hasFindings()
        && firstBase(connection, stopCondition, writer).isEmpty()) {
      members.compareSoon();
      return new Start(connection, Optional.empty());
    }
    members.compare();
    EtcdConnection trusted = members.connectForStream();
    return new Start(trusted, firstBase(trusted, stopCondition, writer));
  }

  private Optional<Reason> firstBase(
      EtcdConnection from, StopCondition stopCondition, RepositoryWriter writer)
      throws IOException, InterruptedException {
    Optional<Long> end = writer.resumeFrom().end().map(ResumePosition.End::revision);
    if (end.isEmpty()) {
      return Optional.of(Reason.INITIAL);
    }
    return guard.orElseThrow().isRepairing()
        ? Optional.of(reasons(from).ofRepair(end.get()))
        : reasons(from).toBeginWith(stopCondition, writer.lineage(), end.get());
  }

  private RevisionStream openFirstBase(
      EtcdConnection members, Reason reason, RepositoryWriter writer, BackupProgress progress)
      throws IOException, InterruptedException {
    return overlapping.isPresent() && reason != Reason.DIVERGED && !connection.isKine()
        ? overlapping.get().open(members, reason, writer, progress)
        : sourceOf(members).openAtBase(reason);
  }

  private RevisionStream openNextBase(Lineage lineage, long revision, Reason wanted)
      throws IOException, InterruptedException {
    MemberGuard members = guard.orElseThrow();
    EtcdConnection trusted = members.connectForStream();
    readsAllMembers = trusted.equals(connection);
    Reason reason =
        members.isRepairing()
            ? reasons(trusted).ofRepair(revision)
            : reasons(trusted).ofRequested(lineage, revision);
    return sourceOf(trusted).openAtBase(reason == Reason.REQUESTED ? wanted : reason);
  }

  private RevisionSource sourceOf(EtcdConnection members) {
    return members.equals(connection) ? cluster : sources.orElseThrow().apply(members);
  }

  private BaseReasons reasons(EtcdConnection from) {
    return new BaseReasons(from, repository, prefix);
  }

  /** Empty while a snapshot needs a new stream, because the members have to be chosen again. */
  private Optional<RevisionSource> backgroundSnapshots() {
    return snapshots.filter(
        source -> readsAllMembers && !guard.orElseThrow().hasFindings() && !connection.isKine());
  }

  private void baseFailed(Lineage lineage, BaseQueue.Job job, Exception failure) {
    if (job.synthesisDirectory().isEmpty()) {
      listener.baseFailed(FailureText.reason(failure));
    }
    if (failure instanceof LodestoneException known) {
      Damage.of(known).ifPresent(damage -> repository.recordDamageIfNeeded(lineage, damage));
      requestAudit();
    }
  }

  private boolean isBaseWanted() {
    return (requested.isSnapshotDue() && backgroundSnapshots().isEmpty())
        || guard.orElseThrow().needsNewStream();
  }

  private boolean isBaseDue(BackupSession before, StopCondition stopCondition) {
    if (before.needsBase()) {
      LOG.atWarn().log("the clock was set back, or was running ahead; taking a base");
    }
    return before.needsBase() || (isBaseWanted() && stopCondition == StopCondition.FOLLOW);
  }

  /**
   * Makes the scheduler for hash requests. With a prefix, it requests none, since etcd hashes only
   * the complete keyspace.
   */
  private SourceHashScheduler testimonies(Lineage lineage) throws IOException {
    SourceHashPolicy hashes = policy.hashes();
    SourceHashRecorder witness =
        new SourceHashRecorder(connection, repository, writing.clock(), hashes.maxBytes());
    Optional<Duration> interval = prefix.isEmpty() ? hashes.interval() : Optional.empty();
    Optional<SourceHash> last =
        interval.isPresent() ? repository.newestSourceHash(lineage) : Optional.empty();
    Optional<Duration> sinceLast =
        last.map(hash -> Duration.between(hash.at(), writing.clock().instant()));
    return new SourceHashScheduler(witness, interval, sinceLast);
  }

  private BackupSession session(
      RevisionStream stream,
      RepositoryWriter writer,
      BackupProgress progress,
      SourceHashScheduler hashScheduler,
      BackgroundBases bases) {
    return new BackupSession(
        stream,
        writer,
        policy,
        progress,
        hashScheduler,
        () -> mustEnd(writer),
        this::isBaseWanted,
        chore(writer),
        bases,
        System::nanoTime);
  }
}
