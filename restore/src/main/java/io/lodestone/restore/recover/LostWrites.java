package io.lodestone.restore.recover;

import io.lodestone.api.Harm;
import io.lodestone.api.Quantities;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.RecoveryHosts.Host;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the writes that a plan drops although a member or an outage journal still has them. That is
 * a harm, unless a person has chosen the point. A member's data are not taken unasked, since they
 * may be the damage that the backup is to repair. Confined to one thread.
 */
@NullMarked
record LostWrites(
    Surveyor surveyor,
    BackupCatchUp journals,
    RecoveryPlanner.Request request,
    RecoveryOverview overview) {

  /** The harms of a plan, and a way to look for them again in the data of stopped members. */
  record Found(List<Harm> harms, Optional<LostWrites> search) {
    static final Found NONE = new Found(List.of(), Optional.empty());

    List<Harm> findAgain() throws IOException, InterruptedException {
      return search.isEmpty()
          ? List.of()
          : search.get().inMembers(List.of(), new Silent()).stream().toList();
    }
  }

  private static final class Silent implements RecoveryListener {
    @Override
    public void warning(String text) {}
  }

  /**
   * @param old what is left of the old cluster
   */
  Found find(OldCluster old) throws IOException, InterruptedException {
    List<PeerStatus> running = old.withoutRecovered(overview, false).running();
    // Whoever replaces a cluster that has a leader has given up its later writes.
    if (surveyor.undoes().isPresent()
        || point().lostRevisions() > 0
        || request.target().before().isPresent()
        || running.stream().anyMatch(status -> status.state() == PeerStatus.State.HAS_LEADER)) {
      return Found.NONE;
    }
    List<Harm> harms = new ArrayList<>();
    inMembers(running, surveyor.listener()).ifPresent(harms::add);
    if (isChosen()) {
      return Found.NONE;
    }
    journals.leftOut(point().revision()).stream()
        .map(
            journal ->
                new Harm(
                    Harm.Kind.LOST_WRITES,
                    journal,
                    hasBegun()
                        ? "to keep them, undo the plan that has begun, and recover this machine first"
                        : "to keep them, start the agent there first, or recover with permission to write to the repository"))
        .forEach(harms::add);
    return new Found(harms, Optional.of(this));
  }

  private RecoveryPlan.Point point() {
    return overview.plan().point();
  }

  private boolean isChosen() {
    return !request.askedAs().isEmpty()
        || !overview.plan().askedAs().isEmpty()
        || surveyor.source() instanceof SnapshotRecoverySource;
  }

  private boolean hasBegun() {
    return overview.origin() == Origin.JOINED
        || surveyor.hosts().all().stream()
            .anyMatch(host -> host.reached(overview.plan(), Journal.Stage.STOPPING));
  }

  private Optional<Harm> inMembers(List<PeerStatus> running, RecoveryListener listener)
      throws IOException, InterruptedException {
    List<Host> hosts =
        surveyor.hosts().all().stream().filter(host -> !host.hasSwapped(overview.plan())).toList();
    long kept = Math.max(point().revision(), journals.revisionToStore());
    NavigableMap<Long, String> byRevision = new TreeMap<>();
    running.forEach(status -> byRevision.put(status.revision(), status.endpoint()));
    hosts.forEach(host -> byRevision.put(host.steps().revisionAbove(kept), host.name()));
    // A cluster that an earlier run has made of the same point has no writes at its first revision.
    surveyor.hosts().journals().stream()
        .map(Journal::plan)
        .filter(earlier -> earlier.point().isSameAs(point()))
        .forEach(earlier -> byRevision.remove(earlier.newRevision()));
    Map.Entry<Long, String> newest = byRevision.lastEntry();
    if (newest != null && newest.getKey() > kept) {
      long ahead = newest.getKey() - kept;
      listener.newerSurvivor(newest.getValue(), ahead);
      return Optional.of(harm(Quantities.count(ahead, "revision"), newest.getValue()));
    }
    RecoverySource source = surveyor.source();
    for (Host host : source instanceof SurvivorRecoverySource ? List.<Host>of() : hosts) {
      if (host.steps().storedRevision() == point().revision()
          && source.lacksUsersOf(
              host.steps().storedAuth(Optional.empty()), point(), surveyor.hosts().environment())) {
        listener.newerUsers(host.name());
        return Optional.of(harm("changes of users, roles or authentication", host.name()));
      }
    }
    return Optional.empty();
  }

  private Harm harm(String writes, String where) {
    String text =
        "the recovery would drop " + writes + " that the member on " + where + " still has";
    return hasBegun()
        ? new Harm(
            Harm.Kind.LOST_WRITES,
            text,
            "to keep those writes, undo the plan that has begun, and recover from that member",
            RecoveryRemedy.UNDO,
            RecoveryRemedy.FROM_SURVIVOR)
        : new Harm(
            Harm.Kind.LOST_WRITES,
            text,
            "to keep those writes, recover from that member",
            RecoveryRemedy.FROM_SURVIVOR);
  }
}
