package io.lodestone.migrate;

import com.google.common.io.Closer;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.EtcdClusterSource;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.KineSource;
import io.lodestone.client.RetryingCalls;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.lockstep.HistorySynthesisOptions;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a migration from the last phase in its journal to the end. Used once. */
final class MigrationRun {
  private static final Logger log = LoggerFactory.getLogger(MigrationRun.class);
  private static final Duration USERS_INTERVAL = Duration.ofSeconds(10);
  private static final Duration LEASE_REFRESH = Duration.ofHours(1);
  private static final long POLL_MILLIS = 100;

  private final MigrationContext migration;
  private final MigrationOptions options;
  private final MigrationDirectory directory;
  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final Fence fence;
  private final boolean cutoverAtOnce;
  private final MigrationStateTracker tracker;

  MigrationRun(MigrationContext migration) {
    this.migration = migration;
    this.options = migration.options();
    this.directory = migration.directory();
    this.source = migration.source();
    this.destination = migration.destination();
    this.fence = migration.fence();
    this.cutoverAtOnce = migration.cutoverAtOnce();
    this.tracker = migration.tracker();
  }

  /**
   * Runs all remaining phases. When this returns, the clients have moved, and the way back is not
   * needed any more or was taken.
   */
  void advance() throws IOException, InterruptedException {
    MigrationState state = tracker.journal().state();
    if (state.opened()) {
      finish();
    } else if (source.isKine() && options.seed().isEmpty()) {
      Preflight.requireNoProblem(KineChecks.of(options));
    } else if (seedsLate(state)) {
      seedLate(options.seed().get(), Map.of());
    } else {
      seedEarly(state);
    }
  }

  /**
   * Whether the destination's data must be written late. Data that were completed late can be used
   * as they are, as long as the source is still fenced.
   */
  private boolean seedsLate(MigrationState state) {
    if (source.isKine()) {
      return true;
    }
    boolean wanted = options.lateSeed() || (state.late() && options.seed().isPresent());
    return wanted && !(state.late() && state.fenced() && state.seeded().isPresent());
  }

  private void seedEarly(MigrationState state) throws IOException, InterruptedException {
    try {
      if (state.seeded().isPresent()) {
        goOn(state);
      } else if (options.seed().isPresent()) {
        seed(options.seed().get());
      } else {
        synthesizeHistory(state);
      }
    } catch (SourceTooFastException e) {
      log.atWarn()
          .addKeyValue("writtenPerSecond", e.writtenPerSecond())
          .addKeyValue("replayedPerSecond", e.replayedPerSecond())
          .log("the source is too fast for the destination; switching to a late seed");
      Map<String, String> rates =
          Map.of(
              "writtenPerSecond",
              Long.toString(e.writtenPerSecond()),
              "replayedPerSecond",
              Long.toString(e.replayedPerSecond()));
      seedLate(options.seed().orElseThrow(), rates);
    }
  }

  private void seedLate(DestinationSeed seed, Map<String, String> rates)
      throws IOException, InterruptedException {
    MigrationState state = tracker.journal().state();
    boolean atOnce = cutoverAtOnce || state.fenced() || tracker.isAsked(MigrationRequest.CUTOVER);
    OfflineSeeding late = new OfflineSeeding(source, destination, fence, tracker);
    late.begin(rates);
    DestinationSeeding seeding = new DestinationSeeding(seed, tracker);
    if (state.phase().filter(phase -> phase.compareTo(Phase.SEED) >= 0).isPresent()) {
      late.stopDestination(migration.hooks(), options.hooks().stop());
      seeding.discard();
    }
    preflight(Optional.empty());
    tracker.enter(Phase.WATCH_SOURCE);
    try (RevisionStream stream =
            clusterSource(source, MigrationDirectory.SPOOL, () -> false)
                .openAtBase(Reason.INITIAL);
        OfflineDestinationWriter writer = seeding.destinationWriter()) {
      long last = late.follow(stream, writer, atOnce);
      tracker.enter(Phase.LATE_SEED);
      writer.finish();
      start();
      try (DestinationReplay replay = new DestinationReplay(sink());
          CutoverVerification verification = new CutoverVerification(migration, replay)) {
        requireAt(replay.revision(), last);
        replay.enterFence(FenceAndDrain.TIMEOUT);
        if (!source.isKine()) {
          verification.requireSameUsers(
              "do not change them while writers wait, then request the cutover again");
          verification.align(LeasesAndCompaction.of(source, replay.compactRevision()));
        }
        verification.prove(last);
        cutOver(new Cutover(migration, replay), replay);
      }
    }
  }

  private void preflight(Optional<String> forging) throws IOException, InterruptedException {
    tracker.enter(Phase.PREFLIGHT);
    tracker.checkRequests();
    Preflight.requireNoProblem(new Preflight(source, destination, options, forging).run());
  }

