package io.lodestone.migrate.rollback;

import com.google.common.collect.Maps;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.MergeReport;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.leases.LeaseGuard;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the source the live side again: fences the destination, and gives the source its changes
 * and leases. Wherever possible, the source stays fenced until the journal has the decision. If
 * anything fails before, the destination takes writes as before, and the source does not. Used
 * once, on the migration's thread.
 */
public final class Rollback {
  public static final String MERGE_HINT =
      "stay on the destination; or roll back with a merge, which copies its changes to"
          + " the source key by key and saves conflicts in a file";

  /** The fact of a rollback's end that has the revision at which both sides should be equal. */
  public static final String EQUAL_AT = "equalAt";

  /** How long a member may be away. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** How long writers may wait for the last leases to be held. */
  private static final Duration HOLD_WAIT = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(Rollback.class);
  private static final int MERGES = 3;

  private final RunContext run;
  private final MigrationStateTracker tracker;
  private final Cluster source;
  private final Cluster destination;
  private final DataPath data;
  private final Optional<RollbackRecording> recording;
  private final LeaseGuard guard;
  private final SourceLeases leases;
  private final MergeFiles files;
  private final RetryingCalls calls;

  /** Whether the source may take writes. The journal learns of that only afterwards. */
  private boolean sourceMayBeOpen;

  private boolean lifted;
  private Set<LeaseId> live = Set.of();
  private Optional<Recording> replayed = Optional.empty();

  /**
   * @param guard it is running
   * @param recording empty if the destination's changes are not recorded
   */
  public Rollback(
      RunContext run, DataPath data, LeaseGuard guard, Optional<RollbackRecording> recording) {
    this.run = run;
    this.tracker = run.tracker();
    this.source = run.source();
    this.destination = run.destination();
    this.data = data;
    this.recording = recording;
    this.guard = guard;
    this.leases = new SourceLeases(run, guard);
    this.files = new MergeFiles(run.options().directory());
    this.calls = run.retries(TIMEOUT);
    this.sourceMayBeOpen = tracker.stage() == Stage.ROLLING_BACK;
  }

  /** When this returns, the source has all writes, and the journal says that it takes over. */
  public void run(MigrationRequest request) throws IOException, InterruptedException {
    if (request != MigrationRequest.MERGE && recording.isPresent()) {
      awaitMembers();
    }
    long unused = calls.insist(source::revision);
    BulkWork.Suspension fullSpeed = BulkWork.suspendPacing();
    try (fullSpeed) {
      guard.beginReturn();
      if (request != MigrationRequest.MERGE && !sourceMayBeOpen) {
        requireSameUsers();
      }
      if (!source.isKine()) {
        data.raiseSourceIndex();
        leases.revive();
        leases.tryHold(calls.insist(source::leases), TIMEOUT);
      }
      destination.prepareFence();
      if (request == MigrationRequest.MERGE && !source.isKine()) {
        replayOrMerge();
      } else if (recording.isPresent()) {
        replay(recording.get().take());
      } else {
        reopenUnchanged();
      }
      commit();
    } catch (IOException | InterruptedException | RuntimeException e) {
      undo(String.valueOf(e.getMessage()), /* forced= */ false);
      throw e;
    }
  }

  private void commit() throws IOException, InterruptedException {
    Map<String, String> facts = new HashMap<>();
    facts.put("outcome", MigrationOutcome.ROLLED_BACK.name());
    facts.put(
        Position.LEASES_HELD,
        Boolean.toString(!source.isKine() && leases.tryHold(live, HOLD_WAIT)));
    replayed.ifPresent(changes -> facts.put(EQUAL_AT, Long.toString(changes.revision())));
    tracker.recordIntent(Event.ENDED, facts);
  }

  /** Whether the source's fence had to be lifted before the decision. */
  public boolean hasLiftedFence() {
    return lifted;
  }

  /** Ends the leases that ran out during the replay, before a client can return and renew one. */
  public void revokeExpiredLeases() throws InterruptedException {
    if (replayed.isPresent()) {
      leases.revoke(replayed.get().expiredLeases());
    }
  }

  /** Does what writers need not wait for. */
  public void cleanUp() throws InterruptedException {
    if (!source.isKine()) {
      data.raiseSourceIndex();
    }
    if (replayed.isPresent()) {
      replayed.get().revokeOtherLeases(live);
    }
  }

