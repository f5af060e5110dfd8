package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.EtcdClusterSource;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.lockstep.HistorySynthesisOptions;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.migrate.remedy.MigrationRemedy;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a migration from the last phase in its journal to the end. Used once. */
final class MigrationRun {
  private static final Logger log = LoggerFactory.getLogger(MigrationRun.class);
  private static final Duration USERS_INTERVAL = Duration.ofSeconds(10);
  private static final Duration LEASE_REFRESH = Duration.ofHours(1);
  private static final long POLL_MILLIS = 100;

  /**
   * A shell command that does nothing. It is run early, since the first command takes longer than
   * those after it.
   */
  private static final String NOTHING = ":";

  private final MigrationOptions options;
  private final MigrationDirectory directory;
  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final Fence fence;
  private final HookRunner hooks;
  private final ClientSwitch clients;
  private final boolean cutoverAtOnce;
  private final MigrationStateTracker tracker;

  MigrationRun(
      MigrationOptions options,
      MigrationDirectory directory,
      EtcdConnection source,
      EtcdConnection destination,
      Fence fence,
      HookRunner hooks,
      ClientSwitch clients,
      boolean cutoverAtOnce,
      MigrationStateTracker tracker) {
    this.options = options;
    this.directory = directory;
    this.source = source;
    this.destination = destination;
    this.fence = fence;
    this.hooks = hooks;
    this.clients = clients;
    this.cutoverAtOnce = cutoverAtOnce;
    this.tracker = tracker;
  }

