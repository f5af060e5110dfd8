package io.lodestone.client.follow;

import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.DivergenceProbe;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.KeyspaceWatch;
import io.lodestone.client.SnapshotDownload;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.spool.PendingSnapshot;
import io.lodestone.client.spool.RevisionAssembler;
import io.lodestone.client.spool.Spool;
import io.lodestone.concurrent.Threads;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a watch over all keys open, whatever happens to the members, and writes its events to the
 * {@link Spool}. Runs on a thread of its own.
 *
 * <p>A broken watch resumes after the last complete revision, at the next member. If that is
 * impossible (compacted, another history, users changed), the stream needs a new snapshot. The
 * watcher first opens a watch at one member, and then downloads the snapshot from the same member,
 * so that no change between the two is missed. Connection failures are retried for ever; failures
 * that need a person end the stream.
 */
final class ResumingWatcher implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(ResumingWatcher.class);

  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int BASE_ATTEMPTS = 4;
  private static final int GAP_ATTEMPTS = 2;

  private final EtcdConnection connection;
  private final FollowOptions options;
  private final Clock clock;
  private final ScratchDirectory directory;
  private final Spool spool;
  private final PolledClusterState polled;
  private final ClusterStatePoller side;
  private final RevisionAssembler assembler;
  private final CompactionProbe compactions;
  private final WatchRetryPolicy retries;
  private final WatchFragmentationChoice deliveries = new WatchFragmentationChoice();
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** A change from before the stream, by which to recognize the history until the watch has one. */
  private Optional<RevisionRecord> known = Optional.empty();

  private int member;
  private Optional<Reason> baseDue;
  private Optional<SnapshotCapture> capture = Optional.empty();
  private Thread captureThread = Threads.daemon("not-started", () -> {});
  private int baseAttempts;
  private int files;

  private int gaps;

  /**
   * The revision at which the present watch began, until it is proved that this was above the
   * compact revision.
   */
  private Optional<Long> unproved = Optional.empty();

  private long reportedCompaction = -1;
  private boolean authChanged;

  /** Since when the cluster is known to be ahead of an idle watch, by {@code nanoTime}. */
  private Optional<Long> behindSince = Optional.empty();

  /** The watch cannot continue: the stream needs a base. */
  private static final class BaseNeeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    BaseNeeded(Reason reason) {
      super("a base is needed: " + reason, null, false, false);
      this.reason = reason;
    }
  }

  /**
   * @param baseDue why the stream begins with a base; empty to continue after {@code position}
   */
  public ResumingWatcher(
      EtcdConnection connection,
      FollowOptions options,
      Clock clock,
      ScratchDirectory directory,
      Spool spool,
      PolledClusterState polled,
      ClusterStatePoller side,
      Optional<Reason> baseDue,
      long position)
      throws IOException {
    this.connection = connection;
    this.options = options;
    this.clock = clock;
    this.directory = directory;
    this.spool = spool;
    this.polled = polled;
    this.side = side;
    this.baseDue = baseDue;
    this.assembler = new RevisionAssembler(spool);
    this.assembler.restartAfter(position);
    this.compactions = new CompactionProbe(connection);
    this.retries = new WatchRetryPolicy(connection);
  }

  /** Makes every connection check that the cluster has made this change. Call it before the run. */
  public void expect(RevisionRecord change) {
    known = Optional.of(change);
  }

  @Override
  public void run() {
    try {
      while (!isStopped()) {
        follow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      spool.fail(
          new LodestoneException(
              "cannot buffer changes in " + directory.path() + ": " + e.getMessage(),
              "give the spool a directory with free space",
              e));
    } catch (RuntimeException e) {
      spool.fail(e);
    } finally {
      captureThread.interrupt();
    }
  }

  void stop() {
    stopped.countDown();
  }

  private boolean isStopped() {
    return stopped.getCount() == 0;
  }

  private void follow() throws IOException, InterruptedException {
    try (KeyspaceWatch watch = begin()) {
      while (!isStopped()) {
        step(watch);
      }
    } catch (BaseNeeded e) {
      assembler.discardOpen();
      baseDue = Optional.of(reasonOf(e));
    } catch (LodestoneException e) {
      assembler.discardOpen();
      recover(e);
    }
  }

  /**
   * The reason for the next base. If a base is still being downloaded, it is discarded, and the
   * next one takes over its reason.
   */
  private Reason reasonOf(BaseNeeded need) {
    return capture
        .filter(running -> running.isRunning())
        .map(running -> running.base().reason())
        .orElse(need.reason);
  }

  private Endpoint member() {
    return connection.endpoints().get(member);
  }

  private KeyspaceWatch begin() throws IOException, InterruptedException {
    behindSince = Optional.empty();
    if (assembler.lastChange().isEmpty()
        && known.filter(new DivergenceProbe(connection)::contradicts).isPresent()) {
      known = Optional.empty();
      baseDue = Optional.of(Reason.DIVERGED);
    }
    if (baseDue.isPresent()) {
      return beginBase(baseDue.get());
    }
    long ahead = connection.revision() - assembler.complete();
    if (ahead < 0
        || assembler
            .lastChange()
            .filter(new DivergenceProbe(connection)::contradicts)
            .isPresent()) {
      throw new BaseNeeded(Reason.DIVERGED);
    }
    if (ahead > options.maxRevisionsBehind()) {
      throw new BaseNeeded(Reason.REQUESTED);
    }
    return watchAfter(assembler.complete(), ahead);
  }

  private KeyspaceWatch watchAfter(long revision, long ahead) throws InterruptedException {
    side.watchMember(member());
    unproved = Optional.of(revision + 1);
    return KeyspaceWatch.open(
        connection, member(), KeyRange.all(), revision + 1, deliveries.next(ahead), TIMEOUT);
  }

  private KeyspaceWatch beginBase(Reason reason) throws IOException, InterruptedException {
    captureThread.interrupt();
    captureThread.join();
    StatusResponse status = chooseMember();
    long armed = status.getHeader().getRevision();
    long epoch = polled.beginBase();
    reportedCompaction = -1;
    authChanged = false;
    side.followAuth(epoch);
    KeyspaceWatch watch = watchAfter(armed, 0);
    try {
      assembler.restartAfter(armed);
      StreamOrigin origin =
          new StreamOrigin(
              status.getHeader().getClusterId(),
              status.getHeader().getMemberId(),
              status.getVersion());
      beginCapture(new PendingSnapshot(reason, origin, armed, epoch, new CompletableFuture<>()));
    } catch (IOException | RuntimeException e) {
      watch.close();
      throw e;
    }
    baseDue = Optional.empty();
    return watch;
  }

  private void beginCapture(PendingSnapshot base) throws IOException {
    spool.appendBase(base);
    baseAttempts++;
    SnapshotDownload download =
        new SnapshotDownload(connection, member(), base.origin(), options.progress(), clock);
    Path file = directory.existingPath().resolve("base-" + files++ + ".db");
    SnapshotCapture begun =
        new SnapshotCapture(base, download, file, baseAttempts >= BASE_ATTEMPTS);
    capture = Optional.of(begun);
    captureThread = Threads.daemon(Thread.currentThread().getName() + "-snapshot", begun);
    captureThread.start();
    log.atInfo()
        .addKeyValue("reason", base.reason())
        .addKeyValue("member", member())
        .addKeyValue("revision", base.armedRevision())
        .log("taking a base");
  }

  /**
   * Chooses a voter that is not the leader, since the leader has enough other work; otherwise the
   * leader; otherwise a learner. A replica calls itself a learner and, unlike a learner of etcd,
   * serves watches and snapshots.
   */
  private StatusResponse chooseMember() {
    Optional<StatusResponse> fallback = Optional.empty();
    Optional<LodestoneException> failure = Optional.empty();
    int fallbackMember = member;
    for (int i = 0; i < connection.endpoints().size(); i++) {
      int candidate = (member + i) % connection.endpoints().size();
      try {
        StatusResponse status = connection.status(connection.endpoints().get(candidate));
        if (status.getLeader() == 0) {
          continue;
        }
        boolean leads = status.getLeader() == status.getHeader().getMemberId();
        if (!leads && !status.getIsLearner()) {
          member = candidate;
          return status;
        }
        if (leads || fallback.isEmpty()) {
          fallback = Optional.of(status);
          fallbackMember = candidate;
        }
      } catch (UnavailableException e) {
        failure = Optional.of(e);
      }
    }
    member = fallbackMember;
    Optional<LodestoneException> unreachable = failure;
    return fallback.orElseThrow(() -> unreachable.orElseGet(ResumingWatcher::noLeader));
  }

  private static LodestoneException noLeader() {
    return new UnavailableException(
        "none of the members has a leader", "check that the cluster has a quorum", true, null);
  }

  private void step(KeyspaceWatch watch) throws IOException, InterruptedException {
    Optional<WatchResponse> response = watch.poll(TICK);
    if (response.isPresent()) {
      take(response.get());
    }
    if (assembler.atBoundary() && polled.any()) {
      report(polled.take(assembler.complete()));
    }
    checkCapture();
    checkStall();
  }

  private void take(WatchResponse response) throws IOException {
    if (response.getCanceled()) {
      log.atWarn()
          .addKeyValue("position", assembler.complete())
          .addKeyValue("compactRevision", response.getCompactRevision())
          .log("the cluster compacted revisions before they were read");
      throw new BaseNeeded(Reason.COMPACTED);
    }
    if (response.getEventsCount() > 0) {
      proveStart();
      behindSince = Optional.empty();
      retries.succeeded();
      deliveries.eventReceived();
    }
    assembler.accept(response, clock.instant());
    polled.marked();
    gaps = assembler.atBoundary() && response.getEventsCount() > 0 ? 0 : gaps;
  }

  /**
   * A watch that starts exactly at the compact revision is accepted, but lacks the deletions of
   * that revision on servers before 3.4.34 and 3.5.16. So this checks that the start is above the
   * compact revision, which is read after the first event has arrived.
   */
  private void proveStart() {
    if (unproved.isEmpty()) {
      return;
    }
    long before = unproved.get() - 1;
    if (before > 0 && compactions.isCompactedPast(member(), before)) {
      throw new BaseNeeded(Reason.COMPACTED);
    }
    unproved = Optional.empty();
  }

  private void report(PolledClusterState.Seen seen) throws IOException {
    for (SideState lease : seen.leases()) {
      spool.append(lease);
    }
    if (seen.compacted() > reportedCompaction) {
      reportedCompaction = seen.compacted();
      spool.append(new Compaction(seen.compacted(), Compaction.NEVER.finished()));
    }
    spool.publish();
    authChanged |= seen.authChanged();
    if (seen.head().isPresent()) {
      compareWith(seen.head().get());
    }
  }

  private void compareWith(PolledClusterState.Head head) throws IOException {
    if (head.revision() > assembler.complete()) {
      behindSince = behindSince.or(() -> Optional.of(System.nanoTime()));
    } else {
      behindSince = Optional.empty();
    }
    if (head.revision() == assembler.complete() && head.at().isAfter(assembler.lastMark())) {
      assembler.mark(head.at());
      polled.marked();
      retries.upToDate();
    }
  }

  private void checkCapture() {
    if (capture.isEmpty() || capture.get().isRunning()) {
      return;
    }
    if (capture.get().isAbandoned()) {
      Reason reason = capture.get().base().reason();
      capture = Optional.empty();
      member = (member + 1) % connection.endpoints().size();
      throw new BaseNeeded(reason);
    }
    baseAttempts = 0;
    if (authChanged) {
      throw new BaseNeeded(Reason.AUTH_CHANGED);
    }
  }

  private void checkStall() {
    long limit = deliveries.timeout(options.stallTimeout()).toNanos();
    if (behindSince.isPresent() && System.nanoTime() - behindSince.get() > limit) {
      deliveries.stalled();
      throw new UnavailableException(
          "Watch on " + member() + " is stuck while the cluster has newer revisions",
          "check the member: it may be cut off or overloaded",
          false,
          null);
    }
  }

  /** Prepares another attempt after a pause, or gives up by throwing {@code failure}. */
  private void recover(LodestoneException failure) throws InterruptedException {
    if (isStopped()) {
      return;
    }
    if (!mayTryAgain(failure)) {
      throw failure;
    }
    if (deliveries.isExhausted()) {
      deliveries.eventReceived();
      baseDue = Optional.of(Reason.REQUESTED);
    }
    member = (member + 1) % connection.endpoints().size();
    awaitStop(retries.next(assembler.complete(), failure));
  }

  private void awaitStop(long millis) throws InterruptedException {
    if (stopped.await(millis, TimeUnit.MILLISECONDS)) {
      log.atDebug().log("stopped while waiting to resume");
    }
  }

  private boolean mayTryAgain(LodestoneException failure) {
    if (failure instanceof RevisionAssembler.MissingRevision) {
      gaps++;
      baseDue = gaps >= GAP_ATTEMPTS ? Optional.of(Reason.DIVERGED) : baseDue;
      return true;
    }
    return deliveries.isTooLarge(failure) || retries.mayCure(failure);
  }
}
