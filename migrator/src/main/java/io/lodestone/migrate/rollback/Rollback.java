package io.lodestone.migrate.rollback;

import com.google.common.base.Stopwatch;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.migrate.HashTiming;
import io.lodestone.migrate.MergeReport;
import io.lodestone.migrate.MigrationRequest;
import io.lodestone.migrate.fence.AlarmFence;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.leases.LeaseBridge;
import io.lodestone.migrate.proof.ReplayProof;
import io.lodestone.migrate.proof.RunningProof;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.revisions.RevisionSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a cutover back: fences the destination, gives the source its changes and leases, and
 * switches the clients. If that fails, the destination takes writes as before, and the source does
 * not. Used once, on the migration's thread.
 */
public final class Rollback {
  public static final String MERGE_HINT =
      "stay on the destination; or roll back with a merge, which copies its changes to"
          + " the source key by key and saves conflicts in a file";

  /** How long a member may be away. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(Rollback.class);
  private static final int MERGES = 3;

  private final MigrationContext migration;
  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final Journal journal;
  private final Optional<RollbackRecording> recording;
  private final SourceLeases leases;
  private final LeaseBridge bridge;
  private final AlarmFence destinationFence;
  private final MergeFiles files;
  private final RetryingCalls calls = new RetryingCalls(TIMEOUT);
  private boolean fencing;
  private boolean lifting;
  private Set<LeaseId> live = Set.of();
  private OptionalLong replayedTo = OptionalLong.empty();

  /**
   * @param bridge from the source to the destination; it is running
   * @param recording empty if the destination's changes were not recorded
   */
  public Rollback(
      MigrationContext migration, LeaseBridge bridge, Optional<RollbackRecording> recording) {
    this.migration = migration;
    this.source = migration.source();
    this.destination = migration.destination();
    this.journal = migration.journal();
    this.recording = recording;
    this.bridge = bridge;
    this.leases = new SourceLeases(migration, bridge);
    this.destinationFence = new AlarmFence(destination);
    this.files = new MergeFiles(migration.options().directory());
  }

