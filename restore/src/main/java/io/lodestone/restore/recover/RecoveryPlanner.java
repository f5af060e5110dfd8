package io.lodestone.restore.recover;

import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.auth.Bcrypt;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.notes.V2Note;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.plan.RecoveryShortfalls;
import io.lodestone.restore.recover.EarlierPlans.Chosen;
import io.lodestone.restore.recover.OldClusterCheck.Guard;
import io.lodestone.restore.recover.RecoveryHosts.Host;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.Journal;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides on the plan of a recovery: one of the {@link EarlierPlans}, or else a new one. Changes
 * nothing. Confined to one thread.
 */
public final class RecoveryPlanner {
  /** The cluster continues at a multiple of this, and skips at least as many revisions. */
  static final long STRIDE = 1_000_000_000;

  private final Surveyor surveyor;
  private final RecoverySource source;
  private final RecoveryHosts hosts;
  private final RecoveryListener listener;
  private final EarlierPlans earlier;
  private final BackupCatchUp catchUp;
  private boolean hasProbed;

  /**
   * What a person has asked for.
   *
   * @param members empty to take them from the machines and the source
   */
  record Request(
      RecoveryTarget target,
      String askedAs,
      Optional<List<MemberSpec>> members,
      boolean replacesRunning,
      boolean dropsLeasedKeys,
      Optional<String> newRootPassword) {
    boolean lacksPasswordIn(RecoveryPlan plan) {
      return newRootPassword.isPresent() && !plan.givesRoot(newRootPassword.get());
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
      return "recovery to " + target;
    }
  }

  /**
   * A plan with all that its run needs.
   *
   * @param replacesRunning whether a person has agreed, now or in the run that is resumed
   * @param foreseen what the run will leave undone
   */
  record Planned(
      RecoveryOverview overview,
      RecoverySource source,
      EarlierPlans plans,
      boolean replacesRunning,
      Guard guard,
      LostWrites.Found lostWrites,
      List<Shortfall> foreseen) {
    RecoveryPlan plan() {
      return overview.plan();
    }
  }

  RecoveryPlanner(Surveyor surveyor) {
    this.surveyor = surveyor;
    this.source = surveyor.source();
    this.hosts = surveyor.hosts();
    this.listener = surveyor.listener();
    this.earlier = new EarlierPlans(surveyor);
    this.catchUp = new BackupCatchUp(surveyor);
  }

  EarlierPlans earlier() {
    return earlier;
  }

  BackupCatchUp outageJournals() {
    return catchUp;
  }

  /** Refuses a healthy cluster before the search for a point, which can take minutes. */
  void requireUnhealthy() throws IOException, InterruptedException {
    OldCluster old;
    long backedUp;
    try {
      Optional<RecoveryPlan.Point> newest = source.newestPoint();
      if (newest.isEmpty()) {
        return;
      }
      backedUp = newest.get().revision();
      old = probe(check(surveyor.find(newest.get().stateAt()), newest.get(), List.of()));
    } catch (LodestoneException e) {
      return; // An earlier point may be intact. Its plan repeats this check, and reports what
      // fails.
    }
    if (old.healthy()) {
      old.requireLost(backedUp);
    }
  }

  /** Fails if the old cluster still has a quorum, unless the request replaces it. */
  Planned plan(Request request) throws IOException, InterruptedException {
    Optional<Chosen> existing =
        earlier
            .find(request.askedAs())
            .filter(one -> one.origin() != Origin.FINISHED || !request.lacksPasswordIn(one.plan()));
    if (existing.isPresent()) {
      if (existing.get().origin() == Origin.JOINED) {
        catchUp.skip();
      }
      return resume(request, existing.get());
    }
    catchUp
        .pending()
        .forEach(
            journal ->
                listener.warning(
                    journal + "; this plan leaves them out, but a recovery stores them first"));
    if (!request.replacesRunning() && request.target().before().isPresent()) {
      requireUnhealthy();
    }
    listener.planning("looking for the point");
    Optional<RecoveryPlan> unstarted = earlier.unstarted(request.askedAs());
    Optional<RecoveryPlan> repeated =
        unstarted.filter(
            plan ->
                !plan.askedAs().isEmpty()
                    && (!request.askedAs().isEmpty()
                        || request.target().equals(RecoveryTarget.NEWEST)));
    RecoverySource.Offer offer =
        repeated.isPresent()
            ? source.offerAgain(repeated.get().point())
            : source.offer(request.target());
    // Another machine may have named the same point in other words.
    Optional<Chosen> same =
        earlier.shared(plan -> plan.undoes().isEmpty() && plan.point().isSameAs(offer.point()));
    return same.isPresent()
        ? resume(request, same.get())
        : propose(request, offer, unstarted.filter(plan -> plan.point().isSameAs(offer.point())));
  }

