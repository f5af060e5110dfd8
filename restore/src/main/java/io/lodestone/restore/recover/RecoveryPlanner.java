package io.lodestone.restore.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.MemberList;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.recover.RecoveryOverview.Origin;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides on the plan of a recovery: the one that is under way on its machines, else the one that
 * another machine has begun, else a new one. Changes nothing until {@link #publish}. Confined to
 * one thread.
 */
final class RecoveryPlanner {
  /** The cluster continues at a multiple of this, and skips at least as many revisions. */
  private static final long STRIDE = 1_000_000_000;

  /** Two elections, with etcd's default timeout. */
  static final Duration ELECTION = Duration.ofSeconds(4);

  private static final Duration JOINABLE = Duration.ofDays(1);

  /** The old cluster may take writes this long after a plan, while its machines join one by one. */
  private static final Duration ROLLOUT = Duration.ofMinutes(30);

  /** A command that comes this soon after the end repeats one whose end nobody saw. */
  static final Duration JUST_FINISHED = Duration.ofMinutes(10);

  private final RecoverySource source;
  private final RecoveryHosts hosts;
  private final RecoveryListener listener;
  private final Clock clock;

  /** The number of the plan in the repository, or the one to propose it under. */
  private long number;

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
      boolean dropsLeasedKeys) {}

  record Chosen(RecoveryPlan plan, Origin origin) {}

  RecoveryPlanner(
      RecoverySource source, RecoveryHosts hosts, RecoveryListener listener, Clock clock) {
    this.source = source;
    this.hosts = hosts;
    this.listener = listener;
    this.clock = clock;
  }

  /** The plan that a command with this point continues or joins. */
  Optional<Chosen> existing(String askedAs) throws IOException, InterruptedException {
    List<Journal> journals = journals();
    Optional<Journal> underWay = journals.stream().filter(Journal::underWay).findFirst();
    if (underWay.isPresent()) {
      RecoveryPlan plan = underWay.get().plan();
      if (isMeant(plan, askedAs)
          && journals.stream().noneMatch(journal -> contradicts(journal, plan))) {
        return Optional.of(new Chosen(plan, Origin.CONTINUED));
      }
      // One that has stopped nothing yet, perhaps since its source was damaged, is given up.
      if (journals.stream().anyMatch(Journal::hasStoppedServices)) {
        throw new LodestoneException(
                "another recovery is in progress, to revision "
                    + plan.point().revision()
                    + " of "
                    + plan.point().source(),
                "rerun the command that started it")
            .remediedBy(RecoveryRemedy.UNDO);
      }
    }
    if (journals.size() == hosts.all().size()
        && journals.stream().allMatch(it -> hasJustFinished(it, journals.get(0).plan(), askedAs))
        && stillHasRecoveredData(journals.get(0).plan())) {
      return Optional.of(new Chosen(journals.get(0).plan(), Origin.FINISHED));
    }
    return joinable(askedAs).map(plan -> new Chosen(plan, Origin.JOINED));
  }

  private boolean isMeant(RecoveryPlan plan, String askedAs) {
    return (askedAs.isEmpty() || askedAs.equals(plan.askedAs())) && source.isSourceOf(plan.point());
  }

  private List<Journal> journals() {
    return hosts.all().stream().flatMap(host -> host.journal().stream()).toList();
  }

  private static boolean contradicts(Journal journal, RecoveryPlan plan) {
    return journal.underWay()
        && (!journal.plan().equals(plan) || Journal.Stage.DONE.isBefore(journal.stage()));
  }

  private boolean hasJustFinished(Journal journal, RecoveryPlan plan, String askedAs) {
    return journal.stage() == Journal.Stage.DONE
        && journal.plan().equals(plan)
        && plan.askedAs().equals(askedAs)
        && source.isSourceOf(plan.point())
        && journal.changedAt().plus(JUST_FINISHED).isAfter(clock.instant());
  }

  /** A second accident may follow within minutes, and must not be reported as repaired. */
  private boolean stillHasRecoveredData(RecoveryPlan plan)
      throws IOException, InterruptedException {
    for (RecoveryHosts.Host host : hosts.survey(source, plan.point().stateAt()).keySet()) {
      if (host.steps().storedRevision() < plan.newRevision()
          && host.steps().findRunning(List.of()).stream()
              .noneMatch(own -> own.revision() == 0 || own.revision() >= plan.newRevision())) {
        return false;
      }
    }
    return true;
  }

  private Optional<RecoveryPlan> joinable(String askedAs) throws IOException {
    Optional<RecoveryRecords> records =
        hosts.local().isPresent() ? source.records() : Optional.empty();
    number = records.isPresent() ? records.get().newest() : 0;
    if (number == 0) {
      return Optional.empty();
    }
    RecoveryPlan plan = records.orElseThrow().read(number, RecoveryPlan.class);
    boolean open =
        isMeant(plan, askedAs)
            && plan.madeAt().plus(JOINABLE).isAfter(clock.instant())
            && journals().stream().noneMatch(journal -> journal.plan().equals(plan))
            && records.get().isOpen(number, hosts.all().get(0).name(), plan.members().size());
    if (open && source.recount(plan.point()).knownUntil().isAfter(plan.madeAt().plus(ROLLOUT))) {
      listener.warning(
          "ignoring the plan of " + plan.madeAt() + ", since the cluster kept running after it");
      return Optional.empty();
    }
    return open ? Optional.of(plan) : Optional.empty();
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
      old = probe(hosts.survey(source, newest.get().stateAt()), newest.get(), List.of());
    } catch (LodestoneException e) {
      return; // An earlier point may be intact. Its plan repeats this check, and reports what
      // fails.
    }
    if (old.healthy()) {
      old.requireLost(backedUp);
    }
  }

  /** Fails if the old cluster still has a quorum, unless the request replaces it. */
  RecoveryOverview overview(Request request) throws IOException, InterruptedException {
    Optional<Chosen> existing = existing(request.askedAs());
    if (existing.isEmpty() && !request.replacesRunning() && request.target().before().isPresent()) {
      requireUnhealthy();
    }
    Optional<RecoverySource.Offer> offer =
        existing.isEmpty() ? Optional.of(source.offer(request.target())) : Optional.empty();
    RecoveryPlan.Point point =
        existing.map(it -> it.plan().point()).orElseGet(() -> offer.orElseThrow().point());

    Map<RecoveryHosts.Host, RecoveryHost.Survey> surveys = hosts.survey(source, point.stateAt());
    return existing.isPresent()
        ? resume(request, existing.get(), surveys)
        : propose(request, offer.orElseThrow(), surveys);
  }

  private RecoveryOverview resume(
      Request request, Chosen existing, Map<RecoveryHosts.Host, RecoveryHost.Survey> surveys)
      throws IOException, InterruptedException {
    RecoveryPlan plan = existing.plan();
    if (request.dropsLeasedKeys() && !plan.dropsLeasedKeys()) {
      throw new LodestoneException(
              "the recovery that began at " + plan.madeAt() + " keeps leased keys",
              "to drop them, take it back on every machine first")
          .remediedBy(RecoveryRemedy.UNDO);
    }
    RecoveryOverview overview = overview(plan, existing.origin(), surveys);
    if (!request.replacesRunning()
        && hosts.all().stream().noneMatch(host -> host.reached(plan, Journal.Stage.STOPPING))) {
      probe(surveys, plan.point(), plan.members())
          .withoutRecovered(overview)
          .requireLost(plan.point().revision());
    }
    return overview;
  }

  private RecoveryOverview propose(
      Request request,
      RecoverySource.Offer offer,
      Map<RecoveryHosts.Host, RecoveryHost.Survey> surveys)
      throws IOException, InterruptedException {
    RecoveryPlan.Point point = offer.point();
    Optional<List<MemberSpec>> named = request.members();
    OldCluster old = probe(surveys, point, named.orElse(List.of()));
    if (!request.replacesRunning() && named.isEmpty() && !old.members().reliable()) {
      // A living cluster matters more than the members that cannot be named.
      old.requireLost(point.revision());
    }
    List<MemberSpec> members = named.orElseGet(() -> members(surveys, old.members()));
    long highest = offer.highestRevision();
    long start =
        newRevision(
            members.size() == surveys.size() ? Math.max(highest, highestOnHosts(old)) : highest);
    RecoveryOverview overview =
        overview(
            new RecoveryPlan(
                clock.instant(),
                request.askedAs(),
                point,
                start,
                members,
                request.dropsLeasedKeys() ? Optional.of(true) : Optional.empty(),
                Optional.of(true)),
            Origin.NEW,
            surveys);
    if (!request.replacesRunning()) {
      old.withoutRecovered(overview).requireLost(point.revision());
    }
    if (point.lostRevisions() == 0) {
      reportNewerSurvivor(old.withoutRecovered(overview), point);
    }
    return overview;
  }

  private void reportNewerSurvivor(OldCluster old, RecoveryPlan.Point point) {
    if (old.running().stream().anyMatch(status -> status.state() == PeerStatus.State.HAS_LEADER)) {
      return;
    }
    NavigableMap<Long, String> byRevision = new TreeMap<>();
    old.running().forEach(status -> byRevision.put(status.revision(), status.endpoint()));
    hosts.all().forEach(host -> byRevision.put(host.steps().storedRevision(), host.name()));
    Map.Entry<Long, String> newest = byRevision.lastEntry();
    if (newest.getKey() > point.revision()) {
      listener.newerSurvivor(newest.getValue(), newest.getKey() - point.revision());
    }
  }

  private OldCluster probe(
      Map<RecoveryHosts.Host, RecoveryHost.Survey> surveys,
      RecoveryPlan.Point point,
      List<MemberSpec> planned)
      throws IOException, InterruptedException {
    RecordedMembers recorded = source.members(point);
    List<MemberList.Entry> more = new ArrayList<>(source.laterMembers(point));
    planned.stream()
        .filter(
            member ->
                recorded.members().stream()
                    .allMatch(known -> Collections.disjoint(known.peerUrls(), member.peerUrls())))
        .forEach(
            member ->
                more.add(
                    new MemberList.Entry("", member.name(), member.peerUrls(), List.of(), false)));
    OldCluster old = OldCluster.probe(surveys, recorded, more);
    if (!old.mayBeElecting()) {
      return old;
    }
    TimeUnit.MILLISECONDS.sleep(ELECTION.toMillis());
    return OldCluster.probe(surveys, recorded, more);
  }

  /** Counts only if no other machine has to arrive at the same plan, since it may see less. */
  private long highestOnHosts(OldCluster old) {
    return journals().stream()
        .filter(journal -> journal.proof().isPresent())
        .map(journal -> journal.plan().newRevision())
        .reduce(old.highestRevision(), Math::max);
  }

  private RecoveryOverview overview(
      RecoveryPlan plan, Origin origin, Map<RecoveryHosts.Host, RecoveryHost.Survey> surveys) {
    List<RecoveryOverview.Host> shown = new ArrayList<>();
    List<String> elsewhere =
        new ArrayList<>(plan.cluster().members().stream().map(MemberSpec::name).toList());
    surveys.forEach(
        (host, survey) -> {
          String member =
              MemberMatch.require(host.name(), survey.installation(), plan.members()).name();
          if (!elsewhere.remove(member)) {
            throw new InvalidConfigException(
                "two machines have the member " + member, "list each machine only once");
          }
          shown.add(
              new RecoveryOverview.Host(
                  host.name(), member, survey.installation(), survey.files()));
        });
    return new RecoveryOverview(
        plan, origin, shown, elsewhere, source.fileForOthers().filter(any -> !elsewhere.isEmpty()));
  }

  /** A round number, so that machines that cannot ask each other find the same one. */
  private long newRevision(long highestKnown) {
    long highest =
        journals().stream()
            .filter(journal -> journal.stage() == Journal.Stage.DONE)
            .map(journal -> journal.plan().newRevision())
            .reduce(highestKnown, Math::max);
    return revisionAbove(highest);
  }

  private static long revisionAbove(long highest) {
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
  private List<MemberSpec> members(
      Map<RecoveryHosts.Host, RecoveryHost.Survey> surveys, RecordedMembers recorded) {
    List<MemberSpec> known =
        (hosts.local().isPresent() ? recorded.voters(listener::warning) : recorded.namedVoters())
            .stream().map(hosts.map()::rewrite).toList();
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
    String leftOut =
        Stream.concat(voters.stream().map(MemberSpec::name), nameless)
            .collect(Collectors.joining(", "));
    if (!leftOut.isEmpty()) {
      listener.warning(
          "these members of the source are not in the new cluster, and must stay stopped: "
              + leftOut);
    }
  }

  /** Lets the other machines find the plan. Fails if one of them has proposed another meanwhile. */
  void publish(RecoveryOverview overview) throws IOException {
    Optional<RecoveryRecords> records =
        hosts.local().isPresent() && !overview.elsewhere().isEmpty()
            ? source.records()
            : Optional.empty();
    if (records.isEmpty()
        || (overview.origin() != Origin.NEW && overview.origin() != Origin.JOINED)) {
      return;
    }
    boolean ours = true;
    try {
      ours = overview.origin() == Origin.JOINED || records.get().propose(++number, overview.plan());
      if (ours) {
        hosts.all().get(0).steps().begin(overview.plan(), overview.hosts().get(0).member());
        records.get().join(number, hosts.all().get(0).name());
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      RecoveryPlan.Point point = overview.plan().point();
      listener.warning(
          "cannot record the plan in the repository ("
              + e.getMessage()
              + "); on the other machines, specify lineage "
              + point.lineage().orElseThrow()
              + " and revision "
              + point.revision());
    }
    if (!ours) {
      throw new LodestoneException(
          "another machine has just started a recovery; nothing was changed here",
          "run the command again to join it");
    }
  }

  /** Keeps further machines from joining a plan that is undone. */
  void withdraw(RecoveryPlan plan) throws IOException {
    Optional<RecoveryRecords> records = source.records();
    long newest = records.isPresent() ? records.get().newest() : 0;
    if (newest > 0 && records.orElseThrow().read(newest, RecoveryPlan.class).equals(plan)) {
      records.get().withdraw(newest);
    }
  }
}