  /**
   * Runs all remaining phases. When this returns, the clients have moved, and the way back is not
   * needed any more or was taken.
   */
  void advance() throws IOException, InterruptedException {
    MigrationState state = tracker.journal().state();
    if (state.opened()) {
      finish();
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
          .log("the source is too fast for the destination, which is seeded anew, and late");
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
      late.stopDestination(hooks, options.hooks().stop());
      seeding.discard();
    }
    preflight(Optional.empty());
    tracker.enter(Phase.WATCH_SOURCE);
    try (RevisionStream stream =
            clusterSource(source, MigrationDirectory.SPOOL).openAtBase(Reason.INITIAL);
        OfflineDestinationWriter writer = seeding.destinationWriter()) {
      long last = late.follow(stream, writer, atOnce);
      tracker.enter(Phase.LATE_SEED);
      writer.finish();
      start();
      try (RevisionReplaySink sink = sink()) {
        requireAt(sink.revision(), last);
        sink.limitTimeout(FenceAndDrain.TIMEOUT);
        CutoverVerification verification = handover(sink);
        verification.requireSameUsers(
            "leave them alone while writers wait, then ask for the cutover again");
        verification.prove(last);
        cutOver(sink);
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
    try (RevisionStream stream =
            clusterSource(source, MigrationDirectory.SPOOL).openAtBase(Reason.INITIAL);
        RevisionReplaySink sink = sink()) {
      tracker.enter(Phase.SEED);
      long seeded =
          new CatchUpReplication(stream, new DestinationReplay(sink), source::revision, tracker)
              .takeBase();
      tracker.journal().record(Event.SEEDED, Map.of("revision", Long.toString(seeded)));
      follow(stream, sink, cutoverAtOnce);
    }
  }

  private void seed(DestinationSeed seed) throws IOException, InterruptedException {
    DestinationSeeding seeding = new DestinationSeeding(seed, tracker);
    if (tracker.journal().state().phase().filter(MigrationRun::hasTouchedTargets).isPresent()) {
      seeding.discard();
    }
    preflight(Optional.empty());
    tracker.enter(Phase.WATCH_SOURCE);
    try (RevisionStream stream =
        clusterSource(source, MigrationDirectory.SPOOL).openAtBase(Reason.INITIAL)) {
      tracker.enter(Phase.SEED);
      seeding.write(stream);
      start();
      long seeded = tracker.journal().state().seeded().orElseThrow();
      try (RevisionReplaySink sink = sink()) {
        requireAt(sink.revision(), seeded);
        follow(stream, sink, cutoverAtOnce);
      }
    }
  }

  /**
   * Whether an earlier run whose last phase was {@code phase} may have left directories of its own.
   */
  private static boolean hasTouchedTargets(Phase phase) {
    return phase == Phase.SEED;
  }

  private void start() throws IOException, InterruptedException {
    if (!DestinationSeeding.answers(destination, destination.endpoints().get(0))) {
      hooks.run("start", options.hooks().start());
    }
    DestinationSeeding.awaitStart(destination, options.timeout(), tracker);
    if (destination.clusterId() == source.clusterId()) {
      throw new LodestoneException(
          "the destination's endpoints are the source's own cluster",
          "name the endpoints of the cluster that was started on the new data");
    }
  }

  private static void requireAt(long found, long seeded) {
    if (found != seeded) {
      throw new LodestoneException(
          "the destination was seeded at revision " + seeded + " but is at " + found,
          "start it on the directories that were written, and let nobody else write to it");
    }
  }

  private void goOn(MigrationState state) throws IOException, InterruptedException {
    start();
    try (RevisionReplaySink sink = sink()) {
      requireSameHistory(sink, state.seeded().getAsLong());
      try (RevisionStream stream =
          clusterSource(source, MigrationDirectory.SPOOL).openAfter(sink.revision())) {
        follow(stream, sink, cutoverAtOnce || state.fenced());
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
    if (!comparison().keysAt(reached).equal()) {
      throw wentAnotherWay("the destination has another revision " + reached + " than the source");
    }
  }

  private static LodestoneException wentAnotherWay(String what) {
    return new LodestoneException(
            what + ": while no run kept its leases, one expired, or somebody else wrote to it",
            "abort, and begin again with another migration directory and fresh data"
                + " directories")
        .remediedBy(MigrationRemedy.ABORT, MigrationRemedy.DIRECTORY);
  }

  private void follow(RevisionStream stream, RevisionReplaySink sink, boolean atOnce)
      throws IOException, InterruptedException {
    CatchUpReplication replication =
        new CatchUpReplication(stream, new DestinationReplay(sink), source::revision, tracker);
    if (mayTurnLate()) {
      replication.endingWhenOutrun();
    }
    tracker.enter(Phase.CATCH_UP);
    replication.catchUp();
    tracker.enter(Phase.STEADY);
    replication.followUntilCutover(atOnce);
    CutoverVerification verification = handover(sink);
    if (!tracker.journal().state().fenced()) {
      fence.prepare();
      verification.rehearse();
      if (options.seed().isPresent()) {
        verification.requireSameUsers(
            "make the same change on the destination, or begin again with another migration"
                + " directory and fresh data directories, which also brings passwords",
            MigrationRemedy.DIRECTORY);
      }
      hooks.run("rehearsal", Optional.of(NOTHING));
      replication.closeUp();
    }
    sink.limitTimeout(FenceAndDrain.TIMEOUT);
    verification.prove(new FenceAndDrain(source, fence, replication, tracker).run());
    cutOver(sink);
  }

  /**
   * Whether the run may switch to late seeding. It may not if a person would have to stop the
   * destination.
   */
  private boolean mayTurnLate() {
    return options.seed().isPresent()
        && options.hooks().stop().isPresent()
        && options.fence() != FenceKind.AUTH
        && !tracker.journal().state().fenced();
  }

  private CutoverVerification handover(RevisionReplaySink sink) throws IOException {
    return new CutoverVerification(source, destination, sink, comparison(), tracker);
  }

  /** Completes a cutover that an earlier run had begun. */
  private void finish() throws IOException, InterruptedException {
    try (RevisionReplaySink sink = sink()) {
      cutOver(sink);
    }
  }

  private void cutOver(RevisionReplaySink sink) throws IOException, InterruptedException {
    StatusAfterCutover status = new StatusAfterCutover(destination, tracker, sink.leases());
    Cutover cutover = new Cutover(sink, clients, options, tracker, status);
    if (!options.keepWayBack()) {
      cutover.run();
      return;
    }
    try (ReverseReplication reverse = wayBack()) {
      cutover.run();
      sink.close(); // from here on, leases at the destination are their clients' business
      keep(reverse, status);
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

  private ReverseReplication wayBack() throws IOException, InterruptedException {
    long last = tracker.journal().state().finalRevision().orElseThrow();
    RevisionReplaySink sink =
        RevisionReplaySink.rollingBack(source, destination::grantedTtlSeconds, options.timeout());
    try {
      return new ReverseReplication(
          source,
          destination,
          fence,
          clusterSource(destination, "spool-back").openAfter(lastCommon(last, sink.revision())),
          sink,
          comparison(),
          clusterSource(source, "spool-source"),
          tracker);
    } catch (IOException | InterruptedException | RuntimeException e) {
      sink.close();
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
            && comparison().keysIfComparableAt(ofSource).map(ComparisonResult::equal).orElse(false);
    return repeated ? ofSource : atCutover;
  }

  private EtcdClusterSource clusterSource(EtcdConnection cluster, String spool) throws IOException {
    FollowOptions follow =
        FollowOptions.in(directory.fresh(spool))
            .withIntervals(options.pollInterval(), USERS_INTERVAL, LEASE_REFRESH)
            .withOwnAuthChanges(() -> cluster.equals(source) && fencesByRoles());
    return new EtcdClusterSource(cluster, SnapshotFileSource::new, follow, Clock.systemUTC());
  }

  /** Whether the fence may be changing the source's roles now. May be called from any thread. */
  private boolean fencesByRoles() {
    return options.fence() == FenceKind.AUTH && tracker.phase().compareTo(Phase.FENCE) >= 0;
  }

  private RevisionReplaySink sink() throws IOException, InterruptedException {
    Set<Reason> bases =
        options.seed().isPresent()
            ? EnumSet.of(Reason.COMPACTED)
            : EnumSet.of(Reason.INITIAL, Reason.COMPACTED, Reason.AUTH_CHANGED);
    HistorySynthesisOptions synthesis =
        new HistorySynthesisOptions(
            new SnapshotFileBuffer(directory.fresh("base")),
            bases,
            new HistorySynthesisProgress(destination, options.seed().isEmpty(), tracker));
    return RevisionReplaySink.synthesizing(
        destination, source::grantedTtlSeconds, options.timeout(), synthesis);
  }

  private ClusterComparison comparison() throws IOException {
    return new ClusterComparison(source, destination, directory.fresh("work"));
  }
}