  Planned resume(Request request, Chosen existing) throws IOException, InterruptedException {
    RecoveryPlan plan = existing.plan();
    if (request.dropsLeasedKeys() && !plan.dropsLeasedKeys()) {
      throw new LodestoneException(
              "the recovery that began at " + plan.madeAt() + " keeps leased keys",
              "to drop them, take it back on every machine first")
          .remediedBy(RecoveryRemedy.UNDO);
    }
    if (request.lacksPasswordIn(plan)) {
      throw new LodestoneException(
              "the recovery that began at " + plan.madeAt() + " does not give root this password",
              "finish it as it began, or take it back on every machine; then reset the password")
          .remediedBy(RecoveryRemedy.UNDO);
    }
    if (request.members().filter(named -> !named.equals(plan.members())).isPresent()) {
      listener.warning("the members are those of the plan that has begun, and not the named ones");
    }
    Map<Host, MachineSurvey> surveys = surveyor.plan(plan.point(), Optional.of(plan));
    if (existing.origin() == Origin.CONTINUED) {
      Surveyor.withMembers(surveys).forEach((host, survey) -> requirePartOf(plan, host, survey));
    }
    if (existing.origin() == Origin.CONTINUED
        && surveys.values().stream().anyMatch(MachineSurvey::lacksSnapshot)) {
      // A survivor's export may be gone, or on a machine that is not part of this run.
      PointData unused = source.data(plan.point());
    }
    RecoveryOverview overview = overview(plan, existing.origin(), surveys);
    boolean agreed =
        request.replacesRunning()
            || hosts.journals().stream()
                .anyMatch(
                    it -> it.hasReached(plan, Journal.Stage.STOPPING) && it.replacesRunning());
    if (agreed
        || hosts.all().stream().allMatch(host -> host.reached(plan, Journal.Stage.STARTING))) {
      return new Planned(
          overview, source, earlier, agreed, Guard.NONE, LostWrites.Found.NONE, foreseen(surveys));
    }
    OldClusterCheck check = check(surveys, plan.point(), plan.members());
    OldCluster old = probe(check);
    try {
      Guard guard = guard(check, old, overview);
      LostWrites.Found lostWrites = lostWrites(request, old, overview);
      return new Planned(
          overview.withHarms(lostWrites.harms()),
          source,
          earlier,
          false,
          guard,
          lostWrites,
          foreseen(surveys));
    } catch (OldCluster.AliveException e) {
      throw hosts.all().stream().anyMatch(host -> host.reached(plan, Journal.Stage.STOPPING))
          ? OldCluster.cameBack(e)
          : e;
    }
  }

  private static List<Shortfall> foreseen(Map<Host, MachineSurvey> surveys) {
    return surveys.entrySet().stream()
        .flatMap(
            one ->
                RecoveryShortfalls.notBroughtBack(one.getKey().name(), one.getValue().warnings())
                    .stream())
        .toList();
  }

  private static void requirePartOf(RecoveryPlan plan, Host host, MachineSurvey survey) {
    if (MemberMatch.find(host.name(), survey.installation(), plan.members()).isEmpty()) {
      throw new LodestoneException(
              "a recovery without " + host.name() + " is in progress",
              "finish it on its own machines, which are those of "
                  + plan.members().stream().map(MemberSpec::name).collect(Collectors.joining(", "))
                  + ", or take it back")
          .remediedBy(RecoveryRemedy.UNDO);
    }
  }

