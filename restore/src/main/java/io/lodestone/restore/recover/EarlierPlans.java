package io.lodestone.restore.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.Journal;
import io.lodestone.restore.state.Journal.Stage;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataReplacement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * Finds the plan that a command continues or joins, in the machines' journals and in the
 * repository, and publishes a new one there. A plan that has been overtaken by events is not
 * continued. Confined to one thread.
 */
final class EarlierPlans {

  private static final Duration JOINABLE = Duration.ofDays(1);

  /** The old cluster may take writes this long after a plan, while its machines join one by one. */
  private static final Duration ROLLOUT = Duration.ofMinutes(30);

  private final Surveyor surveyor;
  private final RecoveryHosts hosts;
  private final RecoverySource source;
  private final RecoveryListener listener;
  private final Map<String, Optional<Chosen>> byWords = new HashMap<>();

  /** The number of the newest plan in the repository, when that was last read. */
  private long number;

  private boolean published;

  record Chosen(RecoveryPlan plan, Origin origin) {}

  EarlierPlans(Surveyor surveyor) {
    this.surveyor = surveyor;
    this.hosts = surveyor.hosts();
    this.source = surveyor.source();
    this.listener = surveyor.listener();
  }

  /** Returns the plan that binds a command with this point. Fails if another one is under way. */
  Optional<Chosen> find(String askedAs) throws IOException, InterruptedException {
    Optional<Chosen> known = byWords.get(askedAs);
    if (known == null) {
      known = search(askedAs);
      byWords.put(askedAs, known);
    }
    return known;
  }

  private Optional<Chosen> search(String askedAs) throws IOException, InterruptedException {
    Optional<RecoveryPlan> started = started();
    if (started.isPresent()) {
      RecoveryPlan plan = started.get();
      boolean turnedBack =
          hosts.journals().stream()
              .anyMatch(journal -> journal.plan().equals(plan) && journal.stage() == Stage.UNDOING);
      if (isMeant(plan, askedAs) && !turnedBack) {
        return Optional.of(new Chosen(plan, Origin.CONTINUED));
      }
      // An undo cannot be taken back, so a recovery is the only other way out of it.
      if (plan.undoes().isEmpty()) {
        throw new LodestoneException(
                "another recovery is in progress, to revision "
                    + plan.point().revision()
                    + " of "
                    + plan.point().source(),
                "rerun the command that started it")
            .remediedBy(RecoveryRemedy.UNDO);
      }
    }
    Optional<RecoveryPlan> finished = justFinished(askedAs);
    return finished.isPresent()
        ? Optional.of(new Chosen(finished.get(), Origin.FINISHED))
        : shared(plan -> isMeant(plan, askedAs));
  }

  /** Returns the latest plan that has stopped services, has not ended, and still applies. */
  Optional<RecoveryPlan> started() throws IOException, InterruptedException {
    List<Journal> journals = hosts.journals();
    Optional<RecoveryPlan> latest =
        journals.stream()
            .filter(journal -> journal.reached(Stage.STOPPING))
            .filter(journal -> journal.stage() != Stage.UNDONE)
            .map(Journal::plan)
            .max(RecoveryPlan.IN_ORDER)
            .filter(
                plan -> journals.stream().anyMatch(it -> it.underWay() && it.plan().equals(plan)));
    if (latest.isEmpty()) {
      return latest;
    }
    Optional<String> reason = whyOvertaken(latest.get());
    long revision = latest.get().newRevision();
    if (reason.isEmpty()
        && journals.stream()
            .anyMatch(it -> it.stage() == Stage.UNDONE && it.plan().newRevision() > revision)) {
      reason = Optional.of("a later recovery has run here, and was undone");
    }
    if (reason.isEmpty() && !hasItsData(latest.get())) {
      reason = Optional.of("its data are lost again");
    }
    return unless(reason, latest.get());
  }

  private Optional<RecoveryPlan> unless(Optional<String> reason, RecoveryPlan plan) {
    reason.ifPresent(
        why -> listener.warning("ignoring the plan of " + plan.madeAt() + ", since " + why));
    return reason.isEmpty() ? Optional.of(plan) : Optional.empty();
  }

