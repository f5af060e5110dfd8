package io.lodestone.restore.recover;

import io.lodestone.api.ClusterId;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Target;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.member.MemberData;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.EarlierPlans.Chosen;
import io.lodestone.restore.recover.RecoveryHosts.Host;
import io.lodestone.restore.recover.RecoveryPlanner.Planned;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.Journal;
import io.lodestone.restore.state.Journal.Stage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Decides how the last recovery of some machines is taken back. Changes nothing.
 *
 * <p>If its cluster cannot have served clients, the old data are moved back. Otherwise clients wait
 * for events after its high revision, so the undo is a recovery of its own, from the old data and
 * to a higher revision. All members must start from the same data for that: from the newest old log
 * if all machines are at hand, and else from the end of the old cluster's backup. Confined to one
 * thread.
 */
final class UndoPlanner {
  private final Surveyor surveyor;
  private final RecoveryHosts hosts;
  private final RecoverySource backup;
  private final RecoveryListener listener;

  /**
   * @param replacement as in {@link UndoOverview}
   */
  record Undo(
      RecoveryPlan undone, Optional<Planned> replacement, Optional<String> whyRevisionFalls) {
    UndoOverview overview(List<Target> machines) {
      return new UndoOverview(
          undone,
          replacement.map(Planned::overview),
          whyRevisionFalls,
          replacement.map(raised -> raised.overview().targets()).orElse(machines));
    }
  }

  /** Says why the old data cannot be restored at a higher revision. */
  private static final class Obstacle extends Exception {
    private static final long serialVersionUID = 1L;

    Obstacle(String reason) {
      super(reason);
    }
  }

  UndoPlanner(Surveyor surveyor) {
    this.surveyor = surveyor;
    this.hosts = surveyor.hosts();
    this.backup = surveyor.source();
    this.listener = surveyor.listener();
  }

  /** Returns the last recovery of the machines, also if its undo has begun. */
  RecoveryPlan undone() {
    if (hosts.local().isPresent() && hosts.all().get(0).status().hasRejoined()) {
      throw new LodestoneException(
              "the last change here was a rejoin, which cannot be undone: the cluster refuses a removed member's data",
              "finish or repeat the rejoin")
          .remediedBy(RecoveryRemedy.REJOIN);
    }
    RecoveryPlan last =
        last()
            .orElseThrow(
                () ->
                    new LodestoneException(
                        "there is no recovery to undo here", "run this where the recovery ran"));
    return last.undoes().orElse(last);
  }

  /** A later plan that was given up must not hide one that still blocks the machines. */
  private Optional<RecoveryPlan> last() {
    boolean blocked = hosts.journals().stream().anyMatch(Journal::hasStoppedServices);
    return hosts.journals().stream()
        .filter(
            journal -> !blocked || journal.hasStoppedServices() || journal.stage() == Stage.DONE)
        .map(Journal::plan)
        .max(RecoveryPlan.IN_ORDER);
  }

  Undo plan() throws IOException, InterruptedException {
    Optional<Chosen> begun = sharedUndo();
    if (begun.isPresent()) {
      return resume(begun.get());
    }
    RecoveryPlan undone = undone();
    RecoveryPlan last = last().orElseThrow();
    if (last.undoes().isPresent()) {
      boolean finished =
          hosts.journals().stream().noneMatch(it -> it.underWay() && it.plan().equals(last))
              && hosts.all().stream().allMatch(host -> host.reached(last, Stage.DONE));
      if (!finished && isOvertaken(last)) {
        throw new LodestoneException(
                "the cluster has been recovered again since this undo began",
                "replace this machine's member")
            .remediedBy(RecoveryRemedy.REJOIN);
      }
      return resume(new Chosen(last, finished ? Origin.FINISHED : Origin.CONTINUED));
    }
    if (!mayHaveServed(undone)) {
      return new Undo(undone, Optional.empty(), Optional.empty());
    }
    try {
      return new Undo(undone, Optional.of(raise(undone)), Optional.empty());
    } catch (Obstacle e) {
      return new Undo(undone, Optional.empty(), Optional.of(String.valueOf(e.getMessage())));
    }
  }

  /** Returns whether a member can start on the old data. */
  boolean hasOldData(RecoveryPlan undone) throws IOException, InterruptedException {
    try {
      return oldData(undone).clusterId().known();
    } catch (LodestoneException e) {
      return false; // They are missing or damaged, as the plan has said.
    }
  }

