package io.lodestone.migrate.members;

import com.google.common.base.Splitter;
import io.lodestone.api.FailureText;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.members.MemberCalls;
import io.lodestone.client.members.RemoteMemberCalls;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.concurrent.Deadline;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Lifecycle;
import io.lodestone.migrate.journal.MachineChange.Kind;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.members.Membership.Staying;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.EtcdVersion;
import io.lodestone.migrate.run.FencedSteps;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.migrate.run.SupersededException;
import io.lodestone.migrate.run.TransferMethod;
import io.lodestone.migrate.run.Transition;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Moves a cluster by replacing its members. Each new one joins as a learner, is compared with the
 * leader, and is promoted. The old ones leave only after the cutover, so both sets of addresses
 * work while the clients move. The cluster itself tells how far an earlier run has come. Used once.
 */
public final class MemberReplacement implements TransferMethod, Transition {
  private static final Logger LOG = LoggerFactory.getLogger(MemberReplacement.class);

  private static final int COMPARISONS = 3;

  private final RunContext run;
  private final MigrationOptions options;
  private final MigrationStateTracker tracker;
  private final Journal journal;
  private final MemberCalls cluster;
  private final MemberProbes probes;
  private final MachineSteps machines;
  private final BooleanSupplier cutoverDue;

  private volatile Optional<ClientWatch> remaining = Optional.empty();

  public MemberReplacement(MigrationContext migration) {
    this(
        migration.run(),
        new RemoteMemberCalls(migration.source()),
        new RemoteMemberProbes(migration),
        migration::isCutoverDue);
  }

  public MemberReplacement(
      RunContext run, MemberCalls cluster, MemberProbes probes, BooleanSupplier cutoverDue) {
    this.run = run;
    this.options = run.options();
    this.tracker = run.tracker();
    this.journal = tracker.journal();
    this.cluster = cluster;
    this.probes = probes;
    this.machines = new MachineSteps(run);
    this.cutoverDue = cutoverDue;
  }

  private Membership membership(Runnable checkpoint) {
    return new Membership(
        cluster, run.scheduler(), options.settings().timeout(), checkpoint, tracker::waitFor);
  }

  private boolean hasMachines() {
    return options.machines().isPresent();
  }

  @Override
  public void seed() throws IOException, InterruptedException {
    Membership members = membership(tracker::checkRequests);
    if (tracker.stage() == Stage.PREPARING) {
      tracker.enter(Phase.PREFLIGHT);
      List<PreflightCheck> checks = probes.preflight();
      tracker.require(checks);
      machines.recordPlan(checks);
      String ids =
          members.list().stream()
              .map(one -> Long.toHexString(one.getID()))
              .collect(Collectors.joining(","));
      tracker.recordIntent(Event.REPLACING_MEMBERS, Map.of("members", ids));
    }
    machines.prepare(Kind.DISABLE_REPAIR);
    List<MemberSpec> specs = options.newMembers();
    for (int i = 0; i < specs.size(); i++) {
      join(members, specs.get(i), options.destination().endpoints().get(i));
    }
    machines.prepare(Kind.START_AGENT);
  }