  private Optional<String> whyOvertaken(RecoveryPlan plan) throws IOException {
    if (source.history().filter(history -> history.hasLaterThan(plan)).isPresent()) {
      return Optional.of("the cluster has been recovered again");
    }
    if (hosts.all().stream().anyMatch(host -> host.hasSwapped(plan))
        || !source.isSourceOf(plan.point())) {
      return Optional.empty();
    }
    RecoveryPlan.Point now = source.recount(plan.point());
    return !now.equals(plan.point()) && now.knownUntil().isAfter(plan.madeAt().plus(ROLLOUT))
        ? Optional.of("the cluster kept running after it")
        : Optional.empty();
  }

  private boolean isMeant(RecoveryPlan plan, String askedAs) {
    return plan.undoes().isEmpty()
        && (askedAs.isEmpty() || askedAs.equals(plan.askedAs()))
        && source.isSourceOf(plan.point());
  }

  private Optional<RecoveryPlan> justFinished(String askedAs)
      throws IOException, InterruptedException {
    Optional<RecoveryPlan> plan = hosts.all().get(0).journal().map(Journal::plan);
    boolean finished =
        plan.isPresent()
            && isMeant(plan.get(), askedAs)
            && plan.get().askedAs().equals(askedAs)
            && hosts.all().stream().allMatch(host -> host.reached(plan.get(), Stage.DONE))
            && hosts.journals().stream()
                .allMatch(it -> isWithin(StateDirectory.JUST_FINISHED, it.changedAt()))
            && isStillInUse(plan.get());
    return finished ? plan : Optional.empty();
  }

  private boolean isWithin(Duration period, Instant time) {
    return Duration.between(time, hosts.time().now()).abs().compareTo(period) < 0;
  }

  /** A second accident may follow within minutes, and must not be reported as repaired. */
  private boolean isStillInUse(RecoveryPlan plan) throws IOException, InterruptedException {
    boolean lacksMachines =
        hosts.local().isEmpty() && hosts.withMemberJournal().size() < plan.members().size();
    return !lacksMachines
        && source.history().filter(history -> history.hasLaterThan(plan)).isEmpty()
        && hasItsData(plan);
  }