  private Guard guard(OldClusterCheck check, OldCluster old, RecoveryOverview overview)
      throws IOException {
    return check.requireLost(
        old,
        overview,
        () ->
            !overview.elsewhere().isEmpty()
                && (overview.origin() != Origin.NEW || earlier.hasJoiners(overview.plan())));
  }

  /**
   * @param unstarted an earlier plan for the same point, which is kept if nothing else has changed
   */
  Planned propose(Request request, RecoverySource.Offer offer, Optional<RecoveryPlan> unstarted)
      throws IOException, InterruptedException {
    List<Harm> ofUsers = new ArrayList<>();
    RecoveryPlan.Point point = source.planUsers(offer.point(), ofUsers::add);
    Map<Host, MachineSurvey> surveys = surveyor.plan(point, Optional.empty());
    Optional<List<MemberSpec>> named = request.members();
    OldClusterCheck check = check(surveys, point, named.orElse(List.of()));
    OldCluster old = probe(check);
    if (!request.replacesRunning() && named.isEmpty() && !old.members().reliable()) {
      // A living cluster matters more than the members that cannot be named.
      old.requireLost(point.revision());
    }
    Map<Host, MachineSurvey> ofMembers = Surveyor.withMembers(surveys);
    List<MemberSpec> members = named.orElseGet(() -> members(ofMembers, old.members()));
    boolean wholeCluster = members.size() == ofMembers.size();
    boolean drops =
        request.dropsLeasedKeys() || unstarted.filter(RecoveryPlan::dropsLeasedKeys).isPresent();
    RecoveryPlan fresh =
        new RecoveryPlan(
            hosts.time().now(),
            request.askedAs(),
            point.inPlan(drops, areHoldersUnknown(request, point)),
            newRevision(offer, old, wholeCluster),
            members,
            drops ? Optional.of(true) : Optional.empty(),
            Optional.of(true),
            surveyor.undoes(),
            rootPasswordHash(request, point, wholeCluster));
    Optional<RecoveryPlan> kept =
        unstarted.filter(plan -> wholeCluster && canStandFor(plan, fresh));
    RecoveryOverview overview =
        overview(kept.orElse(fresh), kept.isPresent() ? Origin.CONTINUED : Origin.NEW, surveys);
    if (surveyor.undoes().isEmpty()) {
      ControlPlaneCheck.run(overview.plan(), surveys, listener);
    }
    Guard guard = request.replacesRunning() ? Guard.NONE : guard(check, old, overview);
    LostWrites.Found lostWrites = lostWrites(request, old, overview);
    List<Harm> harms = new ArrayList<>(lostWrites.harms());
    source
        .rollbackSeenBy(hosts.coordinator())
        .ifPresent(
            rollback -> {
              if (surveyor.undoes().isEmpty() && overview.plan().askedAs().isEmpty()) {
                harms.add(new Harm(Harm.Kind.LOST_WRITES, rollback.text(), rollback.hintForPlan()));
              } else {
                listener.warning(rollback.text() + "; " + rollback.hintForPlan());
              }
            });
    if (source.omitsV2Keys(point)) {
      harms.add(
          new Harm(
              Harm.Kind.V2_KEYS_LEFT_BEHIND,
              V2Note.NOT_RESTORED,
              "if the v2 keys are needed, bring a quorum back, or export them from a member first"));
    }
    // Whoever undoes a recovery asks for the users of the old data.
    if (surveyor.undoes().isEmpty()) {
      source.laterLineages(point).ifPresent(listener::lineageReplaced);
      harms.addAll(
          ofUsers.isEmpty()
              ? authenticationOfMembers(point, List.copyOf(ofMembers.keySet())).stream().toList()
              : ofUsers);
    }
    return new Planned(
        overview.withHarms(harms),
        source,
        earlier,
        request.replacesRunning(),
        guard,
        lostWrites,
        foreseen(surveys));
  }

