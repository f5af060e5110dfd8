package io.lodestone.backup.daemon;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.AgentListener;
import io.lodestone.backup.Backlog;
import io.lodestone.backup.Backup;
import io.lodestone.backup.RetrySupervisor;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ScheduledTask;
import io.lodestone.backup.deletions.DeletionAlarm;
import io.lodestone.backup.files.FileKeeper;
import io.lodestone.backup.files.InstallationRecorder;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.backup.metrics.Notice;
import io.lodestone.backup.notify.Notifier;
import io.lodestone.backup.status.CertificateExpiry;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.TlsOptions;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.FencedException;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.FullRepository;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSilence;
import io.lodestone.repository.write.Writers;
import io.lodestone.restore.machine.Machine;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up one cluster on a thread of its own. The worker waits for its turn to write, runs a
 * {@link Backup} until that fails, pauses, and starts again with new connections.
 *
 * <p>To get its turn, the worker needs the {@link AgentLease}, and asks the source cluster for it
 * until the cluster grants it. If another agent held the lease at first, that agent has ended or
 * lost the lease by then, and the worker takes over the repository at once. If nobody held the
 * lease, somebody may still be writing without one, such as {@code backup run}. So the worker then
 * also waits as long as the heartbeat of the repository's present writer is recent.
 *
 * <p>Confined to that thread, except for {@link #stop} and the scheduled tasks and inspections,
 * which have threads of their own.
 */
final class ClusterWorker {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterWorker.class);
  private static final Duration ASK_EVERY = Duration.ofSeconds(1);

  /** Adds to the time of a takeover. A poll is one read, without a consensus round. */
  private static final Duration LEASE_POLL = Duration.ofMillis(250);

  private static final Duration MEMBER_POLL = Duration.ofSeconds(2);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

  /** Short, so that a member that hangs does not cost the lease. */
  private static final Duration LEASE_TIMEOUT = Duration.ofMillis(1_500);

  private final ClusterSettings plan;
  private final WriterIdentity holder;
  private final FollowOptions follow;
  private final ClusterMetrics metrics;
  private final Schedules schedules;
  private final Clock clock;
  private final RepositoryOpener door;
  private final EndpointResolver members;
  private final ClusterTaskQueue tasks;
  private final ScheduledInspections inspections;
  private final Notifier notifier;
  private final RollbackWatcher rollbacks;
  private final Thread thread;
  private final Optional<MoveWatcher> move;
  private final RetrySupervisor supervisor = new RetrySupervisor(LONGEST_PAUSE);
  private volatile Optional<Backup> current = Optional.empty();

  private volatile Optional<Long> reachedHistory = Optional.empty();

  /** Made once the repository's location is known. */
  private Optional<Backlog> backlog = Optional.empty();

  ClusterWorker(
      ClusterSettings plan,
      WriterIdentity holder,
      FollowOptions follow,
      ClusterMetrics metrics,
      Schedules schedules,
      Clock clock) {
    this(plan, holder, follow, Optional.empty(), metrics, schedules, clock, worker -> {});
  }

  /**
   * @param moved replaces this worker once the clients use the cluster of {@code moves-to}
   */
  ClusterWorker(
      ClusterSettings plan,
      WriterIdentity holder,
      FollowOptions follow,
      Optional<SeenEntries> seen,
      ClusterMetrics metrics,
      Schedules schedules,
      Clock clock,
      Replacement moved) {
    this.plan = plan;
    this.holder = holder;
    this.follow = follow;
    this.metrics = metrics;
    this.schedules = schedules;
    this.clock = clock;
    this.door = new RepositoryOpener(plan, metrics);
    this.members = new EndpointResolver(plan, clock);
    TaskActions work =
        new TaskActions(
            plan, members::source, holder, door, follow.spoolDirectory(), metrics, clock);
    this.tasks =
        new ClusterTaskQueue(plan, work, new TaskHistory(plan, door, metrics, clock), metrics);
    this.inspections =
        new ScheduledInspections(
            plan,
            members::inspected,
            door,
            metrics,
            schedules,
            clock,
            () -> current.ifPresent(Backup::requestMemberComparison));
    this.notifier =
        new Notifier(plan.notifications(), plan.name(), holder.agentId(), metrics, clock);
    this.rollbacks =
        new RollbackWatcher(
            plan,
            seen,
            door,
            text -> notifier.notice(Notice.ROLLED_BACK, text, Optional.empty()),
            clock);
    this.move =
        plan.movesTo().map(other -> new MoveWatcher(plan, door, clock, () -> moved.replace(this)));
    this.thread = Threads.daemon("agent-" + plan.name(), this::run);
  }

  /** Ends a worker, and starts another one in its place. */
  interface Replacement {
    void replace(ClusterWorker worker) throws InterruptedException;
  }

  ClusterSettings plan() {
    return plan;
  }

  /** The history of the cluster that this worker has reached last. */
  Optional<Long> history() {
    return reachedHistory;
  }

  /** How the cluster is reached now. */
  ClientOptions source() {
    return members.source();
  }

  /** Queues a task outside of its schedule. */
  void runNow(ScheduledTask task) {
    tasks.announce(task);
  }

  void requestAudit() {
    current.ifPresent(Backup::requestAudit);
  }

  void start() {
    metrics.scheduled(plan.schedules());
    inspections.start();
    notifier.start();
    thread.start();
    move.ifPresent(MoveWatcher::start);
  }

  /** Asks the worker to flush all complete revisions, revoke the lease and end. Returns at once. */
  void stop() {
    supervisor.stop();
    move.ifPresent(MoveWatcher::close);
    current.ifPresent(Backup::stop);
  }

  /** Waits until the worker has ended after {@link #stop}. */
  void join() throws InterruptedException {
    thread.join();
  }

  /** The same for {@code timeout} at most. */
  void join(Duration timeout) throws InterruptedException {
    TimeUnit.NANOSECONDS.timedJoin(thread, timeout.toNanos());
  }

  private boolean isStopped() {
    return supervisor.isStopped();
  }

  private void run() {
    // An agent that waits for its turn keeps its files too, since each machine has its own.
    FileKeeper keeper =
        new FileKeeper(Path.of("/"), plan.files(), plan.source().endpoints(), holder.host(), clock);
    InstallationRecorder recorder = new InstallationRecorder(Machine.local(), plan.source(), clock);
    Optional<ScheduledExecutorService> keeping =
        plan.files().isEmpty() && !recorder.isNeededFor(plan.files())
            ? Optional.empty()
            : Optional.of(FileKeeper.repeat(Duration.ZERO, () -> keepFiles(recorder, keeper)));
    keeping.ifPresent(timer -> onNewPassword(timer, () -> keepFiles(recorder, keeper)));
    ScheduledExecutorService certificates =
        Executors.newSingleThreadScheduledExecutor(
            Threads.daemons("agent-" + plan.name() + "-certificates"));
    if (plan.source().tls().hasSettings()) {
      PeriodicTasks.withFixedDelay(
          certificates, Duration.ZERO, Duration.ofMinutes(10), this::checkCertificates);
    }
    try (notifier;
        tasks;
        inspections;
        rollbacks;
        DiskMonitor disks = new DiskMonitor(plan, follow.spoolDirectory(), metrics);
        RepairDelivery repairs = new RepairDelivery(plan, door, metrics, clock)) {
      disks.start();
      repairs.start();
      rollbacks.start();
      while (!isStopped()) {
        supervisor.run(RetrySupervisor.Restarts.ALL, this::takePart, this::reportRestart);
      }
    } catch (IOException e) {
      throw new IllegalStateException("the supervisor restarts after every failure", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      backlog.ifPresent(Backlog::close);
      keeping.ifPresent(ScheduledExecutorService::shutdownNow);
      certificates.shutdownNow();
    }
  }

  /**
   * A new password reaches the backup within seconds. Its file must be kept as soon, or a recovered
   * agent would get the old one and could not log in.
   */
  private void onNewPassword(ScheduledExecutorService timer, Runnable task) {
    plan.source()
        .credentials()
        .ifPresent(
            login -> {
              AtomicReference<String> last = new AtomicReference<>(login.password());
              PeriodicTasks.withFixedDelay(
                  timer,
                  ASK_EVERY,
                  () -> {
                    String now = login.password();
                    if (!now.equals(last.getAndSet(now))) {
                      task.run();
                    }
                  });
            });
  }

  /** Notifies once a day, and ends the alert soon after a renewal. */
  private void checkCertificates() {
    TlsOptions tls = plan.source().tls();
    Instant now = clock.instant();
    List<String> warnings = CertificateExpiry.warnings(tls.certificateFile(), tls.caFile(), now);
    if (warnings.isEmpty()) {
      metrics.clearNotice(Notice.CERTIFICATE_EXPIRY);
    }
    if (metrics
        .lastNotice(Notice.CERTIFICATE_EXPIRY)
        .filter(now.minus(Duration.ofDays(1))::isBefore)
        .isPresent()) {
      return;
    }
    for (String warning : warnings) {
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("reason", warning)
          .log("a certificate needs renewal");
      notifier.notice(
          Notice.CERTIFICATE_EXPIRY, warning + "; " + CertificateExpiry.HINT, Optional.empty());
    }
  }

  private void keepFiles(InstallationRecorder recorder, FileKeeper keeper) {
    if (recorder.isNeededFor(plan.files())) {
      recorder.update();
    }
    if (plan.files().isEmpty()) {
      return;
    }
    try (ObjectStore store = door.open()) {
      if (!plan.createsRepository()) {
        Repository unused = door.repositoryIn(store);
      }
      keeper.tryToKeep(new FileSets(store, plan.repository().cipher()));
    } catch (IOException | LodestoneException e) {
      LOG.atDebug().setCause(e).log("cannot keep files; the worker itself reports the repository");
    }
  }

  private void reportRestart(Exception failure, Duration pause) {
    if (failure instanceof FencedException) {
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("reason", FailureText.reason(failure))
          .log("another agent has taken over");
      return;
    }
    metrics.failed(FailureText.reason(failure));
    FailureLogging.log(LOG, failure)
        .addKeyValue("cluster", plan.name())
        .addKeyValue("nextTryInSeconds", Math.round(pause.toMillis() / 1000.0))
        .log("cannot back up now");
  }

  private void takePart() throws IOException, InterruptedException {
    try (ObjectStore store = door.openForLog()) {
      resumeBacklog(store);
      Repository repository = door.repositoryIn(store);
      rollbacks.check(repository);
      takePart(repository, members.resolve(repository));
    }
  }

  /**
   * Keeps recording changes if some wait already. It then asks the repository every second, so that
   * this agent is back before one that lacks these changes.
   */
  private void resumeBacklog(ObjectStore store) throws IOException {
    String location = store.location();
    if (backlog.isEmpty()) {
      backlog =
          Optional.of(
              new Backlog(
                  plan.name(), plan.prefix(), location, plan.repository().cipher(), follow, clock));
    }
    backlog
        .get()
        .resume(
            members.source(), lineage -> Optional.of(AgentLease.id(location, lineage.clusterId())));
    if (backlog.get().isWaiting()) {
      supervisor
          .inPlace(
              RetrySupervisor.Restarts.TRANSIENT,
              this::isStopped,
              failure -> metrics.failed(FailureText.reason(failure)))
          .run(() -> door.repositoryIn(store));
    }
  }

  private void takePart(Repository repository, ClientOptions source)
      throws IOException, InterruptedException {
    if (backlog.orElseThrow().isWaiting()) {
      try (EtcdConnection cluster = EtcdConnection.open(source)) {
        backlog
            .get()
            .uploadIfClusterIsGone(cluster, repository, holder, plan.writer(), this::isStopped);
      }
    }
    Duration quick = min(source.callTimeout(), LEASE_TIMEOUT);
    try (EtcdConnection connection = EtcdConnection.open(source);
        EtcdConnection forLease = EtcdConnection.open(source.withTimeouts(quick, quick));
        AgentLease lease =
            new AgentLease(
                forLease,
                repository.location(),
                plan.prefix(),
                "agent-" + plan.name() + "-lease",
                () -> current.ifPresent(Backup::requestWriterCheck))) {

      long history = Lineage.history(connection.clusterId(), plan.prefix());
      reachedHistory = Optional.of(history);
      Optional<TakeoverTimeout> takeover =
          awaitTurn(lease, repository, history, new StandbyCheck(plan, connection, repository));
      if (takeover.isPresent()) {
        reportFreshStart(repository, history);
        avoidNamesOfTheCopy(repository, history);
        try {
          write(connection, repository, lease, takeover.get());
        } catch (IOException | LodestoneException e) {
          if (FullRepository.isCauseOf(e)) {
            tasks.expireForSpace(history);
          }
          throw e;
        }
      }
    }
  }

  /** If the repository was emptied, its copy still has the lineages from before. */
  private void avoidNamesOfTheCopy(Repository repository, long clusterId)
      throws IOException, InterruptedException {
    if (plan.copyTo().isEmpty() || repository.newest(clusterId).isPresent()) {
      return;
    }
    Optional<Lineage> copied = new CopyLookup(plan, door).newestLineage(clusterId);
    if (copied.isPresent()) {
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("lineage", copied.get())
          .log("the repository has no backup, but its copy does; starting the next lineage");
      Writers.beginAfter(repository, copied.get());
    }
  }

  /** The backup still begins: an empty replacement is better than none. */
  private void reportFreshStart(Repository repository, long history) throws IOException {
    if (door.lacksExpectedBackup(repository, history)) {
      String text =
          "the repository at "
              + repository.location()
              + " has no backup of this cluster, so a new one begins; check whether it was swapped or emptied";
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("reason", text)
          .log("earlier backups are missing");
      notifier.notice(Notice.BACKUP_MISSING, text, Optional.empty());
    }
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /**
   * Waits until this agent may write, and returns how to take over the backup log; empty if the
   * worker was stopped before.
   */
  private Optional<TakeoverTimeout> awaitTurn(
      AgentLease lease, Repository repository, long history, StandbyCheck standby)
      throws IOException, InterruptedException {
    TakeoverTimeout takeover = TakeoverTimeout.WHEN_SILENT;
    while (!isStopped()) {
      switch (lease.tryAcquire()) {
        case GRANTED -> {
          lease.keepAlive();
          if (takeover.equals(TakeoverTimeout.FORCED)) {
            rollbacks.check(repository); // The check before the wait may be days old.
          }
          return Optional.of(takeover);
        }
        case REFUSED -> {
          // An agent requests the lease again once it writes. One that still waits must not get the
          // lease.
          return Optional.of(TakeoverTimeout.WHEN_SILENT);
        }
        case HELD -> {
          if (takeover.equals(TakeoverTimeout.WHEN_SILENT)) {
            standby.register();
            LOG.atInfo()
                .addKeyValue("cluster", plan.name())
                .addKeyValue("lease", lease.id())
                .log("another agent is backing up this cluster; waiting");
          }
          takeover = TakeoverTimeout.FORCED;
          metrics.standby("another agent has the lease");
          rollbacks.waiting(history);
          backlog.orElseThrow().discardIfOvertaken(repository);
          supervisor.progressed();
          supervisor.pause(LEASE_POLL);
        }
      }
    }
    return Optional.empty();
  }

  private void write(
      EtcdConnection connection, Repository repository, AgentLease lease, TakeoverTimeout takeover)
      throws IOException, InterruptedException {

    String waitingFor = "";
    WriterSilence silence = new WriterSilence();
    StandbyCheck standby = new StandbyCheck(plan, connection, repository);
    while (!isStopped()) {
      boolean waited = takeover.equals(TakeoverTimeout.FORCED) || !waitingFor.isEmpty();
      Backup backup =
          Backup.of(connection, repository)
              .named(plan.name())
              .configuredAt(plan.source().endpoints())
              .identity(holder)
              .watchingWriter(silence)
              .flush(plan.flush())
              .writing(plan.writer())
              .following(follow)
              .clock(clock)
              .ignoreLease(lease.id())
              .serveBaseRequests()
              .spoolDuringOutages()
              .sharingBacklog(backlog.orElseThrow())
              .withoutRetries();
      plan.prefix().ifPresent(backup::prefix);
      plan.baseUploadBytesPerSecond()
          .or(plan::uploadBytesPerSecond)
          .ifPresent(backup::baseUploadRate);
      if (!plan.comparesSnapshots()) {
        backup.withoutSnapshotComparison();
      }
      if (takeover.equals(TakeoverTimeout.FORCED)) {
        backup.takeOver();
      }
      try (Turn turn = new Turn(connection, repository, lease, waited)) {
        follow(backup.listener(turn));
        return;
      } catch (RepositoryHeldException e) {
        standby.check(e.holder());
        if (!waitingFor.equals(e.holder().toString())) {
          LOG.atInfo()
              .addKeyValue("cluster", plan.name())
              .addKeyValue("holder", e.holder())
              .log("another agent holds the repository; waiting");
        }
        waitingFor = e.holder().toString();
        metrics.standby(waitingFor);
        rollbacks.waiting(Lineage.history(connection.clusterId(), plan.prefix()));
        backlog.orElseThrow().discardIfOvertaken(repository);
        supervisor.pause(ASK_EVERY);
      } catch (FencedException e) {
        lease.abandon();
        throw e;
      }
    }
  }

  private void follow(Backup backup) throws IOException, InterruptedException {
    current = Optional.of(backup);
    if (isStopped()) {
      backup.stop();
    }
    try {
      backup.run();
    } finally {
      current = Optional.empty();
      tasks.end();
      schedules.remove(plan.name());
    }
  }

  /** Handles the events of the agent while it writes the backup log. */
  private final class Turn implements AgentListener, AutoCloseable {
    private final EtcdConnection connection;
    private final Repository repository;
    private final AgentLease lease;
    private final boolean waited;
    private final long history;
    private final AtomicBoolean storeFailing = new AtomicBoolean();

    /** The lineage, while it has no base and so nothing for the tasks to do. */
    private Optional<Lineage> withoutBase = Optional.empty();

    private Optional<Lineage> written = Optional.empty();
    private Optional<DeletionAlarm> alarm = Optional.empty();
    private final ScheduledExecutorService memberPolls =
        Executors.newSingleThreadScheduledExecutor(
            Threads.daemons("agent-" + plan.name() + "-endpoints"));

    /**
     * @param waited whether this agent had to wait for another one
     */
    Turn(EtcdConnection connection, Repository repository, AgentLease lease, boolean waited) {
      this.connection = connection;
      this.repository = repository;
      this.lease = lease;
      this.waited = waited;
      this.history = Lineage.history(connection.clusterId(), plan.prefix());
    }

    @Override
    public void writing(Lineage lineage, long revision) {
      lease.keepAlive();
      metrics.writing(lineage, revision);
      written = Optional.of(lineage);
      rollbacks.stoppedWaiting();
      Backup backup = current.orElseThrow();
      PeriodicTasks.withFixedDelay(memberPolls, MEMBER_POLL, () -> followMembers(backup));
      if (alarm.isEmpty()) {
        alarm =
            plan.deletions()
                .map(
                    policy ->
                        new DeletionAlarm(plan, policy, connection, repository, notifier, clock));
      }
      alarm.ifPresent(one -> one.writing(lineage, revision));
      if (waited) {
        metrics.tookOver();
      }
      if (revision > 0) {
        keepSchedules(lineage);
      } else {
        withoutBase = Optional.of(lineage);
      }
    }

    @Override
    public void confirmedAsWriter() {
      lease.keepAlive();
    }

    @Override
    public void awaitingBase() {
      metrics.awaitingBase();
    }

    @Override
    public void storing() {
      metrics.storing();
    }

    @Override
    public void storeFailed(String reason) {
      storeFailing.set(true);
      lease.suspend();
      metrics.storeFailed(reason);
      if (FullRepository.isCauseOf(reason)) {
        tasks.expireForSpace(history);
      }
    }

    @Override
    public void base(long revision) {
      metrics.base(revision);
      rollbacks.storedBase();
    }

    @Override
    public void baseFailed(String reason) {
      metrics.baseFailed(reason);
    }

    /**
     * Ends the run, so that the worker connects again. That would drop a spool, so it waits for the
     * store.
     */
    private void followMembers(Backup backup) {
      members.refresh(connection, repository);
      if (!storeFailing.get()
          && !Set.copyOf(members.source().endpoints()).equals(Set.copyOf(connection.endpoints()))) {
        backup.stop();
      }
    }

    private void keepSchedules(Lineage lineage) {
      tasks.begin(lineage.clusterId(), current.orElseThrow());

      plan.schedules()
          .forEach(
              (task, schedule) -> {
                if (task != ScheduledTask.INSPECT) {
                  schedules.add(
                      plan.name(),
                      task,
                      schedule,
                      since(task, lineage),
                      () -> tasks.announce(task));
                }
              });
    }

    /**
     * The time after which a task may have been missed: for bases, when the repository's last base
     * was taken.
     */
    private Instant since(ScheduledTask task, Lineage lineage) {
      Instant now = clock.instant();
      if (task != ScheduledTask.BASE) {
        return now;
      }
      try {
        return LogTail.newestBase(repository.log(lineage))
            .filter(base -> base.isBefore(now))
            .orElse(now);
      } catch (IOException | LodestoneException e) {
        LOG.atWarn()
            .setCause(e)
            .addKeyValue("cluster", plan.name())
            .log(
                "cannot tell when the last base was taken; a missed one waits for the next"
                    + " scheduled run");
        return now;
      }
    }

    @Override
    public void diverged(Lineage lineage) {
      metrics.diverged(lineage);
      written = Optional.of(lineage);
      alarm.ifPresent(one -> one.diverged(lineage));
    }

    @Override
    public void audited(BackupVerdict verdict) {
      metrics.audited(verdict);
    }

    @Override
    public void changed(RevisionRecord row) {
      alarm.ifPresent(one -> one.changed(row));
    }

    @Override
    public void complete(long revision) {
      metrics.complete(revision);
      alarm.ifPresent(one -> one.complete(revision));
    }

    @Override
    public void unchanged(Instant at) {
      metrics.unchanged(at);
    }

    @Override
    public void durable(long revision, Instant at, long waitingBytes) {
      supervisor.progressed();
      if (storeFailing.getAndSet(false)) {
        LOG.atInfo().addKeyValue("cluster", plan.name()).log("the repository takes writes again");
        lease.keepAlive();
      }
      written.ifPresent(lineage -> rollbacks.stored(repository, lineage, revision, at));
      metrics.durable(revision, at, waitingBytes);
      alarm.ifPresent(one -> one.durable(revision, at, waitingBytes));
      withoutBase.ifPresent(this::keepSchedules);
      withoutBase = Optional.empty();
    }

    @Override
    public void close() {
      memberPolls.shutdownNow();
      alarm.ifPresent(DeletionAlarm::close);
    }
  }
}