  /**
   * When this returns, the source takes writes in place of the destination, and the journal says
   * so.
   */
  public void reopenSource(MigrationRequest request) throws IOException, InterruptedException {
    if (request != MigrationRequest.MERGE && recording.isPresent()) {
      awaitMembers();
    }
    long unused = calls.insist(source::revision);
    try {
      if (!source.isKine()) {
        if (recording.isPresent()) {
          bridge.pausePolling();
        }
        leases.revive();
      }
      destinationFence.chooseMember();
      if (request == MigrationRequest.MERGE) {
        replayOrMerge();
      } else if (recording.isPresent()) {
        replay(recording.get().take());
      } else {
        reopenUnchanged();
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      stayOnDestination(String.valueOf(e.getMessage()));
      throw e;
    }
    journal.record(Event.ENDED, Map.of("outcome", MigrationOutcome.ROLLED_BACK.name()));
  }

  /**
   * Sends the clients back. A failure is left to the requester, which tries again, so that leases
   * stay protected.
   */
  public static void switchClients(MigrationContext migration)
      throws IOException, InterruptedException {
    migration.tracker().waitFor("the rollback command");
    Map<String, String> facts = new HashMap<>();
    try {
      migration.clients().toSource();
      facts.put("switch", migration.clients().fingerprint());
    } catch (IOException | RuntimeException e) {
      facts.put("message", String.valueOf(e.getMessage()));
      LOG.atError()
          .addKeyValue("reason", e.getMessage())
          .log("the source takes writes again, but its clients could not be switched back");
      migration.clients().releaseWrites();
    }
    Instant fenced = migration.journal().last(Event.FENCING_DESTINATION).orElseThrow().at();
    facts.put("millis", Long.toString(Duration.between(fenced, Instant.now()).toMillis()));
    migration.journal().record(Event.RETURNED, facts);
  }

  /**
   * Does what writers need not wait for. Returns the revision at which both sides are equal, after
   * a replay.
   */
  public OptionalLong cleanUp() throws InterruptedException {
    if (replayedTo.isPresent()) {
      recording.orElseThrow().take().revokeOtherLeases(live);
    }
    return replayedTo;
  }

  /** The proof needs every member, so writers are not stopped while one is away. */
  private void awaitMembers() throws InterruptedException {
    for (EtcdConnection cluster : List.of(source, destination)) {
      for (Endpoint member : cluster.endpoints()) {
        migration.tracker().waitFor("the member at " + member);
        long unused = calls.insist(() -> cluster.revision(member));
      }
    }
  }

  private void replay(ReverseReplication recorded) throws IOException, InterruptedException {
    recorded.prepare();
    try (ReplayProof proof = ReplayProof.start(source, recorded.revision())) {
      leases.revive();
      Map<LeaseId, LeaseTimeToLiveResponse> expired = leases.expired();
      if (expired.values().stream().anyMatch(lease -> lease.getKeysCount() > 0)) {
        throw needsMerge(SourceLeases.EXPIRED);
      }
      long last = fenceDestination();
      try (BackgroundTask<Set<LeaseId>> listing =
          BackgroundTask.start("migrate-leases", destination::leasesOfLastMember)) {
        if (migration.fence().stopsReplay()) {
          liftSourceFence();
        }
        live = listing.result();
      }
      if (!expired.isEmpty()) {
        leases.revoke(expired.keySet());
        recorded.prepare();
      }
      long backlog = last - recorded.revision();
      Stopwatch replaying = Stopwatch.createStarted();
      recorded.replay(last, live, proof);
      long millis = replaying.elapsed().toMillis();
      journal.note(
          Event.PROVED,
          Map.of(
              "proof",
              prove(proof, last),
              "replayedRevisions",
              Long.toString(backlog),
              "replayMillis",
              Long.toString(millis)));
      if (!migration.fence().stopsReplay()) {
        liftSourceFence();
      }
      leases.revoke(recorded.expiredLeases()); // before a client can return and renew one
      replayedTo = OptionalLong.of(last);
    }
  }

  /** Returns the name of the proof. */
  private String prove(ReplayProof digests, long last) throws IOException, InterruptedException {
    migration.tracker().waitFor("the comparison of both sides");
    String proof = RunningProof.NAME;
    boolean equal =
        migration.options().strategy().hashTiming() != HashTiming.IN_FENCE
            && journal.last(Event.DIFFERED).isEmpty()
            && digests.finishAt(last);
    if (!equal) {
      ComparisonResult result = migration.comparison().keysAtRest(last);
      equal = result.equal();
      proof = result.proof().name();
    }
    if (!leases.confirmAlive(live)) {
      throw needsMerge("a lease that is alive at the destination has run out at the source");
    }
    if (!equal || source.revision() != last) {
      throw needsMerge(
          "after replaying the destination's writes, the source differs from it at revision "
              + last);
    }
    if (AlarmFence.alarms(source).stream()
        .anyMatch(alarm -> alarm.getAlarm() == AlarmType.NOSPACE)) {
      throw new LodestoneException(
          "the source's quota is reached",
          "start its members with a larger --quota-backend-bytes, disarm the NOSPACE alarm, then roll back again");
    }
    return proof;
  }

  private void replayOrMerge() throws IOException, InterruptedException {
    if (recording.isPresent()) {
      try {
        replay(recording.get().take());
        return;
      } catch (LodestoneException e) {
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("the source cannot replay the destination's writes; merging");
      }
    }
    bridge.resumePolling();
    long last = fenceDestination();
    liftSourceFence();
    MergeReport report = mergeUntilLeasesLast(leases.restore(files));
    new RevisionBumper(source, calls).above(last);
    files.writeReport(report);
  }

  /** A lease that runs out during a merge takes its keys along, so the merge is then repeated. */
  private MergeReport mergeUntilLeasesLast(Set<LeaseId> lost)
      throws IOException, InterruptedException {
    MergeReport report = merge(lost);
    for (int merges = 1; !source.isKine() && !leases.confirmAlive(destination.leases()); merges++) {
      if (merges == MERGES) {
        throw new LodestoneException(
                "leases keep running out at the source during the merge",
                "relieve the source and this machine of other load, then merge again")
            .remediedBy(MigrationRemedy.MERGE);
      }
      MergeReport next = merge(leases.restore(files));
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

  private MergeReport merge(Set<LeaseId> lostLeases) throws IOException, InterruptedException {
    migration.tracker().waitFor("the merge of the destination's keys into the source");
    return new RollbackMerge(
            source, destination, calls, cutoverRevision(), files.overwrittenValues(), lostLeases)
        .run();
  }

  private void reopenUnchanged() throws IOException, InterruptedException {
    requireUnchanged(destination.revision());
    requireUnchanged(fenceDestination());
    liftSourceFence();
    if (source.isKine()) {
      return;
    }
    Set<LeaseId> lost = leases.restore(files);
    if (!leases.confirmAlive(destination.leases())
        || (!lost.isEmpty() && source.revision() != cutoverRevision())) {
      MergeReport unused = mergeUntilLeasesLast(leases.restore(files));
    }
  }

  private void requireUnchanged(long reached) throws IOException, InterruptedException {
    long last = cutoverRevision();
    if (reached != last) {
      RevisionSource history =
          MigrationContext.changesOf(destination, migration.following("spool-back"));
      throw needsMerge(
          "the destination has written "
              + Quantities.count(reached - last, "revision")
              + " since the cutover that the source does not have: "
              + WritesAfterRevision.of(history, last, reached, row -> true));
    }
  }

  private long cutoverRevision() {
    return journal.state().finalRevision().orElseThrow();
  }

  /** Returns the destination's last revision. */
  private long fenceDestination() throws IOException, InterruptedException {
    if (!fencing) {
      journal.record(Event.FENCING_DESTINATION, Map.of());
      fencing = true;
    }
    migration.clients().holdWrites();
    return destinationFence.raise();
  }

  private void liftSourceFence() throws IOException, InterruptedException {
    lifting = true;
    migration.fence().lower();
    journal.record(Event.UNFENCED, Map.of());
  }

  /**
   * Reopens the destination if a process has died during a rollback. No client was switched by
   * then, so they all wait there.
   */
  public void undoIfInterrupted() throws IOException, InterruptedException {
    if (migration.directory().hasInterruptedRollback()) {
      migration.tracker().waitFor("the destination to be reopened after an interrupted rollback");
      lifting = true; // The journal learns of that only afterwards.
      stayOnDestination("its process has ended");
      LOG.atWarn()
          .log(
              "a rollback was interrupted; the destination takes writes again until you repeat it");
    }
  }

  /** Also undoes what a killed rollback has left. Both sides never take writes at once. */
  private void stayOnDestination(String reason) throws IOException, InterruptedException {
    recording.ifPresent(RollbackRecording::resume);
    boolean interrupted = Thread.interrupted();
    try {
      if (lifting || !journal.state().fenced()) {
        journal.record(Event.FENCING, Map.of());
        migration.fence().raise();
      } else if (migration.fence().stopsReplay()) {
        new AlarmFence(source).raise(); // Somebody may have disarmed it.
      }
      destinationFence.lower();
    } catch (LodestoneException e) {
      throw new LodestoneException(
          "the rollback has failed ("
              + reason
              + "), and the destination may still be fenced: "
              + e.getMessage(),
          "roll back again once both sides answer; or stop the source, and run etcdctl alarm disarm on the destination",
          e);
    } finally {
      bridge.resumePolling();
      migration.clients().releaseWrites();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  static LodestoneException needsMerge(String reason) {
    return new LodestoneException(reason, MERGE_HINT).remediedBy(MigrationRemedy.MERGE);
  }
}