  /** The proof needs every member, so writers are not stopped while one is away. */
  private void awaitMembers() throws InterruptedException {
    tracker.waitFor("every member of both sides");
    insist(source::requireAllMembers);
    insist(destination::requireAllMembers);
  }

  private void insist(Runnable request) throws InterruptedException {
    boolean unused =
        run.retries(TIMEOUT.plus(run.clients().restartTime()))
            .insist(
                () -> {
                  request.run();
                  return true;
                });
  }

  private void replay(Recording recorded) throws IOException, InterruptedException {
    guard.yieldToReplay(true);
    recorded.prepare();
    leases.revive();
    Map<LeaseId, LeaseTtl> expired = leases.expired();
    if (recorded.passesAlarm() && !expired.isEmpty()) {
      // The replay deletes the keys of the others, before etcd can.
      expired = Maps.filterKeys(expired, calls.insist(destination::leases)::contains);
    }
    if (expired.values().stream().anyMatch(lease -> !lease.keys().isEmpty())) {
      throw needsMerge(SourceLeases.EXPIRED);
    }
    long last = fenceDestination();
    live = calls.insist(destination::leases);
    if (recorded.passesAlarm()) {
      sourceMayBeOpen = true; // A leader that fails may commit only the beginning of a batch.
    } else if (run.fence().stopsReplay()) {
      liftSourceFence();
    }
    if (!expired.isEmpty()) {
      recorded.revoke(expired.keySet());
    }
    long backlog = last - recorded.revision();
    long begun = run.scheduler().nanoTime();
    recorded.replay(last, live);
    long millis = (run.scheduler().nanoTime() - begun) / 1_000_000;
    guard.holdForReturn(live);
    guard.tick();
    tracker.noteResult(
        Event.PROVED,
        Map.of(
            "proof",
            prove(recorded, last),
            "replayedRevisions",
            Long.toString(backlog),
            "replayMillis",
            Long.toString(millis)));
    replayed = Optional.of(recorded);
  }

  /** Returns the name of the proof. */
  private String prove(Recording recorded, long last) throws IOException, InterruptedException {
    tracker.waitFor("the comparison of both sides");
    Optional<String> proof = recorded.prove(last);
    if (!leases.confirmAlive(live)) {
      throw needsMerge("a lease that is alive at the destination has run out at the source");
    }
    if (proof.isEmpty() || source.revision() != last) {
      throw needsMerge(
          "after replaying the destination's writes, the source differs from it at revision "
              + last);
    }
    if (source.alarms().contains(AlarmType.NOSPACE)) {
      throw new LodestoneException(
          "the source's quota is reached",
          "start its members with a larger --quota-backend-bytes, disarm the NOSPACE alarm, then roll back again");
    }
    return proof.get();
  }

  private void replayOrMerge() throws IOException, InterruptedException {
    if (recording.isPresent()) {
      try {
        replay(recording.get().take());
        return;
      } catch (LodestoneException e) {
        tracker.checkStopRequest();
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("the source cannot replay the destination's writes; merging");
      }
    }
    guard.yieldToReplay(false);
    long last = fenceDestination();
    live = calls.insist(destination::leases);
    liftSourceFence();
    MergeReport report = mergeUntilLeasesLast();
    data.raiseSourceRevision(last);
    files.writeReport(report);
  }

  /** A lease that runs out during a merge takes its keys along, so the merge is then repeated. */
  private MergeReport mergeUntilLeasesLast() throws IOException, InterruptedException {
    MergeReport report = merge();
    for (int merges = 1; !leases.confirmAlive(live); merges++) {
      if (merges == MERGES) {
        throw new LodestoneException(
                "leases keep running out at the source during the merge",
                "relieve the source and this machine of other load, then merge again")
            .remediedBy(MigrationRemedy.MERGE);
      }
      MergeReport next = merge();
      report =
          new MergeReport(
              report.puts() + next.puts(),
              report.deletes() + next.deletes(),
              next.kept(),
              Stream.concat(report.overwritten().stream(), next.overwritten().stream())
                  .distinct()
                  .toList(),
              next.overwrittenFile());
    }
    return report;
  }

  private MergeReport merge() throws IOException, InterruptedException {
    Set<LeaseId> lost = leases.restore(files);
    tracker.waitFor("the merge of the destination's keys into the source");
    return data.merge(run.cutoverRevision(), lost);
  }

