package io.lodestone.migrate;

import com.google.common.base.Splitter;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.members.Membership;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a cluster by replacing its members. Each new one joins as a learner, is compared with the
 * leader, and is promoted. The old ones leave only after the cutover, so both sets of addresses
 * work while the clients move. The cluster itself tells how far an earlier run has come. Used once.
 */
@NullMarked
final class MemberReplacement {
  private static final Logger LOG = LoggerFactory.getLogger(MemberReplacement.class);
  private static final long POLL_MILLIS = 100;
  private static final int COMPARISONS = 3;

  private final MigrationContext migration;
  private final MigrationOptions options;
  private final MigrationStateTracker tracker;
  private final Journal journal;

  /** Has the endpoints of the old members and of the new ones. */
  private final EtcdConnection cluster;

  MemberReplacement(MigrationContext migration) {
    this.migration = migration;
    this.options = migration.options();
    this.tracker = migration.tracker();
    this.journal = tracker.journal();
    this.cluster = migration.source();
  }

  /** Runs all remaining steps, or completes a rollback. */
  void advance() throws IOException, InterruptedException {
    if (journal.last(Event.ROLLING_BACK).isPresent()) {
      undo();
      return;
    }
    if (!journal.state().opened()) {
      addMembers();
      tracker.enter(Phase.STEADY);
      LOG.atInfo()
          .addKeyValue("endpoints", options.destination().endpoints())
          .log(
              "the new members are serving clients; the old ones keep serving until after the"
                  + " cutover");
      while (!migration.cutoverAtOnce() && !tracker.isAsked(MigrationRequest.CUTOVER)) {
        pause(tracker::checkRequests);
      }
    }
    Membership members = membership(tracker::checkStopRequest);
    if (!journal.state().phase().equals(Optional.of(Phase.REMOVE_MEMBERS))) {
      cutOver(members);
      if (options.keepWayBack() && isRollbackChosen()) {
        undo();
        return;
      }
      tracker.enter(Phase.REMOVE_MEMBERS);
    }
    members.remove(oldMembers());
  }

  private Membership membership(Runnable checkpoint) {
    return new Membership(cluster, options.timeout(), checkpoint);
  }

  private void addMembers() throws IOException, InterruptedException {
    Membership members = membership(tracker::checkRequests);
    if (journal.last(Event.REPLACING_MEMBERS).isEmpty()) {
      tracker.enter(Phase.PREFLIGHT);
      Preflight.requireNoProblem(new MemberReplacementChecks(options).run());
      String ids =
          members.list().stream()
              .map(one -> Long.toHexString(one.getID()))
              .collect(Collectors.joining(","));
      journal.record(Event.REPLACING_MEMBERS, Map.of("members", ids));
    }
    List<MemberSpec> specs = options.strategy().newMembers();
    for (int i = 0; i < specs.size(); i++) {
      join(members, specs.get(i), options.destination().endpoints().get(i));
    }
  }

  private void join(Membership members, MemberSpec spec, Endpoint endpoint)
      throws IOException, InterruptedException {
    Optional<Member> known = members.find(spec);
    if (known.filter(one -> !one.getIsLearner() && isProved(one.getID())).isPresent()) {
      return;
    }
    tracker.enter(Phase.SEED);
    long id = members.add(spec).getID();
    if (!DestinationSeeding.isRunning(cluster, endpoint)) {
      start(spec, id, members.list());
    }
    tracker.enter(Phase.CATCH_UP);
    long revision = members.revision();
    StatusResponse status =
        members.insist(
            "starting " + spec.name() + " at " + endpoint,
            () ->
                Optional.of(cluster.status(endpoint))
                    .filter(now -> now.getHeader().getRevision() >= revision));
    if (status.getHeader().getMemberId() != id) {
      throw new LodestoneException(
          endpoint + " is not the new member " + spec.name(),
          "list the new endpoints in the same order as the new members");
    }
    tracker.enter(Phase.CONSISTENCY_CHECK);
    if (!EtcdVersion.of(status).snapshotsLearners()) {
      members.promote(id); // A learner of etcd 3.4 gives no snapshot.
    }
    compare(members, spec, endpoint, revision);
    journal.record(
        Event.PROVED,
        Map.of("proof", ComparisonResult.Proof.HASH_KV.name(), "member", Long.toHexString(id)));
    members.promote(id);
  }

  private boolean isProved(long id) {
    return journal.entries().stream()
        .anyMatch(
            entry ->
                entry.event() == Event.PROVED
                    && Long.toHexString(id).equals(entry.facts().get("member")));
  }