  /** Records which cluster the old data that are moved back belong to. */
  void recordReturn(RecoveryPlan undone) throws IOException, InterruptedException {
    Optional<RecoveryHistory> history = backup.history();
    if (history.isEmpty()) {
      return;
    }
    try {
      ClusterId clusterId = oldData(undone).clusterId();
      history.get().recordReturn(undone, clusterId, hosts.time().now());
    } catch (LodestoneException e) {
      // Without readable old data, no cluster comes back that a backup could continue.
      LoggerFactory.getLogger(UndoPlanner.class).atDebug().setCause(e).log("no cluster comes back");
    }
  }

  private boolean isOvertaken(RecoveryPlan plan) {
    return backup.history().filter(history -> history.hasLaterThan(plan)).isPresent();
  }

  /** Returns the undo that another machine has begun. */
  private Optional<Chosen> sharedUndo() throws InterruptedException {
    try {
      return new EarlierPlans(surveyor)
          .shared(
              plan ->
                  plan.undoes().isPresent()
                      && backup.isSourceOf(plan.point())
                      && last().stream().allMatch(own -> own.newRevision() <= plan.newRevision()));
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning("cannot look for an undo of other machines: " + e.getMessage());
      return Optional.empty();
    }
  }

  private Undo resume(Chosen begun) throws IOException, InterruptedException {
    RecoveryPlan undone = begun.plan().undoes().orElseThrow();
    boolean fromBackup = begun.plan().point().lineage().isPresent();
    if (fromBackup
        && begun.origin() != Origin.FINISHED
        && !backup.isSourceOf(begun.plan().point())) {
      throw new LodestoneException(
          "this undo reads " + begun.plan().point().source(), "run it again with that repository");
    }
    RecoveryPlanner planner =
        planner(undone, fromBackup && begun.origin() != Origin.FINISHED ? backup : oldData(undone));
    return new Undo(
        undone, Optional.of(planner.resume(request(Optional.empty()), begun)), Optional.empty());
  }

  /** A reboot starts a member on whatever is in place, so the swap counts, and not the start. */
  private boolean mayHaveServed(RecoveryPlan plan) {
    int majority = plan.members().size() / 2 + 1;
    List<Host> members = hosts.withMemberJournal();
    long started = members.stream().filter(host -> host.hasSwapped(plan)).count();
    if (started == 0) {
      // An undo that was killed has turned the journals back already.
      return hosts.journals().stream()
          .anyMatch(it -> it.plan().equals(plan) && it.underWay() && it.proof().isPresent());
    }
    long unstarted =
        members.stream().filter(host -> host.reached(plan, Stage.BEGUN)).count() - started;
    return hosts.journals().stream().anyMatch(it -> it.hasReached(plan, Stage.PROVED))
        || started >= majority
        || Math.min(plan.members().size() - unstarted, followers(plan)) >= majority;
  }

  private long followers(RecoveryPlan plan) {
    try {
      return new EarlierPlans(surveyor).followers(plan).orElse(plan.members().size());
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      return plan.members().size(); // The search for a shared undo has reported this failure.
    }
  }

  private Planned raise(RecoveryPlan undone) throws IOException, InterruptedException, Obstacle {
    if (isOvertaken(undone)) {
      throw new Obstacle("the cluster has been recovered again since");
    }
    if (hosts.journals().stream()
        .anyMatch(it -> Platforms.of(it.installation()).usesStoreFormat())) {
      throw new Obstacle("the revision of a store's own data cannot be raised");
    }
    SurvivorRecoverySource old = oldData(undone);
    Map<Host, MachineSurvey> surveys;
    try {
      surveys = surveyor.forUndo(undone, old).find(undone.madeAt());
      surveys.values().forEach(one -> one.preparation().requireNoProblems());
    } catch (LodestoneException e) {
      throw new Obstacle(String.valueOf(e.getMessage()));
    }
    int members = memberCount(undone, surveys.keySet());
    if (surveys.size() == members || (hosts.local().isEmpty() && surveys.size() > members / 2)) {
      return fromOldData(undone, old, surveys);
    }
    if (hosts.local().isPresent() && members == undone.members().size()) {
      return fromBackup(undone);
    }
    throw new Obstacle("most machines of the cluster are not part of this undo");
  }

