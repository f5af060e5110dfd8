package io.lodestone.replica;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.replicapb.LeaseHolderChanges;
import io.lodestone.concurrent.Backoff;
import io.lodestone.concurrent.Interrupts;
import io.lodestone.concurrent.Threads;
import io.lodestone.mvcc.rocks.DiskFullException;
import io.lodestone.replica.remedy.ReplicaRemedy;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.follow.LogFeed;
import io.lodestone.repository.lineage.Succession;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.lineage.Successor;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.files.DiskReserveException;
import io.lodestone.revisions.leases.LeaseEndings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a standby's copy up to date from a backup repository. Failures of the repository are
 * retried without end once there is a copy to serve. {@link #resume} and {@link #run} are confined
 * to one thread; the other methods are thread-safe.
 *
 * <p>It goes on in another lineage only if that continues its own. So it stays where it is if the
 * cluster comes back empty, or is restored to an earlier point.
 */
@NullMarked
final class StandbyFollower implements SourceFollower, Promotable {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyFollower.class);
  private static final Duration POLL = Duration.ofMillis(400);
  private static final Duration LONGEST_RETRY = Duration.ofSeconds(5);

  /** With more revisions between the copy and a base, loading that base is quicker. */
  private static final long LONGEST_REPLAY = 1_000_000;

  /** A forced promotion gives the rest of the log up if nothing of it arrives for this long. */
  private static final Duration FORCED_PATIENCE = Duration.ofSeconds(2);

  /** How long a forced promotion waits for each piece of the backup after its point. */
  private static final Duration FORCED_READ_PATIENCE = Duration.ofSeconds(5);

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final StandbyOptions options;
  private final LazyRepository repository;
  private final StandbyCopy copy;
  private final RepositoryUpstream upstream;
  private final Listener audience;
  private final Clock clock;
  private final RevisionFloor floor;
  private final StandbyHolders holders;
  private volatile boolean lacksRest;
  private final Backoff backoff = Backoff.doubling(POLL, LONGEST_RETRY);
  private final CatchUpRequests requests = new CatchUpRequests();
  private Optional<LineageReading> reading = Optional.empty();
  private Optional<Damage> reported = Optional.empty();
  private long baseTriedAfterDamage;
  private volatile boolean loading;

  StandbyFollower(
      StandbyOptions options,
      LazyRepository repository,
      StandbyCopy copy,
      RepositoryUpstream upstream,
      Listener audience,
      Clock clock) {
    this.options = options;
    this.repository = repository;
    this.copy = copy;
    this.upstream = upstream;
    this.audience = audience;
    this.clock = clock;
    this.floor = new RevisionFloor(options.serving().dataDir());
    this.holders = new StandbyHolders(copy, upstream, this::newestLineage);
  }

  @Override
  public void resume() throws IOException {
    Optional<StandbyFile> stored = copy.stored();
    if (options.at().isEmpty() && stored.isPresent() && isWanted(stored.get())) {
      copy.reopen(stored.get());
      stored
          .get()
          .limit()
          .ifPresent(
              revision ->
                  LOG.atWarn().addKeyValue("revision", revision).log("the standby is paused"));
    }
  }

  /**
   * A standby that was started with a lineage stays in that lineage's successors after a restart.
   */
  private boolean isWanted(StandbyFile stored) {
    return options
        .lineage()
        .map(
            name ->
                name.equals(stored.lineage().toString()) || name.equals(stored.first().toString()))
        .orElse(true);
  }

  private LineageResolver resolver() throws IOException {
    return new LineageResolver(repository.get(), clock).naming(options.lineage());
  }

  /** Returns {@code first}, and the lineages that continue it one after another. */
  private List<Lineage> continuations(Lineage first) throws IOException {
    List<Lineage> chain = new ArrayList<>();
    Optional<Lineage> next = Optional.of(first);
    while (next.isPresent() && !chain.contains(next.get())) {
      chain.add(next.get());
      next =
          Successor.find(repository.get(), next.get())
              .filter(Successor::continues)
              .map(Successor::lineage);
    }
    return chain;
  }

  @Override
  public void run() throws IOException, InterruptedException {
    try {
      if (!copy.isLoaded()) {
        loadFirst();
      }
      while (!copy.hasEnded()) {
        requests.sleep(attempt());
      }
    } finally {
      copy.end();
      reading.ifPresent(LineageReading::close);
      requests.fail(requests.waiting(), new StoreException(ErrorCode.STOPPED));
    }
  }

  private void loadFirst() throws IOException, InterruptedException {
    if (options.at().isPresent()) {
      loadMoment(resolver().toRead(options.at().get()));
      return;
    }
    // A crash may have come between a new base and its record. The lineage and a pause still hold.
    Optional<StandbyFile> interrupted = copy.outdated().filter(this::isWanted);
    interrupted.ifPresent(copy::continueFrom);
    Lineage lineage =
        interrupted.isPresent()
            ? interrupted.get().lineage()
            : resolver().toRestore(RecoveryTarget.NEWEST).lineage();
    RepositorySource newest = new RepositorySource(repository.get(), lineage);
    try (LogFeed feed = new LogFeed(repository.get(), lineage)) {
      copy.load(copy.pace().equals(Pace.NEWEST) ? newest : newest.at(goal(feed, false).revision()));
    }
  }

  private void loadMoment(RepositorySource moment) throws IOException, InterruptedException {
    long revision = moment.revision();
    Optional<StandbyFile> same =
        copy.stored()
            .filter(
                file ->
                    file.lineage().equals(moment.lineage())
                        && file.limit().equals(OptionalLong.of(revision)));
    if (same.isPresent()) {
      copy.reopen(same.get());
    } else {
      copy.limitTo(revision);
      copy.load(moment.at(revision));
    }
  }

  /** Takes one step. Returns how long to wait before the next. */
  private Duration attempt() throws IOException, InterruptedException {
    List<CatchUpRequests.Request> waiting = requests.waiting();
    try {
      copy.requireRoom();
    } catch (DiskReserveException e) {
      return awaitRoom(e, waiting);
    }
    try {
      if (step(waiting)) {
        return Duration.ZERO;
      }
      backoff.reset();
      requests.complete(waiting);
      return POLL;
    } catch (DiskFullException | DiskReserveException | HarmNotAcceptedException e) {
      throw e;
    } catch (LodestoneException e) {
      return recover(e, waiting);
    } catch (IOException | UncheckedIOException e) {
      Interrupts.throwIfInterrupted(e);
      return recover(
          new LodestoneException(
              "the repository cannot be read: " + FailureText.of(e), "check the repository", e),
          waiting);
    }
  }

  /** The standby goes on serving, and can still be promoted. Returns how long to wait. */
  private Duration awaitRoom(DiskReserveException cause, List<CatchUpRequests.Request> waiting) {
    String fault = "the disk of " + options.serving().dataDir() + " has reached its reserve";
    report(Optional.of(fault));
    requests.fail(waiting, new LodestoneException(fault, "free up space on that disk", cause));
    return POLL;
  }

  /** Returns whether more is due. */
  private boolean step(List<CatchUpRequests.Request> waiting)
      throws IOException, InterruptedException {
    boolean ignoringDelay = waiting.stream().anyMatch(CatchUpRequests.Request::ignoringDelay);
    if (reading.isEmpty()) {
      return open(ignoringDelay);
    }
    LineageReading log = reading.get();
    log.refresh(Streams.findLast(waiting.stream()));
    BackupReplay.Progress progress = BackupReplay.Progress.HELD;
    if (!copy.pace().stopsAt(copy.engine().revision())) {
      log.replay().read();
      progress = copy.apply(log.replay(), ignoringDelay, clock.instant());
    }
    if (progress != BackupReplay.Progress.MORE && log.highestUsed() > copy.engine().revision()) {
      floor.raiseTo(log.highestUsed());
    }
    if (progress == BackupReplay.Progress.GAP) {
      load(goal(log.feed(), ignoringDelay));
      return true;
    }
    if (progress == BackupReplay.Progress.CAUGHT_UP && switchToSuccessor(log.takeNewSuccessor())) {
      return true;
    }
    if (log.isEndDue(progress)) {
      upstream.endsAt(log.feed().end());
    }
    upstream.troubled(Optional.empty());
    if (progress != BackupReplay.Progress.MORE) {
      reported = Optional.empty();
      boolean atEnd = progress == BackupReplay.Progress.CAUGHT_UP;
      report(log.successor().filter(next -> atEnd || !next.continues()).map(this::replaced));
    }
    return progress == BackupReplay.Progress.MORE;
  }

  private boolean open(boolean ignoringDelay) throws IOException, InterruptedException {
    copy.discardPartialRevision();
    Repository backups = repository.get();
    HistoryMatch.requireNoDifference(backups, copy.lineage(), copy.engine());
    LineageReading opened = new LineageReading(backups, copy.lineage(), copy.engine(), audience);
    reading = Optional.of(opened);
    long revision = copy.engine().revision();
    if (opened.feed().end().revision() - revision > LONGEST_REPLAY
        && !copy.pace().stopsAt(revision)) {
      LogFeed.Point goal = goal(opened.feed(), ignoringDelay);
      if (goal.baseRevision() - revision > LONGEST_REPLAY) {
        load(goal);
      }
    }
    return true;
  }

  /** Returns the point that the pace allows now, within the present lineage. */
  private LogFeed.Point goal(LogFeed feed, boolean ignoringDelay) throws IOException {
    Pace pace = copy.pace();
    LogFeed.Point due = feed.pointAt(ignoringDelay ? Instant.MAX : pace.horizon(clock.instant()));
    return pace.stopsAt(due.revision()) ? feed.pointAt(pace.limit().orElseThrow()) : due;
  }

  private void load(LogFeed.Point goal) throws IOException, InterruptedException {
    closeReading();
    if (goal.revision() <= copy.engine().revision()) {
      throw new LodestoneException(
          "lineage " + copy.lineage() + " lacks the revisions after " + copy.engine().revision(),
          "the standby goes on when a later base is due");
    }
    loading = true;
    try {
      copy.load(new RepositorySource(repository.get(), copy.lineage()).at(goal.revision()));
    } finally {
      loading = false;
    }
  }

  private void closeReading() {
    reading.ifPresent(LineageReading::close);
    reading = Optional.empty();
  }

  private boolean switchToSuccessor(Optional<Successor> successor) throws IOException {
    if (successor.isEmpty() || !mayFollow(successor.get())) {
      return false;
    }
    Lineage next = successor.get().lineage();

    LOG.atInfo()
        .addKeyValue("from", copy.lineage())
        .addKeyValue("to", next)
        .log("following the next lineage");
    closeReading();
    copy.switchTo(next);
    return true;
  }

  private boolean mayFollow(Successor successor) throws IOException {
    if (successor.continuity() == Successor.Continuity.BROKEN) {
      return false;
    }
    HistoryMatch match = HistoryMatch.of(repository.get(), successor.lineage(), copy.engine());
    return match == HistoryMatch.SAME || (match == HistoryMatch.UNKNOWN && successor.continues());
  }

  private String replaced(Successor successor) {
    return "lineage "
        + successor.lineage()
        + " does not continue "
        + copy.lineage()
        + ", as when a cluster comes back empty or is restored to an earlier point. The standby keeps its data, and does not follow";
  }

  private void report(Optional<String> fault) {
    if (fault.isPresent() && !fault.equals(upstream.fault())) {
      LOG.atError().addKeyValue("reason", fault.get()).log("the standby cannot advance");
    }
    upstream.faulty(fault);
  }

  /** Returns how long to wait before the next attempt. */
  private Duration recover(LodestoneException failure, List<CatchUpRequests.Request> waiting)
      throws IOException, InterruptedException {
    closeReading();
    if (copy.hasEnded()) {
      return Duration.ZERO;
    }
    try {
      if (avoid(failure)) {
        return POLL;
      }
    } catch (DiskFullException | DiskReserveException | HarmNotAcceptedException e) {
      throw e;
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      Interrupts.throwIfInterrupted(e);
      failure.addSuppressed(e);
    }
    if (upstream.status().getFault().isEmpty()) {
      LOG.atWarn()
          .addKeyValue("reason", failure.getMessage())
          .log("cannot read the repository; trying again");
    }
    upstream.troubled(Optional.ofNullable(failure.getMessage()));
    requests.fail(waiting, failure);
    return backoff.next();
  }

  /**
   * Reports a failure that waiting will not end, and tries a way around it. Returns whether one is
   * found.
   */
  private boolean avoid(LodestoneException failure) throws IOException, InterruptedException {
    if (failure instanceof UnreachableStoreException) {
      return false;
    }
    if (failure instanceof RefusedStoreException || !repository.isOpen()) {
      report(Optional.ofNullable(failure.getMessage()));
      return false;
    }
    try (LogFeed feed = new LogFeed(repository.get(), copy.lineage())) {
      Optional<Damage> damage = feed.damageOf(failure);
      if (damage.isEmpty() && Damage.of(failure).isPresent()) {
        return true; // The object was merged or has expired while it was read.
      }
      if (damage.isPresent() && !damage.equals(reported)) {
        reported = damage;
        repository.get().damage().record(repository.get().log(copy.lineage()), damage.get());
      }
      raiseFloor();
      Optional<Successor> successor =
          failure instanceof SourceMismatchException
              ? Optional.empty()
              : Successor.find(repository.get(), copy.lineage());
      if (switchToSuccessor(successor)) {
        return true;
      }
      report(successor.map(this::replaced).or(() -> Optional.ofNullable(failure.getMessage())));
      return damage.isPresent() && loadPastDamage(feed);
    }
  }

  /** Tries each base once, since a load that fails may have read all of it. */
  private boolean loadPastDamage(LogFeed feed) throws IOException, InterruptedException {
    LogFeed.Point goal = goal(feed, false);
    if (goal.revision() <= copy.engine().revision()
        || goal.baseRevision() == baseTriedAfterDamage) {
      return false;
    }
    baseTriedAfterDamage = goal.baseRevision();
    load(goal);
    return true;
  }

  @Override
  public void stop() {
    copy.end();
    requests.wake();
  }

  void pause() throws IOException {
    copy.pause();
  }

  void unpause() throws IOException {
    if (options.at().isPresent()) {
      throw new LodestoneException(
          "this server shows one moment, and follows nothing",
          "roll it forward, or start a standby that follows");
    }
    copy.unlimit();
    requests.wake();
  }

  /**
   * Goes on to {@code target}, whatever the delay, and pauses there. Returns once it is reached.
   */
  void rollForward(RecoveryTarget target) throws IOException, InterruptedException {
    long revision = revisionOf(target);
    copy.limitTo(revision);
    catchUp(false, PATIENCE);
    if (copy.engine().revision() != revision) {
      throw new LodestoneException(
          "the standby has stopped at revision "
              + copy.engine().revision()
              + ", not at "
              + revision,
          "look at its status: somebody may have paused or resumed it meanwhile");
    }
  }

  /**
   * Returns the leased keys whose holder changed after the revision at which the standby is paused.
   * Empty if it is not paused, or if the backup cannot be read within {@code budget}.
   */
  Optional<LeaseHolderChanges> holderChanges(Duration budget) throws InterruptedException {
    return copy.pace().limit().isPresent() ? holders.compare(budget) : Optional.empty();
  }

  private RepositorySource newestLineage() throws IOException {
    return new RepositorySource(
        repository.get(), requireNonNull(Iterables.getLast(continuations(copy.lineage()))));
  }

  /** Asks the last lineage that continues the standby's, then the ones before it. */
  private long revisionOf(RecoveryTarget target) throws IOException {
    List<Lineage> chain = continuations(copy.lineage());
    for (int i = chain.size() - 1; ; i--) {
      try {
        return new LineageResolver(repository.get(), clock)
            .naming(Optional.of(chain.get(i).toString()))
            .toRead(target)
            .revision();
      } catch (LodestoneException e) {
        if (i == 0 || e.getClass() != LodestoneException.class) {
          throw e;
        }
      }
    }
  }

  /** Waits as long as the follower makes progress, and fails as it does. */
  private void catchUp(boolean ignoringDelay, Duration patience) throws InterruptedException {
    AtomicLong seen = new AtomicLong(progress());
    requests.await(
        ignoringDelay, patience, () -> loading || seen.getAndSet(progress()) != progress());
  }

  private long progress() {
    return copy.engine().appliedIndex() + copy.engine().partsApplied();
  }

  /** A paused standby is promoted where it stands; any other first takes the rest of the log. */
  @Override
  public Handover handOver(boolean force) throws IOException, InterruptedException {
    try {
      catchUp(true, force ? FORCED_PATIENCE : PATIENCE);
    } catch (LodestoneException e) {
      if (!force) {
        throw new LodestoneException(
                "the standby cannot take the rest of the backup: " + e.getMessage(),
                "fix that, or force the promotion at revision " + copy.engine().revision(),
                e)
            .remediedBy(ReplicaRemedy.FORCE_PROMOTION);
      }
      lacksRest = true;
      LOG.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("promoting without the rest of the backup");
    }
    long highest = Math.max(floor.read(), upstream.repositoryRevision());
    Path directory = copy.handOver();
    requests.wake();
    return new Handover(directory, highest);
  }

  /** A standby that is not paused stays behind only if it was promoted without the rest. */
  @Override
  public Optional<LeaseEndings> endLeases(boolean force) throws IOException, InterruptedException {
    if (copy.pace().limit().isPresent()) {
      return Optional.of(holders.endChanged(force ? FORCED_READ_PATIENCE : PATIENCE));
    }
    return lacksRest && upstream.repositoryRevision() > copy.engine().revision()
        ? Optional.of(holders.endAll())
        : Optional.empty();
  }

  private void raiseFloor() throws IOException {
    floor.raiseTo(new RepositorySource(repository.get(), copy.lineage()).usedRevisions().highest());
  }

  /** Writes on a thread of its own, since the repository may be lost together with the cluster. */
  @Override
  public void promoted(long revision, long startRevision, long clusterId) {
    Lineage lineage = copy.lineage();
    OptionalWrites.Write record =
        () -> {
          if (startRevision > revision) {
            ClusterStart start = new ClusterStart(lineage, revision, startRevision);
            new RepositorySource(repository.get(), lineage).recordStart(start, LOG::warn);
          }
          Successions.NewCluster store =
              new Successions.NewCluster(
                  Succession.Cause.PROMOTION,
                  lineage,
                  clusterId,
                  startRevision,
                  OptionalLong.of(revision),
                  0);
          new Successions(repository.get()).record(store, clock.instant());
        };
    Threads.daemon(
            "standby-record-promotion",
            () -> OptionalWrites.tryWrite("the promotion", LOG::warn, record))
        .start();
  }
}