  private void start(MemberSpec spec, long id, List<Member> members)
      throws IOException, InterruptedException {
    String initialCluster =
        members.stream()
            .flatMap(
                one ->
                    one.getPeerURLsList().stream()
                        .map(url -> (one.getID() == id ? spec.name() : one.getName()) + "=" + url))
            .collect(Collectors.joining(","));
    Map<String, String> settings =
        new TreeMap<>(
            Map.of(
                "ETCD_NAME",
                spec.name(),
                "ETCD_INITIAL_CLUSTER",
                initialCluster,
                "ETCD_INITIAL_CLUSTER_STATE",
                "existing",
                "ETCD_INITIAL_ADVERTISE_PEER_URLS",
                String.join(",", spec.peerUrls())));
    LOG.atInfo().addKeyValue("settings", settings).log("start a new member with these settings");
    migration.hooks().with(settings).run("start", options.hooks().start());
  }

  private void compare(Membership members, MemberSpec spec, Endpoint endpoint, long revision)
      throws IOException, InterruptedException {
    for (int attempt = 0; attempt < COMPARISONS; attempt++) {
      Optional<ComparisonResult> found =
          ClusterComparison.ofMembers(
                  cluster, members.leader(), endpoint, migration.directory().fresh("work"))
              .keysWithoutHalting(revision, Long.MAX_VALUE);
      if (found.filter(ComparisonResult::equal).isPresent()) {
        return;
      }
      if (found.isPresent()) {
        throw new VerificationException(
                "the new member "
                    + spec.name()
                    + " differs from the leader at revision "
                    + found.get().revision()
                    + ": "
                    + found.get().shown(),
                "abort, which removes the new members; then check that member's disk")
            .remediedBy(MigrationRemedy.ABORT);
      }
    }
    throw new LodestoneException(
            "compactions have prevented every comparison of " + spec.name() + " with the leader",
            "compact less often, then resume the migration")
        .remediedBy(MigrationRemedy.RUN);
  }

  private void cutOver(Membership members) throws IOException, InterruptedException {
    if (journal.state().phase().equals(Optional.of(Phase.REVERSE_SYNC))) {
      return;
    }
    tracker.enter(Phase.CUTOVER);
    members.moveLeaderOff(oldMembers());
    if (journal.last(Event.OPENED).isEmpty()) {
      migration.clients().toDestination();
      journal.record(Event.OPENED, Map.of());
    }
    tracker.opened(options.leaseGrace());
    for (long begun = System.nanoTime();
        System.nanoTime() - begun < options.leaseGrace().toNanos(); ) {
      pause(tracker::checkStopRequest);
    }
  }

  /** Waits for a rollback, or for the word that none is needed. */
  private boolean isRollbackChosen() throws IOException, InterruptedException {
    tracker.enter(Phase.REVERSE_SYNC);
    while (!tracker.isAsked(MigrationRequest.FINISH)
        && !tracker.isAsked(MigrationRequest.ROLLBACK)) {
      pause(tracker::checkStopRequest);
    }
    return tracker.isAsked(MigrationRequest.ROLLBACK);
  }

  private static void pause(Runnable checkpoint) throws InterruptedException {
    checkpoint.run();
    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
  }

  /** Sends the clients back if they have moved, removes the new members, and ends the migration. */
  void undo() throws IOException, InterruptedException {
    MigrationState state = journal.state();
    if (state.phase().filter(phase -> phase.compareTo(Phase.REMOVE_MEMBERS) >= 0).isPresent()) {
      throw new LodestoneException(
              "old members have already been removed, and cannot rejoin",
              "complete this migration; another one can then move the cluster back")
          .remediedBy(MigrationRemedy.RUN);
    }
    journal.record(Event.ROLLING_BACK, Map.of());
    if (state.opened()) {
      migration.clients().toSource();
    }
    if (journal.last(Event.REPLACING_MEMBERS).isPresent()) {
      Membership members = membership(tracker::checkStopRequest);
      Set<Long> added = new HashSet<>();
      for (MemberSpec spec : options.strategy().newMembers()) {
        members.find(spec).ifPresent(member -> added.add(member.getID()));
      }
      members.remove(added);
    }
    MigrationOutcome outcome =
        state.opened() ? MigrationOutcome.ROLLED_BACK : MigrationOutcome.ABORTED;
    journal.record(Event.ENDED, Map.of("outcome", outcome.name()));
  }

  private Set<Long> oldMembers() {
    return Splitter.on(',')
        .splitToStream(journal.last(Event.REPLACING_MEMBERS).orElseThrow().fact("members"))
        .map(id -> Long.parseUnsignedLong(id, 16))
        .collect(Collectors.toSet());
  }
}