  /** The recovered cluster may have grown or shrunk. */
  private int memberCount(RecoveryPlan undone, Set<Host> withMembers)
      throws IOException, InterruptedException {
    ClusterId clusterId = undone.cluster().clusterId();
    for (Host host : withMembers) {
      for (PeerStatus own : host.steps().findRunning(List.of())) {
        if (own.clusterId().equals(clusterId) && !own.members().isEmpty()) {
          return own.members().size();
        }
      }
    }
    return undone.members().size();
  }

  private Planned fromOldData(
      RecoveryPlan undone, SurvivorRecoverySource old, Map<Host, MachineSurvey> surveys)
      throws IOException, InterruptedException, Obstacle {
    RecoverySource.Offer offer;
    try {
      offer = old.offer(RecoveryTarget.NEWEST);
    } catch (CorruptDataException e) {
      throw new Obstacle("the old data are damaged");
    } catch (SurvivorRecoverySource.NoDataException e) {
      throw new Obstacle("there were no data before the recovery");
    }
    RecordedMembers before = old.members(offer.point());
    List<String> oldUrls = before.members().stream().flatMap(it -> it.peerUrls().stream()).toList();
    if (undone.members().stream().allMatch(it -> Collections.disjoint(it.peerUrls(), oldUrls))) {
      throw new Obstacle("the old data belong to a member with other addresses");
    }
    requireOldClusterLost(undone, OldCluster.probe(hosts, surveys, before, List.of()));
    Optional<List<MemberSpec>> members =
        hosts.local().isPresent() && undone.members().size() == 1
            ? Optional.of(undone.members())
            : Optional.empty();
    return planner(undone, old).propose(request(members), offer, Optional.empty());
  }

  /** If the old cluster lives, the old data belong in it, and a third cluster would help nobody. */
  private static void requireOldClusterLost(RecoveryPlan undone, OldCluster found) throws Obstacle {
    ClusterId recovered = undone.cluster().clusterId();
    for (PeerStatus status : found.running()) {
      if (status.state() == PeerStatus.State.HAS_LEADER
          && status.clusterId().contradicts(recovered)
          && status.members().size() > 1) {
        throw new Obstacle("the old cluster still runs at " + status.endpoint());
      }
    }
  }

  private Planned fromBackup(RecoveryPlan undone)
      throws IOException, InterruptedException, Obstacle {
    Optional<Lineage> replaced = backup.history().flatMap(history -> history.replacedBy(undone));
    Optional<MemberData> own = hosts.all().get(0).steps().inspect(Optional.of(undone));
    if (own.isEmpty()) {
      throw new Obstacle("there were no data before the recovery");
    }
    if (replaced.isEmpty() || !(backup instanceof RepositoryRecoverySource repository)) {
      throw new Obstacle("the machines are undone one by one, and share no backup of the old data");
    }
    RecoverySource.Offer offer = repository.offerEndOf(replaced.get());
    if (own.get().clusterId().value() != replaced.get().clusterId()
        || own.get().revision() > offer.point().revision()
        || repository.lacksUsersOf(
            hosts.all().get(0).steps().storedAuth(Optional.of(undone)),
            offer.point(),
            hosts.environment())) {
      throw new Obstacle(
          "the machines are undone one by one, and the backup lacks the old data's last writes");
    }
    RecoveryPlanner planner = planner(undone, backup);
    // This also reads the number under which the plan is published.
    Optional<Chosen> unused = planner.earlier().shared(any -> false);
    return planner.propose(request(Optional.of(undone.members())), offer, Optional.empty());
  }

  private SurvivorRecoverySource oldData(RecoveryPlan undone) {
    SurvivorRecoverySource old = SurvivorRecoverySource.before(undone, backup);
    old.reportTo(listener);
    old.attach(surveyor.forUndo(undone, old));
    return old;
  }

  private RecoveryPlanner planner(RecoveryPlan undone, RecoverySource source) {
    return new RecoveryPlanner(surveyor.forUndo(undone, source));
  }

  private static RecoveryPlanner.Request request(Optional<List<MemberSpec>> members) {
    return new RecoveryPlanner.Request(
        RecoveryTarget.NEWEST, "undo", members, true, false, Optional.empty());
  }
}