  private void join(Membership members, MemberSpec spec, Endpoint endpoint)
      throws IOException, InterruptedException {
    Optional<Member> known = members.find(spec);
    if (known.filter(one -> !one.getIsLearner() && isProved(one.getID())).isPresent()) {
      return;
    }
    tracker.enter(Phase.SEED);
    long id = members.add(spec).getID();
    start(spec, id, members.list(), probes.isRunning(endpoint));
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
    if (!tracker.consent().covers(Harm.Kind.LOST_AUTHENTICATION)
        && probes.admitsStrangers(endpoint)) {
      members.remove(Set.of(id), Staying.MAJORITY); // etcd stops a member that is removed.
      tracker.consent().require(List.of(openMember(spec)));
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

  private static Harm openMember(MemberSpec spec) {
    return new Harm(
        Harm.Kind.LOST_AUTHENTICATION,
        "the old members demand a client certificate, but the new member "
            + spec.name()
            + " served anybody, so it was removed again",
        "delete its data, start it with etcd's --client-cert-auth, and resume the migration",
        MigrationRemedy.RUN);
  }

  private boolean isProved(long id) {
    return journal.entries().stream()
        .anyMatch(
            entry ->
                entry.event() == Event.PROVED
                    && Long.toHexString(id).equals(entry.facts().get("member")));
  }

  private void start(MemberSpec spec, long id, List<Member> members, boolean running)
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
    machines.startMember(spec.name(), settings, running);
    if (!running) {
      LOG.atLevel(hasMachines() ? Level.DEBUG : Level.INFO)
          .addKeyValue("settings", settings)
          .log("start a new member with these settings");
      run.clients().hooks().with(settings).run("start", options.settings().hooks().start());
    }
  }

  private void compare(Membership members, MemberSpec spec, Endpoint endpoint, long revision)
      throws IOException, InterruptedException {
    for (int attempt = 0; attempt < COMPARISONS; attempt++) {
      Endpoint leader = members.leader();
      tracker.waitFor("the comparison of " + spec.name() + " with the leader");
      Optional<ComparisonResult> found = probes.compare(leader, endpoint, revision);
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

  /** Does nothing, since each member has caught up before its promotion. */
  @Override
  public void catchUp() {}

  @Override
  public void followUntilCutover() throws InterruptedException {
    LOG.atInfo()
        .addKeyValue("endpoints", options.destination().endpoints())
        .log(
            "the new members are serving clients; the old ones keep serving until after the cutover");
    while (!cutoverDue.getAsBoolean()) {
      tracker.idleUntil("a request to cut over");
      tracker.checkRequests();
      tracker.pause();
    }
  }

  @Override
  public Optional<FencedSteps> prepareCutover() {
    PreflightCheck.requireNoProblem(probes.alarms());
    tracker.checkRequests();
    return Optional.empty();
  }

  @Override
  public Transition transition() {
    return this;
  }

  @Override
  public void begin() throws InterruptedException {
    if (hasMachines()) {
      if (tracker.stage() == Stage.SWITCHED) {
        watchClients();
      }
    } else if (tracker.stage().live() == Stage.Live.DESTINATION && !tracker.stage().isFinal()) {
      // The cutover command may stop old members.
      membership(tracker::checkStopRequest).moveLeaderOff(oldMembers());
      watchClients();
    }
  }

  @Override
  public void switchMachines(boolean forced) throws IOException, InterruptedException {
    if (hasMachines()) {
      stopWatching();
      machines.cutOver(forced, this::yieldToRollback);
      yieldToRollback();
      watchClients();
    }
  }

  /** Ends the current step if a rollback is requested, and still possible. */
  private void yieldToRollback() {
    tracker.checkStopRequest();
    for (MigrationRequest rollback : List.of(MigrationRequest.MERGE, MigrationRequest.ROLLBACK)) {
      if (Lifecycle.allows(tracker.stage(), Lifecycle.Step.CUT_OVER) && tracker.isAsked(rollback)) {
        throw new SupersededException(rollback);
      }
    }
  }

  /** Its waits end when the operator asks for another way to end the migration. */
  private Membership membershipAfterCutover(boolean forced) {
    return membership(
        () -> {
          yieldToRollback();
          yieldToForce(forced);
        });
  }

  private void yieldToForce(boolean forced) {
    if (!forced && tracker.isAsked(MigrationRequest.FORCE_FINISH)) {
      throw new SupersededException(MigrationRequest.FORCE_FINISH);
    }
  }

  /** A machine that cannot be asked may have clients. */
  private boolean mayHaveConnectedClients() {
    return clients()
        .connections()
        .filter(seen -> !seen.programs().isEmpty() || seen.error().isPresent())
        .isPresent();
  }

  /**
   * Fails unless each machine whose API server is given up is down. A failure of ssh alone, as with
   * an expired key, does not show that a machine is gone.
   */
  private void requireGone(List<String> unreachable, Membership members, boolean ofOldMembers)
      throws InterruptedException {
    if (unreachable.isEmpty()) {
      return;
    }
    List<Member> listed = members.list();
    Set<Long> old = oldMembers();
    Set<Long> silent = members.silent(old);
    if (silent.size() < unreachable.size()) {
      throw new LodestoneException(
              "cannot reach "
                  + String.join(", ", unreachable)
                  + ", but an old member still answers there, so a running API server could be left without etcd",
              "restore the access to that machine, or shut it down, and finish by force again")
          .remediedBy(MigrationRemedy.FORCE_FINISH);
    }
    List<String> answering =
        listed.stream()
            .filter(one -> old.contains(one.getID()) && !silent.contains(one.getID()))
            .map(Member::getName)
            .toList();
    machines.requireShutDown(unreachable, answering, ofOldMembers);
  }

  /** Watches the members that are to leave. */
  private void watchClients() {
    stopWatching();
    boolean old = tracker.stage().live() == Stage.Live.DESTINATION;
    ClientWatch renewals =
        old
            ? probes.watchRenewals("source", options.source())
            : probes.watchRenewals("destination", options.destination());
    remaining =
        Optional.of(
            options
                .machines()
                .map(asked -> ConnectionPoller.start(renewals, asked, old, run.scheduler()))
                .orElse(renewals));
    tracker.showClients(() -> remaining.map(ClientWatch::current));
  }

  @Override
  public RemainingClients clients() {
    return remaining.map(ClientWatch::current).orElse(RemainingClients.none("source"));
  }

  @Override
  public String adviceOnRemainingClients() {
    return (hasMachines()
            ? "point them at the new members"
            : "the members' metrics do not name them")
        + ". Clients that also know the new addresses move by themselves"
        + " when the old members leave, after a few failed requests; any other loses its lease";
  }

  /** Does nothing, since one cluster has no fence. */
  @Override
  public void requireSourceUnchanged() {}

  /** Does nothing, since every renewal reaches the one cluster. */
  @Override
  public void setGrace(boolean inGrace) {}

  /** Does nothing, since one cluster has no lag. */
  @Override
  public void refresh() {}

  @Override
  public boolean isProving() {
    return false;
  }

  /** Returns nothing, since each member was compared before the cutover. */
  @Override
  public Optional<VerificationException> proofFailure() {
    return Optional.empty();
  }

  @Override
  public void retryProof() {}

  /** Does nothing, since the old members have always taken writes. */
  @Override
  public void reopenSource() {}

  @Override
  public void undoRollback(boolean forced) {
    throw new IllegalStateException("replacing members never fences the destination");
  }

  @Override
  public void detachSource(boolean forced) throws IOException, InterruptedException {
    Membership members = membershipAfterCutover(forced);
    Staying needed = forced ? Staying.MAJORITY : Staying.ALL;
    if (tracker.stage() != Stage.FINISHING) {
      members.awaitRemovable(oldMembers(), needed);
      machines.verify(forced);
    }
    requireGone(machines.retrySkippedMoves(), members, /* ofOldMembers= */ true);
    yieldToRollback();
    tracker.commitTo(Phase.REMOVE_MEMBERS, Map.of());
    stopWatching();
    members.remove(oldMembers(), needed);
    machines.complete(Kind.RETIRE_MEMBER, Kind.WRITE_FINAL_MEMBERS, Kind.ENABLE_REPAIR);
  }

  /** Does nothing, since every renewal has reached the one cluster. */
  @Override
  public void end(boolean forced) {}

  /**
   * Sends the clients back, gives them the grace period to leave the new members, and removes
   * these.
   */
  @Override
  public void rollBack(MigrationRequest request) throws IOException, InterruptedException {
    if (!Lifecycle.allows(tracker.stage(), Lifecycle.Step.REMOVE_NEW_MEMBERS)) {
      throw new LodestoneException(
              "old members have already been removed, and cannot rejoin",
              "complete this migration; another one can then move the cluster back")
          .remediedBy(MigrationRemedy.RUN);
    }
    boolean forced = request == MigrationRequest.FORCE_FINISH;
    if (tracker.stage() != Stage.REMOVING_NEW_MEMBERS) {
      tracker.recordIntent(Event.ROLLING_BACK, Map.of());
    }
    stopWatching();
    machines.releaseNewMembers(forced);
    sendClientsBack(forced);
    watchClients();
    awaitReturnOfClients(forced);
    stopWatching();
    Membership members = membershipAfterCutover(forced);
    requireGone(machines.retrySkippedReturns(), members, /* ofOldMembers= */ false);
    removeNewMembers(members, forced ? Staying.MAJORITY : Staying.ALL);
    tracker.enter(Phase.DONE);
    tracker.recordResult(
        Event.ENDED, tracker.withUndone(Map.of("outcome", MigrationOutcome.ROLLED_BACK.name())));
    tracker.recordResult(
        Event.RETURNED, Map.of("millis", "0", "switch", run.clients().fingerprint()));
  }

  private void awaitReturnOfClients(boolean forced) throws InterruptedException {
    Deadline grace = run.scheduler().deadlineAfter(options.settings().leaseGrace());
    while ((!clients().haveLeft() && !grace.hasPassed())
        || (!forced && mayHaveConnectedClients())) {
      yieldToForce(forced);
      tracker.waitFor(
          "the clients to return; "
              + clients().summary()
              + (grace.hasPassed() ? "; a forced finish completes the rollback without them" : ""));
      tracker.pause();
    }
  }

  private void sendClientsBack(boolean forced) throws IOException, InterruptedException {
    tracker.waitFor("the rollback command");
    try {
      run.clients().toSource();
    } catch (IOException | LodestoneException e) {
      if (!forced) {
        throw e;
      }
      tracker.leaveUndone(
          "the clients were not sent back to the old members: " + FailureText.reason(e));
    }
  }

  @Override
  public void abort() throws IOException, InterruptedException {
    tracker.recordIntent(Event.ROLLING_BACK, Map.of());
    if (tracker.position().sameCluster()) {
      machines.releaseNewMembers(/* forced= */ false);
      // An abort cannot be forced, and must end although an old member is dead.
      removeNewMembers(membership(tracker::checkStopRequest), Staying.MAJORITY);
    }
  }

  private void removeNewMembers(Membership members, Staying needed)
      throws IOException, InterruptedException {
    Set<Long> added = new HashSet<>();
    for (MemberSpec spec : options.newMembers()) {
      members.find(spec).ifPresent(member -> added.add(member.getID()));
    }
    members.remove(added, needed);
    machines.stopNewMembers();
  }

  @Override
  public void close() {
    stopWatching();
    machines.close();
  }

  private void stopWatching() {
    remaining.ifPresent(ClientWatch::close);
    remaining = Optional.empty();
  }

  private Set<Long> oldMembers() {
    return Splitter.on(',')
        .splitToStream(journal.last(Event.REPLACING_MEMBERS).orElseThrow().fact("members"))
        .map(id -> Long.parseUnsignedLong(id, 16))
        .collect(Collectors.toSet());
  }
}