  /** Writes the base through the API of a destination that is already running. */
  private void synthesizeHistory(MigrationState state) throws IOException, InterruptedException {
    preflight(state.synthesizing());
    tracker.enter(Phase.WATCH_SOURCE);
    try (RevisionStream stream = sourceChanges().openAtBase(Reason.INITIAL);
        DestinationReplay replay = new DestinationReplay(sink())) {
      tracker.enter(Phase.SEED);
      long seeded = new CatchUpReplication(stream, replay, source::revision, tracker).takeBase();
      tracker.journal().record(Event.SEEDED, Map.of("revision", Long.toString(seeded)));
      follow(stream, replay, cutoverAtOnce);
    }
  }

  private void seed(DestinationSeed seed) throws IOException, InterruptedException {
    DestinationSeeding seeding =
        options.strategy().method() == MigrationMethod.BY_LOG
            ? DestinationSeeding.withPlaceholders(new LogShipping(migration).seed(), tracker)
            : new DestinationSeeding(seed, tracker);
    if (tracker.journal().state().phase().filter(MigrationRun::hasTouchedTargets).isPresent()) {
      seeding.discard();
    }
    preflight(Optional.empty());
    tracker.enter(Phase.WATCH_SOURCE);
    try (RevisionStream stream = sourceChanges().openAtBase(Reason.INITIAL)) {
      tracker.enter(Phase.SEED);
      seeding.write(stream);
      long seeded = tracker.journal().state().seeded().orElseThrow();
      try (RunningDestination started = startDestination()) {
        requireAt(started.revision(), seeded);
        follow(stream, started, cutoverAtOnce);
      }
    }
  }

  private RunningDestination startDestination() throws IOException, InterruptedException {
    if (LogShipping.isUnderWay(tracker.journal())) {
      LogShipping shipping = new LogShipping(migration);
      if (tracker.journal().last(Event.HANDING_OVER).isEmpty()) {
        return shipping.lead();
      }
      shipping.resumeHandOver();
    }
    start();
    return new DestinationReplay(sink());
  }

  /**
   * Whether an earlier run whose last phase was {@code phase} may have left directories of its own.
   */
  private static boolean hasTouchedTargets(Phase phase) {
    return phase == Phase.SEED;
  }

  private void start() throws IOException, InterruptedException {
    DestinationSeeding.startUnlessRunning(migration);
    DestinationSeeding.awaitStart(destination, options.timeout(), tracker);
    if (destination.clusterId() == source.clusterId()) {
      throw new LodestoneException(
          "the destination's endpoints belong to the source cluster",
          "use the endpoints of the cluster that was started on the new data");
    }
  }

  private static void requireAt(long found, long seeded) {
    if (found != seeded) {
      throw new LodestoneException(
          "the destination was seeded at revision " + seeded + " but is at " + found,
          "start it on the directories that were written, and keep other clients from"
              + " writing to it");
    }
  }

  private void goOn(MigrationState state) throws IOException, InterruptedException {
    try (RunningDestination started = startDestination()) {
      if (started instanceof DestinationReplay replay) {
        requireSameHistory(replay.sink(), state.seeded().getAsLong());
      }
      try (RevisionStream stream = sourceChanges().openAfter(started.revision())) {
        follow(stream, started, cutoverAtOnce || state.fenced());
      }
    }
  }

  /**
   * Fails if somebody has written to the destination, or if a lease has expired there, while no run
   * was active.
   */
  private void requireSameHistory(RevisionReplaySink sink, long seeded)
      throws IOException, InterruptedException {
    long reached = sink.revision();
    if (reached < seeded) {
      requireAt(reached, seeded);
    }
    long head = source.revision();
    if (reached > head) {
      throw wentAnotherWay("the destination is at revision " + reached + ", the source at " + head);
    }
    long compacted = new CompactionProbe(source).compactRevision();
    if (compacted >= reached) {
      return; // the source cannot say any more; following it will ask for a new base
    }
    sink.compact(compacted);
    if (migration.hashesInFence() && !migration.comparison().keysAt(reached).equal()) {
      throw wentAnotherWay("the destination's revision " + reached + " differs from the source's");
    }
  }

  private static LodestoneException wentAnotherWay(String what) {
    return new LodestoneException(
            what
                + ": a lease expired while the migration was not running, or another client wrote to it",
            "abort, and start over with a new migration directory and fresh data directories")
        .remediedBy(MigrationRemedy.ABORT, MigrationRemedy.DIRECTORY);
  }