  private boolean hasItsData(RecoveryPlan plan) throws IOException, InterruptedException {
    if (hosts.all().stream().noneMatch(host -> host.hasInstalled(plan))) {
      return true;
    }
    for (RecoveryHosts.Host host : surveyor.find(plan.point().stateAt()).keySet()) {
      if (host.hasInstalled(plan) && !hasItsData(host, plan)) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasItsData(RecoveryHosts.Host host, RecoveryPlan plan)
      throws IOException, InterruptedException {
    Journal journal = host.journal().orElseThrow();
    if (Platforms.of(journal.installation()).usesStoreFormat() && journal.underWay()) {
      // A store that is not started yet does not show its revision.
      return host.status().swap() == DataReplacement.Progress.INSTALLED;
    }
    // A member that does not report its revision counts only if its database cannot be read.
    long stored = host.steps().storedRevision();
    return stored >= plan.newRevision()
        || host.steps().findRunning(List.of()).stream()
            .anyMatch(
                own ->
                    (own.revision() == 0 && stored == 0) || own.revision() >= plan.newRevision());
  }

  /** Returns the plan in the repository, if it is wanted and still waits for this machine. */
  Optional<Chosen> shared(Predicate<RecoveryPlan> wanted) throws IOException, InterruptedException {
    Optional<RecoveryRecords> records = records();
    number = records.isPresent() ? records.get().newest() : 0;
    if (number == 0) {
      return Optional.empty();
    }
    RecoveryPlan plan = records.orElseThrow().read(number, RecoveryPlan.class);
    RecoveryHosts.Host own = hosts.all().get(0);
    if (!wanted.test(plan)
        || !isWithin(JOINABLE, plan.madeAt())
        || own.reached(plan, Stage.STOPPING)) {
      return Optional.empty();
    }
    boolean begun = own.reached(plan, Stage.BEGUN);
    boolean open =
        begun
            ? !records.get().isWithdrawn(number)
            : records.get().isOpen(number, own.name(), plan.members().size());
    if (!open || hasRejoinedClusterOf(plan, own)) {
      return Optional.empty();
    }
    records.get().requireAuthentic(number, plan);
    return unless(whyOvertaken(plan), plan)
        .map(same -> new Chosen(same, begun ? Origin.CONTINUED : Origin.JOINED));
  }

  /** A machine that was away may have come back by a rejoin, and then needs no recovery. */
  private boolean hasRejoinedClusterOf(RecoveryPlan plan, RecoveryHosts.Host own)
      throws IOException, InterruptedException {
    return own.status().hasRejoined()
        && surveyor.find(plan.point().stateAt()).containsKey(own)
        && own.steps().storedRevision() >= plan.newRevision();
  }

  private Optional<RecoveryRecords> records() throws IOException {
    return hosts.local().isPresent() ? source.records() : Optional.empty();
  }

  /**
   * Returns the plan of an earlier run that has stopped nothing. It binds nobody, but the same
   * words should lead to the same revision, and its restored data can be used.
   */
  Optional<RecoveryPlan> unstarted(String askedAs) throws IOException {
    Optional<RecoveryPlan> begun =
        hosts.journals().stream()
            .filter(journal -> journal.stage() == Stage.BEGUN)
            .map(Journal::plan)
            .filter(plan -> isMeant(plan, askedAs) && isWithin(JOINABLE, plan.madeAt()))
            .max(RecoveryPlan.IN_ORDER);
    if (begun.isEmpty()
        || source.history().filter(history -> history.hasLaterThan(begun.get())).isPresent()) {
      return Optional.empty();
    }
    RecoveryPlan.Point point = begun.get().point();
    return !askedAs.isEmpty() || source.recount(point).equals(point) ? begun : Optional.empty();
  }

  /** Lets the other machines find the plan. Fails if one of them has proposed another meanwhile. */
  void publish(RecoveryOverview overview) throws IOException, InterruptedException {
    Optional<RecoveryRecords> records =
        overview.elsewhere().isEmpty() ? Optional.empty() : records();
    if (records.isEmpty() || overview.origin() == Origin.FINISHED) {
      return;
    }
    RecoveryPlan plan = overview.plan();
    RecoveryHosts.Host own = hosts.all().get(0);
    boolean refused = false;
    try {
      if (overview.origin() == Origin.NEW) {
        refused = !records.get().propose(++number, plan);
        published = !refused;
      } else {
        published = isNewest(records.get(), plan);
      }
      if (published) {
        // With its journal, a machine that is killed here finds the plan that it has joined.
        boolean unused = own.steps().begin(plan, overview.hosts().get(0).member(), false);
        records.get().join(number, own.name());
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning(
          "cannot record the plan in the repository ("
              + e.getMessage()
              + "); on the other machines, specify lineage "
              + plan.point().lineage().orElseThrow()
              + " and revision "
              + plan.point().revision()
              + (plan.point().endsAllLeases() ? ", and the same other options" : ""));
    }
    if (refused) {
      throw new LodestoneException(
          "another machine has just started a recovery; nothing was changed here",
          "run the command again to join it");
    }
  }

  private boolean isNewest(RecoveryRecords records, RecoveryPlan plan) throws IOException {
    number = records.newest();
    return number > 0 && records.read(number, RecoveryPlan.class).equals(plan);
  }

  /** Whether no other machine has to work out the plan for itself. */
  boolean reachesAllMachines(RecoveryOverview overview) {
    return overview.elsewhere().isEmpty() || published;
  }

  /** Returns how many machines follow a plan; empty if the repository does not have it. */
  OptionalInt followers(RecoveryPlan plan) throws IOException {
    Optional<RecoveryRecords> records = source.records();
    return records.isPresent() && isNewest(records.get(), plan)
        ? OptionalInt.of(records.get().joined(number))
        : OptionalInt.empty();
  }

  /**
   * Whether the repository shows that a second machine follows a plan that this one has published.
   */
  boolean hasJoiners(RecoveryPlan plan) {
    try {
      return published && followers(plan).orElse(0) > 1;
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      return false; // Members that cannot be asked then count as old ones, which is the safe side.
    }
  }

  /** Takes this machine off a plan, and withdraws it unless another one follows it. */
  void leave(RecoveryPlan plan) throws IOException {
    Optional<RecoveryRecords> records = records();
    if (records.isPresent() && isNewest(records.get(), plan)) {
      records.get().leave(number, hosts.all().get(0).name());
      if (records.get().joined(number) == 0) {
        records.get().withdraw(number);
      }
    }
  }

  /** Keeps further machines from joining a plan that is undone. */
  void withdraw(RecoveryPlan plan) throws IOException {
    Optional<RecoveryRecords> records = source.records();
    if (records.isPresent() && isNewest(records.get(), plan)) {
      records.get().withdraw(number);
    }
  }
}