  /** Machines that are recovered one by one could agree on a hash only through the repository. */
  private Optional<String> rootPasswordHash(
      Request request, RecoveryPlan.Point point, boolean wholeCluster)
      throws IOException, InterruptedException {
    if (request.newRootPassword().isEmpty()) {
      return Optional.empty();
    }
    if (!wholeCluster) {
      throw new InvalidConfigException(
              "root's password can be reset only on all members at once", "name all their machines")
          .remediedBy(RecoveryRemedy.NAME_HOSTS);
    }
    if (!source.requiresLogin(point, hosts.environment())) {
      throw new InvalidConfigException(
          "authentication is off at this point, so root's password need not be reset",
          "recover without a reset, and then change the password");
    }
    return request.newRootPassword().map(password -> Bcrypt.DEFAULT.hash(password).toStringUtf8());
  }

  /**
   * Finds a member that demands a login although the point does not. A backup may know better than
   * a member that is behind, but a snapshot may be of any cluster, or a salvage without users.
   */
  private Optional<Harm> authenticationOfMembers(RecoveryPlan.Point point, List<Host> members)
      throws IOException, InterruptedException {
    for (Host host : source instanceof SurvivorRecoverySource ? List.<Host>of() : members) {
      Optional<AuthState> stored =
          host.steps().storedAuth(Optional.empty()).filter(AuthState::enabled);
      if (stored.isEmpty()) {
        continue;
      }
      if (source.requiresLogin(point, hosts.environment())) {
        break;
      }
      if (source instanceof SnapshotRecoverySource
          || source.lacksUsersOf(stored, point, hosts.environment())) {
        return Optional.of(
            new Harm(
                Harm.Kind.LOST_AUTHENTICATION,
                "the member on "
                    + host.name()
                    + " has authentication on, but this point has not, so the recovered cluster would admit anybody",
                "choose a point or a source that has the users"));
      }
    }
    return Optional.empty();
  }

  /**
   * Holders are compared only within the point's lineage, and only as far as it is backed up now. A
   * cluster that is replaced while it runs goes on until its members are stopped. No later check
   * could help: if its clients take leases all the time, every plan would be out of date.
   */
  private boolean areHoldersUnknown(Request request, RecoveryPlan.Point point) throws IOException {
    return surveyor.undoes().isEmpty()
        && point.lineage().isPresent()
        && (request.replacesRunning() || source.isReplaced(point));
  }

  private static boolean canStandFor(RecoveryPlan earlier, RecoveryPlan fresh) {
    return earlier.point().lineage().isPresent()
        && fresh.point().endOfBackup().stream()
            .allMatch(end -> earlier.point().endOfBackup().equals(Optional.of(end)))
        && earlier.point().keptPasswords().equals(fresh.point().keptPasswords())
        && earlier
            .point()
            .endOfLostRevisions()
            .map(Complete::revision)
            .equals(fresh.point().endOfLostRevisions().map(Complete::revision))
        && earlier.point().endsAllLeases() == fresh.point().endsAllLeases()
        && earlier.rootPasswordHash().equals(fresh.rootPasswordHash())
        && earlier.members().equals(fresh.members())
        && earlier.dropsLeasedKeys() == fresh.dropsLeasedKeys()
        && earlier.newRevision() >= fresh.newRevision();
  }

  private OldClusterCheck check(
      Map<Host, MachineSurvey> surveys, RecoveryPlan.Point point, List<MemberSpec> planned)
      throws IOException, InterruptedException {
    return new OldClusterCheck(hosts, source, Surveyor.withMembers(surveys), point, planned);
  }

  private OldCluster probe(OldClusterCheck check) throws IOException, InterruptedException {
    if (!hasProbed) {
      listener.planning("looking for members that still run");
      hasProbed = true;
    }
    return check.probe();
  }

  private LostWrites.Found lostWrites(Request request, OldCluster old, RecoveryOverview overview)
      throws IOException, InterruptedException {
    return new LostWrites(surveyor, catchUp, request, overview).find(old);
  }