  private void follow(RevisionStream stream, RunningDestination receiver, boolean atOnce)
      throws IOException, InterruptedException {
    try (SourceFollowing following = new SourceFollowing(migration, stream, receiver)) {
      Cutover cutover = new Cutover(migration, receiver); // loaded before writers wait
      following.run(atOnce);
      receiver.open();
      cutOver(cutover, receiver);
    }
  }

  /** Completes a cutover that an earlier run had begun. */
  private void finish() throws IOException, InterruptedException {
    try (DestinationReplay replay = new DestinationReplay(sink())) {
      cutOver(new Cutover(migration, replay), replay);
    }
  }

  private void cutOver(Cutover cutover, RunningDestination receiver)
      throws IOException, InterruptedException {
    if (!options.keepWayBack()) {
      cutover.switchClients();
      cutover.complete();
      return;
    }
    // The way back is opened on the side, so that writers do not wait for the source any more.
    MigrationState state = tracker.journal().state();
    try (Closer opened = Closer.create();
        BackgroundTask<ReverseReplication> opening =
            BackgroundTask.start("migrate-way-back", () -> opened.register(wayBack(state)))) {
      cutover.switchClients();
      ReverseReplication reverse = opening.result();
      cutover.complete();
      receiver.close(); // from here on, leases at the destination are their clients' business
      keep(reverse, cutover.status());
    }
  }

  private void keep(ReverseReplication reverse, StatusAfterCutover status)
      throws IOException, InterruptedException {
    tracker.enter(Phase.REVERSE_SYNC);
    while (!tracker.isAsked(MigrationRequest.FINISH)) {
      tracker.checkStopRequest();
      if (tracker.isAsked(MigrationRequest.ROLLBACK)) {
        status.refresh(Phase.REVERSE_SYNC, reverse.take());
        return;
      }
      status.refreshIfDue();
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    status.refresh(Phase.DONE, tracker.journal().state().finalRevision().orElseThrow());
  }

  /** Begins to record the destination's changes first, since the source may be down. */
  private ReverseReplication wayBack(MigrationState state)
      throws IOException, InterruptedException {
    long last = state.finalRevision().orElseThrow();
    long common =
        state.opened()
            ? lastCommon(last, new RetryingCalls(options.timeout()).insist(source::revision))
            : last;
    ClusterComparison comparison = migration.comparison();
    RevisionSource sourceHistory = clusterSource(source, "spool-source", () -> true);
    RevisionStream stream = clusterSource(destination, "spool-back", () -> false).openAfter(common);
    try {
      RevisionReplaySink sink =
          RevisionReplaySink.rollingBack(source, destination::grantedTtlSeconds, options.timeout());
      return new ReverseReplication(
          source, destination, fence, stream, sink, comparison, sourceHistory, tracker);
    } catch (InterruptedException | RuntimeException e) {
      stream.close();
      throw e;
    }
  }

  /**
   * The revision after which the source lacks the destination's changes. A rollback that was broken
   * off has repeated some of them.
   */
  private long lastCommon(long atCutover, long ofSource) throws IOException, InterruptedException {
    boolean repeated =
        ofSource > atCutover
            && ofSource <= destination.revision()
            && migration
                .comparison()
                .keysIfComparableAt(ofSource)
                .map(ComparisonResult::equal)
                .orElse(false);
    return repeated ? ofSource : atCutover;
  }

  /** Changes of users bring no new base: {@link UserTransfer} copies them once, at the cutover. */
  private RevisionSource sourceChanges() throws IOException {
    return clusterSource(source, MigrationDirectory.SPOOL, () -> true);
  }

  private RevisionSource clusterSource(
      EtcdConnection cluster, String spool, BooleanSupplier ignoresUsers) throws IOException {
    FollowOptions follow =
        FollowOptions.in(directory.fresh(spool))
            .withIntervals(options.pollInterval(), USERS_INTERVAL, LEASE_REFRESH)
            .withOwnAuthChanges(ignoresUsers);
    return cluster.isKine()
        ? KineSource.following(cluster, follow, Clock.systemUTC())
        : new EtcdClusterSource(cluster, SnapshotFileSource::new, follow, Clock.systemUTC());
  }

  private RevisionReplaySink sink() throws IOException, InterruptedException {
    Set<Reason> bases =
        options.seed().isPresent()
            ? EnumSet.of(Reason.COMPACTED)
            : EnumSet.of(Reason.INITIAL, Reason.COMPACTED);
    HistorySynthesisOptions synthesis =
        new HistorySynthesisOptions(
            new SnapshotFileBuffer(directory.fresh("base")),
            bases,
            new HistorySynthesisProgress(destination, options.seed().isEmpty(), tracker));
    return RevisionReplaySink.synthesizing(
        destination, source::grantedTtlSeconds, options.timeout(), synthesis);
  }
}