  private void reopenUnchanged() throws IOException, InterruptedException {
    requireUnchanged(destination.revision());
    requireUnchanged(fenceDestination());
    live = calls.insist(destination::leases);
    if (source.isKine() || leases.confirmAlive(live)) {
      return;
    }
    liftSourceFence();
    Set<LeaseId> lost = leases.restore(files);
    if (!leases.confirmAlive(live)
        || (!lost.isEmpty() && source.revision() != run.cutoverRevision())) {
      MergeReport unused = mergeUntilLeasesLast();
    }
  }

  /** Users and roles raise no revision, and no rollback copies them. */
  private void requireSameUsers() throws IOException {
    List<String> changed = data.changedUsers();
    if (!changed.isEmpty()) {
      throw new LodestoneException(
              "the destination has changed its users since the cutover: "
                  + String.join(", ", changed),
              "stay on the destination; or roll back with a merge, and repeat those changes on the source")
          .remediedBy(MigrationRemedy.MERGE);
    }
  }

  private void requireUnchanged(long reached) throws IOException, InterruptedException {
    long last = run.cutoverRevision();
    if (reached != last) {
      String reason =
          "the destination has written "
              + Quantities.count(reached - last, "revision")
              + " since the cutover that the source does not have: "
              + data.describeWrites(last, reached);
      throw source.isKine()
          ? new LodestoneException(
              reason, "stay on the destination, since its writes cannot be copied to kine")
          : needsMerge(reason);
    }
  }

  /** Returns the destination's last revision. */
  private long fenceDestination() throws IOException {
    tracker.recordIntent(Event.FENCING_DESTINATION, Map.of());
    run.clients().holdWrites();
    return destination.fence();
  }

  private void liftSourceFence() throws IOException, InterruptedException {
    sourceMayBeOpen = true;
    run.fence().lower();
    lifted = true;
    tracker.noteResult(Event.UNFENCED, Map.of());
  }

  /**
   * Fences the source and then reopens the destination, so that both never take writes at once. No
   * client was sent back by then. It does not need the journal, which may be what has failed.
   *
   * @param forced whether to go on if the source cannot be fenced
   */
  public void undo(String reason, boolean forced) throws IOException, InterruptedException {
    boolean interrupted = Thread.interrupted();
    try {
      fenceSourceAgain(forced);
      if (tracker.stage() == Stage.ROLLING_BACK) {
        destination.unfence();
        recordUndone();
      }
    } catch (LodestoneException e) {
      throw new LodestoneException(
              "the rollback has failed ("
                  + reason
                  + "), and the destination may still be fenced: "
                  + e.getMessage(),
              "resume the migration once both sides answer; if the source is stopped for good, finish by force",
              e)
          .remediedBy(MigrationRemedy.RUN);
    } finally {
      guard.cancelReturn();
      recording.ifPresent(RollbackRecording::resume);
      run.clients().releaseWrites();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void fenceSourceAgain(boolean forced) throws IOException, InterruptedException {
    try {
      if (sourceMayBeOpen) {
        run.fence().raise();
      } else if (run.fence().stopsReplay()) {
        long unused = source.fence(); // Somebody may have disarmed it.
      }
    } catch (LodestoneException e) {
      // An open destination shows that the source was fenced again, or never opened.
      if (sourceMayBeOpen && !forced && destination.alarms().contains(AlarmType.CORRUPT)) {
        throw e;
      }
      LOG.atWarn().addKeyValue("reason", e.getMessage()).log("cannot check the source's fence");
    }
  }

  private void recordUndone() {
    tracker.noteResult(Event.FENCING, Map.of());
    if (tracker.journal().state().outcome().isPresent()) {
      tracker.recordResult(Event.ENDED, Map.of("outcome", MigrationOutcome.DONE.name()));
    } else if (tracker.position().clientsSent()) {
      tracker.enter(
          run.options().settings().keepRollback() ? Phase.REVERSE_SYNC : Phase.AWAIT_CLIENTS);
    } else {
      tracker.enter(Phase.CUTOVER);
    }
  }

  static LodestoneException needsMerge(String reason) {
    return new LodestoneException(reason, MERGE_HINT).remediedBy(MigrationRemedy.MERGE);
  }
}