  private RecoveryOverview overview(
      RecoveryPlan plan, Origin origin, Map<Host, MachineSurvey> surveys) {
    List<MachinePlan> shown = new ArrayList<>();
    List<String> elsewhere =
        new ArrayList<>(plan.cluster().members().stream().map(MemberSpec::name).toList());
    surveys.forEach(
        (host, survey) -> {
          boolean hasMember = survey.installation().hasMember();
          String member =
              hasMember
                  ? MemberMatch.require(host.name(), survey.installation(), plan.members()).name()
                  : "";
          if (hasMember && !elsewhere.remove(member)) {
            throw new InvalidConfigException(
                "two machines have the member " + member, "list each machine only once");
          }
          shown.add(
              new MachinePlan(
                  host.name(),
                  member,
                  survey.installation(),
                  survey.files(),
                  survey.remaining(),
                  survey.preparation()));
        });
    return new RecoveryOverview(
        plan,
        origin,
        shown,
        elsewhere,
        source.fileForOthers().filter(any -> !elsewhere.isEmpty()),
        List.of());
  }

  /**
   * A round number, so that machines that cannot ask each other find the same one. For the same
   * reason, what only these machines know counts only if they are the whole cluster, or if the
   * others read the plan in the repository.
   */
  private long newRevision(RecoverySource.Offer offer, OldCluster old, boolean wholeCluster)
      throws IOException {
    boolean alone = wholeCluster || source.records().isPresent();
    long highest = offer.highestRevision();
    for (Journal journal : hosts.journals()) {
      if (journal.stage() == Journal.Stage.DONE || (alone && journal.mayHaveServed())) {
        highest = Math.max(highest, journal.plan().newRevision());
      }
    }
    if (alone) {
      highest =
          hosts.all().stream()
              .mapToLong(host -> host.steps().storedRevision())
              .reduce(Math.max(highest, old.highestRevision()), Math::max);
    }
    if (wholeCluster && offer.point().lineage().isEmpty() && source.history().isPresent()) {
      highest = Math.max(highest, source.history().get().highestRevision(surveyor.undoes()));
    }
    return revisionAbove(highest);
  }

  public static long revisionAbove(long highest) {
    return (highest / STRIDE + 2) * STRIDE;
  }

  /** The plan as far as the source alone decides it. */
  static RecoveryPlan preview(
      RecoverySource source, RecoveryTarget target, String askedAs, Instant now)
      throws IOException, InterruptedException {
    RecoverySource.Offer offer = source.offer(target);
    RecordedMembers recorded = source.members(offer.point());
    return new RecoveryPlan(
        now,
        askedAs,
        offer.point(),
        revisionAbove(offer.highestRevision()),
        recorded.reliable() ? recorded.namedVoters() : List.of());
  }

  /** One machine takes the others from the source. Several machines are the whole cluster. */
  private List<MemberSpec> members(Map<Host, MachineSurvey> surveys, RecordedMembers recorded) {
    List<MemberSpec> known =
        (hosts.local().isPresent() ? recorded.voters(listener::warning) : recorded.namedVoters())
            .stream().map(surveyor.map()::rewrite).toList();
    List<MemberSpec> members = new ArrayList<>();
    List<MemberSpec> others = new ArrayList<>(known);
    surveys.forEach(
        (host, survey) -> {
          Optional<MemberSpec> before = MemberMatch.find(host.name(), survey.installation(), known);
          before.ifPresent(others::remove);
          if (before.isEmpty() && hosts.local().isPresent()) {
            throw MemberMatch.unknown(host.name(), survey.installation(), known);
          }
          members.add(MemberMatch.asInstalled(host.name(), survey.installation(), before, known));
        });
    if (hosts.local().isPresent()) {
      members.addAll(others);
    } else {
      warnOfLeftOut(others, recorded, members);
    }
    members.sort(Comparator.comparing(MemberSpec::name));
    return members;
  }

  private void warnOfLeftOut(
      List<MemberSpec> voters, RecordedMembers recorded, List<MemberSpec> planned) {
    Stream<String> nameless =
        recorded.members().stream()
            .filter(member -> member.name().isBlank())
            .flatMap(member -> member.peerUrls().stream())
            .filter(url -> planned.stream().noneMatch(member -> member.peerUrls().contains(url)));
    List<String> leftOut = Stream.concat(voters.stream().map(MemberSpec::name), nameless).toList();
    if (!leftOut.isEmpty()) {
      listener.membersLeftOut(leftOut);
    }
  }
}
