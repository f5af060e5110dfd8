package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.RetrySupervisor.Restarts;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Backoff;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.journal.Checkpoint;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An agent's work from the moment it has taken over a lineage until it gives that up: the log, the
 * bases, and the checks beside them. Each restart of the agent makes a new one. Confined to the
 * agent's thread, except for the {@code request} methods.
 */
@NullMarked
final class WriterTerm implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupAgent.class);

  private final AgentSetup setup;
  private final EtcdConnection connection;
  private final Optional<ByteString> prefix;
  private final Repository repository;
  private final Clock clock;
  private final AgentRequests requests;
  private final RetrySupervisor supervisor;
  private final StopCondition stopCondition;
  private final BackupProgress progress;
  private final RepositoryWriter writer;
  private final MemberRecorder memberList;
  private final BackupMonitor monitor;
  private final MemberGuard guard;
  private final SnapshotComparisonScheduler comparisons;

  /** Whether the present stream may read every member. */
  private boolean readsAllMembers;

  /** Whether the stream begins with a base of another history that awaits its confirmation. */
  private boolean firstBaseDiverges;

  /**
   * Starts no thread yet.
   *
   * @param writer closed by the caller, after this
   */
  WriterTerm(
      AgentSetup setup,
      AgentRequests requests,
      RetrySupervisor supervisor,
      StopCondition stopCondition,
      BackupProgress progress,
      RepositoryWriter writer)
      throws IOException {
    this.setup = setup;
    this.connection = setup.source().connection();
    this.prefix = setup.source().prefix();
    this.repository = setup.target().repository();
    this.clock = setup.target().writing().clock();
    this.requests = requests;
    this.supervisor = supervisor;
    this.stopCondition = stopCondition;
    this.progress = progress;
    this.writer = writer;
    this.memberList =
        new MemberRecorder(
            connection,
            repository,
            clock,
            writer::lineage,
            setup
                .duties()
                .backlog()
                .filter(any -> stopCondition == StopCondition.FOLLOW)
                .map(Backlog::location));
    // A base is also taken from a cluster without a majority, which cannot list its alarms.
    this.monitor =
        new BackupMonitor(
            repository.forCluster(Optional.of(setup.owner().cluster())),
            stopCondition == StopCondition.BASE ? () -> false : CorruptAlarm.of(connection, prefix),
            describeSource(setup),
            clock,
            setup.listener());
    boolean comparable =
        setup.source().ofMembers().isPresent() && prefix.isEmpty() && !connection.isKine();
    this.guard =
        new MemberGuard(
            connection,
            repository,
            writer.lineage(),
            comparable ? Optional.of(setup.target().flush().hashes()) : Optional.empty(),
            clock,
            monitor::auditSoon);
    this.comparisons =
        new SnapshotComparisonScheduler(
            repository, setup.duties().comparisonDirectory(), clock, guard::snapshotCompared);
  }

  private static String describeSource(AgentSetup setup) {
    return setup.target().holder().host()
        + " "
        + setup.owner().endpoints().stream().map(String::valueOf).sorted().toList();
  }

  /**
   * Works until the goal is reached or the agent is stopped.
   *
   * @param restarts of the whole run; failed writes are repeated accordingly
   * @throws BackupDamagedException if the agent has to leave this lineage
   */
  void run(Restarts restarts) throws IOException, InterruptedException {
    monitor.start();
    if (prefix.isEmpty()) {
      memberList.start();
    }
    if (stopCondition == StopCondition.FOLLOW && writer.resumeFrom().end().isPresent()) {
      comparisons.compareSoon(writer.lineage());
    }
    writeAndServeRequests(restarts);
    if (stopCondition != StopCondition.FOLLOW && !mustEnd()) {
      if (prefix.isEmpty()) {
        memberList.finish();
      }
      comparisons.finish(supervisor::isStopped);
      monitor.finish();
    }
    Optional<BackupDamagedException> damage = monitor.damage(writer.lineage());
    if (damage.isPresent()) {
      throw damage.get();
    }
    if (stopCondition != StopCondition.FOLLOW) {
      guard.requireScanned();
    }
  }

  private void writeAndServeRequests(Restarts restarts) throws IOException, InterruptedException {
    Optional<BaseRequestListener> listening =
        setup.duties().servesRequests()
            ? Optional.of(
                new BaseRequestListener(
                    repository, writer.lineage(), setup.target().holder(), requests))
            : Optional.empty();
    try {
      write(restarts);
    } catch (LodestoneException e) {
      Damage damage = Damage.orRethrow(e);
      repository.damage().record(repository.log(writer.lineage()), damage);
      throw new BackupDamagedException(writer.lineage(), damage.message());
    } finally {
      listening.ifPresent(BaseRequestListener::close);
    }
  }

  void requestAudit() {
    monitor.auditSoon();
  }

  void requestMemberComparison() {
    guard.compareSoon();
  }

  /** Starts the checks that follow a durable base. */
  void baseTaken(Lineage lineage) {
    OptionalWrites.tryWrite("the repair", LOG::warn, () -> guard.baseTaken(lineage));
    if (stopCondition == StopCondition.FOLLOW) {
      requestMemberComparison();
    }
    OptionalWrites.tryWrite("the owner", LOG::warn, () -> setup.ownership().record(lineage));
    monitor.watch(lineage);
    monitor.auditSoon();
    comparisons.compareSoon(lineage);
  }

  private BackupSession.Chore writerCheck() {
    return new BackupSession.Chore(
        requests.writerCheck()::get,
        () -> {
          requests.writerCheck().set(false);
          writer.checkNotFenced();
          setup.listener().confirmedAsWriter();
        });
  }

  private boolean mustEnd() {
    return supervisor.isStopped() || monitor.damage(writer.lineage()).isPresent();
  }

  private void write(Restarts restarts) throws IOException, InterruptedException {
    try (SourceHashScheduler hashScheduler = newHashScheduler();
        BackgroundBases bases =
            new BackgroundBases(
                writer,
                requests.bases(),
                this::backgroundSnapshots,
                setup.target().baseBytesPerSecond(),
                this::baseFailed)) {
      writer.retryWith(
          supervisor.inPlace(
              setup.duties().spoolsDuringOutages() ? Restarts.ALL : restarts,
              this::mustEnd,
              failure -> {
                setup.listener().storeFailed(FailureText.reason(failure));
                bases.refuse(failure);
              }));
      Optional<ResumePosition.End> end = writer.resumeFrom().end();
      long revision = end.map(ResumePosition.End::revision).orElse(0L);
      LOG.atInfo()
          .addKeyValue("lineage", writer.lineage())
          .addKeyValue("revision", revision)
          .log("appending to the log");
      progress.resume(writer.lineage(), revision);
      if (end.isPresent()) {
        monitor.watch(writer.lineage());
        if (stopCondition != StopCondition.CATCH_UP) {
          monitor.auditSoon(); // A catch-up ends soon, with an audit.
        }
      }
      if (!uploadBacklog()) {
        return;
      }
      BackupSession session;
      Start start = start();
      readsAllMembers = start.members().equals(connection);
      Optional<Reason> firstBase = start.base();
      firstBase.ifPresent(reason -> bases.yieldToStream());
      long compacted = firstBase.isEmpty() ? compactRevision(start.members()) : -1;
      Instant asked = clock.instant();
      long target = target(start.members());
      if (stopCondition != StopCondition.FOLLOW) {
        // It begins only now, so that it covers every revision up to the target.
        guard.startScan(writer.end().isEmpty());
      }
      try (RevisionStream stream =
          firstBase.isPresent()
              ? replaceBacklog(
                  openFirstBase(start.members(), firstBase.get()),
                  Checkpoint.beforeBase(start.members().endpoints()))
              : openAfterLog(start.members())) {
        if (firstBase.isEmpty() && stopCondition == StopCondition.FOLLOW) {
          requestBaseIfUsersChanged(start.members());
        }
        session = session(stream, hashScheduler, bases);
        session.storeCompactionAtTarget(compacted);
        (firstBase.isPresent() ? session.awaitBase() : session).run(stopCondition, target);
        session.storeTimeIfUnchanged(target, asked);
      }
      if (stopCondition != StopCondition.FOLLOW) {
        guard.finishScan(this::mustEnd);
      }
      while (isBaseDue(session) && awaitConclusiveVote()) {
        Reason wanted = bases.yieldToStream();
        EtcdConnection trusted = guard.connectForStream();
        target = target(trusted);
        try (RevisionStream stream =
            openNextBase(trusted, writer.lineage(), progress.durable(), wanted)) {
          session = session(stream, hashScheduler, bases).awaitBase();
          session.run(stopCondition, target);
        }
      }
      if (stopCondition != StopCondition.FOLLOW && !mustEnd()) {
        hashScheduler.finish();
      }
    }
  }

  /** Covers the time between the comparison at the start and the opening of the stream. */
  private void requestBaseIfUsersChanged(EtcdConnection members)
      throws IOException, InterruptedException {
    if (reasons(members).haveUsersChanged(writer.lineage())) {
      CompletableFuture<Boolean> unused = requests.requestSnapshot(Reason.AUTH_CHANGED);
    }
  }

  /** The compact revision, if only this run can record it; else -1. */
  private long compactRevision(EtcdConnection members) throws InterruptedException {
    return stopCondition == StopCondition.CATCH_UP && prefix.isEmpty() && !members.isKine()
        ? new CompactionProbe(members).compactRevision()
        : -1;
  }

  /** The revision that a stream from these members has to reach. */
  private long target(EtcdConnection members) {
    return stopCondition == StopCondition.CATCH_UP ? reasons(members).head() : Long.MAX_VALUE;
  }

  /** Where the first stream comes from, and why it begins with a base, if it does. */
  private record Start(EtcdConnection members, Optional<Reason> base) {}

  /**
   * A log that can simply continue does not wait for the comparison of the members. A scan of their
   * keys can take minutes, so it runs beside the stream.
   */
  private Start start() throws IOException, InterruptedException {
    boolean follows = stopCondition == StopCondition.FOLLOW;
    if (follows) {
      guard.start();
    }
    if (follows && !guard.hasFindings() && firstBase(connection).isEmpty()) {
      guard.compareSoon();
      return new Start(connection, Optional.empty());
    }
    guard.compareIfQuick();
    EtcdConnection trusted = guard.connectForStream();
    Start start = new Start(trusted, firstBase(trusted));
    if (follows && start.base().isEmpty()) {
      guard.compareSoon(); // Otherwise the end of the base starts it.
    }
    return start;
  }

  /** The stream keeps collecting changes while the members are asked. */
  private boolean confirmNewTimeline(long revision, Optional<RevisionRecord> lastChange)
      throws IOException, InterruptedException {
    HistoryVote.Evidence evidence =
        firstBaseDiverges ? HistoryVote.Evidence.READ : HistoryVote.Evidence.WATCH;
    firstBaseDiverges = false;
    if (setup.source().ofMembers().isEmpty() || connection.isKine()) {
      return true;
    }
    Optional<RevisionRecord> change =
        prefix.isPresent() || revision == 0
            ? Optional.empty()
            : lastChange.or(() -> BaseReasons.lastChange(repository, writer.lineage(), revision));
    return guard.confirmNewTimeline(new LogEnd(revision, change, prefix, evidence), this::mustEnd);
  }

  /**
   * Waits while too few members answer to decide on a new timeline; a one-shot backup fails
   * instead. Returns false if the term has to end.
   */
  private boolean awaitConclusiveVote() throws InterruptedException {
    Backoff pauses = Backoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(30));
    while (!mustEnd()) {
      Optional<LodestoneException> obstacle = guard.repeatInconclusiveVote();
      if (obstacle.isEmpty()) {
        return true;
      }
      if (stopCondition != StopCondition.FOLLOW) {
        throw obstacle.get();
      }
      String reason = FailureText.reason(obstacle.get());
      LOG.atWarn()
          .addKeyValue("reason", reason)
          .addKeyValue("hint", obstacle.get().hint())
          .log("the backup waits for more members");
      setup.listener().baseFailed(reason);
      supervisor.pause(pauses.next());
    }
    return false;
  }

  private Optional<Reason> firstBase(EtcdConnection from) throws IOException, InterruptedException {
    Optional<Long> end = writer.end().map(ResumePosition.End::revision);
    if (end.isEmpty()) {
      return Optional.of(Reason.INITIAL);
    }
    return guard.isRepairing()
        ? Optional.of(reasons(from).ofRepair(end.get()))
        : reasons(from).toBeginWith(stopCondition, writer.lineage(), end.get());
  }

  private RevisionStream openFirstBase(EtcdConnection members, Reason reason)
      throws IOException, InterruptedException {
    firstBaseDiverges = reason == Reason.DIVERGED;
    Optional<AgentSetup.SnapshotOpener> overlapping = setup.source().overlapped();
    return overlapping.isPresent() && !firstBaseDiverges && !connection.isKine()
        ? overlapping.get().open(members, reason, writer, progress)
        : sourceOf(members).openAtBase(reason);
  }

  private RevisionStream openNextBase(
      EtcdConnection trusted, Lineage lineage, long revision, Reason wanted)
      throws IOException, InterruptedException {
    readsAllMembers = trusted.equals(connection);
    Reason reason =
        guard.isRepairing()
            ? reasons(trusted).ofRepair(revision)
            : reasons(trusted).ofRequested(lineage, revision);
    firstBaseDiverges = reason == Reason.DIVERGED;
    return replaceBacklog(
        sourceOf(trusted).openAtBase(reason == Reason.REQUESTED ? wanted : reason),
        Checkpoint.beforeBase(trusted.endpoints()));
  }

  private RevisionStream openAfterLog(EtcdConnection members)
      throws IOException, InterruptedException {
    ResumePosition.End end = writer.end().orElseThrow();
    Optional<RevisionRecord> last =
        stopCondition == StopCondition.FOLLOW
            ? BaseReasons.lastChange(repository, writer.lineage(), end.revision())
            : Optional.empty();
    return replaceBacklog(
        sourceOf(members).openAfter(end.revision(), end.leases().keySet()),
        Checkpoint.after(members.endpoints(), end, last));
  }

  /** Returns false if the term has to end, and leave the rest of the backlog to the next one. */
  private boolean uploadBacklog() throws IOException, InterruptedException {
    Optional<Backlog> waiting = setup.duties().backlog().filter(Backlog::isWaiting);
    if (waiting.isEmpty()) {
      return true;
    }
    waiting.get().upload(repository, writer, progress, this::mustEnd);
    return !mustEnd();
  }

  /** Drops the backlog of earlier streams. A continuous backup keeps that of the new one. */
  private RevisionStream replaceBacklog(RevisionStream stream, Checkpoint start) {
    Optional<Backlog> backlog = setup.duties().backlog();
    backlog.ifPresent(Backlog::discard);
    return backlog.isPresent() && stopCondition == StopCondition.FOLLOW
        ? backlog.get().protect(stream, start, writer)
        : stream;
  }

  private RevisionSource sourceOf(EtcdConnection members) {
    return members.equals(connection)
        ? setup.source().changes()
        : setup.source().ofMembers().orElseThrow().apply(members);
  }

  /** For one decision, which reads the end of the log several times. */
  private BaseReasons reasons(EtcdConnection from) {
    return new BaseReasons(from, repository.forReport(), prefix);
  }

  /** Empty while a snapshot needs a new stream, because the members have to be chosen again. */
  private Optional<RevisionSource> backgroundSnapshots() {
    return setup
        .source()
        .snapshots()
        .filter(source -> readsAllMembers && !guard.hasFindings() && !connection.isKine());
  }

  private void baseFailed(BaseQueue.Job job, Exception failure) {
    if (job.synthesisDirectory().isEmpty()) {
      setup.listener().baseFailed(FailureText.reason(failure));
    }
    if (failure instanceof LodestoneException known) {
      Damage.of(known)
          .ifPresent(
              damage ->
                  repository.damage().recordIfNeeded(repository.log(writer.lineage()), damage));
      requestAudit();
    }
  }

  private boolean isBaseWanted() {
    return (requests.bases().isSnapshotDue() && backgroundSnapshots().isEmpty())
        || guard.needsNewStream();
  }

  private boolean isBaseDue(BackupSession before) {
    if (before.needsBase()) {
      LOG.atWarn().log("the clock was set back, or was running ahead; taking a base");
    }
    return before.needsBase()
        || before.hasRefusedTimeline()
        || (stopCondition == StopCondition.FOLLOW ? isBaseWanted() : guard.needsNewStream());
  }

  /**
   * Makes the scheduler for hash requests. With a prefix, it requests none, since etcd hashes only
   * the complete keyspace.
   */
  private SourceHashScheduler newHashScheduler() throws IOException {
    SourceHashPolicy hashes = setup.target().flush().hashes();
    SourceHashRecorder recorder =
        new SourceHashRecorder(connection, repository, clock, hashes.maxBytes());
    Optional<Duration> interval = prefix.isEmpty() ? hashes.interval() : Optional.empty();
    Optional<SourceHash> last =
        interval.isPresent()
            ? new SourceHashes(repository.forReport().log(writer.lineage())).newestComparable()
            : Optional.empty();
    Optional<Duration> sinceLast = last.map(hash -> Duration.between(hash.at(), clock.instant()));
    return new SourceHashScheduler(recorder, interval, sinceLast);
  }

  private BackupSession session(
      RevisionStream stream, SourceHashScheduler hashScheduler, BackgroundBases bases) {
    return new BackupSession(
        stream,
        writer,
        setup.target().flush(),
        progress,
        hashScheduler,
        this::mustEnd,
        this::isBaseWanted,
        writerCheck(),
        this::confirmNewTimeline,
        bases,
        System::nanoTime);
  }

  @Override
  public void close() {
    try (memberList;
        monitor;
        guard) {
      comparisons.close();
    }
  }
}
