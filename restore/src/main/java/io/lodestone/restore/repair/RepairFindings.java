package io.lodestone.restore.repair;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.Membership;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.recover.OldCluster;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.restore.rejoin.RemainingCluster;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.Journal;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataLocks;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Looks up the facts about a member that is about to start. Changes nothing. Confined to one
 * thread.
 *
 * @param state the machine's journals, locked; empty in a container
 */
record RepairFindings(
    Machine machine,
    RepairSite site,
    StartingMember starting,
    LocalMember member,
    RepairBackup backup,
    Optional<StateDirectory> state,
    DataCondition data)
    implements Findings {

  Installation installation() {
    return starting.installation();
  }

  @Override
  public boolean hasEmptyMarker() {
    return Files.exists(site.emptyMarker());
  }

  @Override
  public void requireNoOtherCause() throws IOException {
    site.requireVolumes();
    site.requireNoOtherSwap();
    if (starting.forcesNewCluster()) {
      throw doubt("the member's settings have force-new-cluster");
    }
    Optional<Journal> last = lastRecovery();
    if (last.isPresent()
        && last.get().swapOn(machine).progress() == DataReplacement.Progress.REVERTED
        && site.journal()
            .seen()
            .filter(seen -> seen.at().isAfter(last.get().changedAt()))
            .isEmpty()) {
      throw doubt("an undo has put these data back");
    }
    requireStopped();
  }

  /** A member also keeps running on files that were deleted. */
  void requireStopped() throws IOException {
    String endpoint = installation().access().endpoint();
    if (DataLocks.isInUse(site.place().wal())
        || member.peers().askClientPort(endpoint).isPresent()) {
      throw new LodestoneException(
          "a member is running at " + endpoint,
          "back it up if it has the only copy, then restart it");
    }
  }

  Optional<Journal> lastRecovery() throws IOException {
    return state.isPresent() ? state.get().journal() : Optional.empty();
  }

  @Override
  public boolean hadData() {
    return site.journal().seen().isPresent() || site.journal().attempt().isPresent();
  }

  /** Returns the cluster that the lost data belonged to, which may be unknown. */
  ClusterId clusterId() {
    return data.clusterId().known()
        ? data.clusterId()
        : site.journal()
            .seen()
            .map(seen -> new ClusterId(seen.clusterId()))
            .orElse(ClusterId.UNKNOWN);
  }

  /** Returns the highest revision that the member is known to have had. */
  long revision() {
    return Math.max(
        data.revision(), site.journal().seen().map(RepairJournal.Seen::revision).orElse(0L));
  }

  /** Any of these lists may be outdated. */
  private List<List<MemberList.Entry>> memberLists() throws InterruptedException {
    return List.of(
        starting.initialCluster().stream().map(OldCluster::entryOf).toList(),
        site.membersOf(data),
        backedUpMembers());
  }

  private List<MemberList.Entry> backedUpMembers() throws InterruptedException {
    return backup.newestIfReadable().map(RepairBackup.Newest::members).orElse(List.of());
  }

  List<MemberList.Entry> otherMembers() throws InterruptedException {
    return memberLists().stream()
        .flatMap(List::stream)
        .filter(entry -> !isOwn(entry))
        .distinct()
        .toList();
  }

  boolean isOwn(MemberList.Entry entry) {
    return installation().peerUrls().isEmpty()
        ? installation().name().equals(Optional.of(entry.name()))
        : RemainingCluster.isAt(installation(), entry);
  }

  @Override
  public Others others() throws IOException, InterruptedException {
    if (!site.isContainer()) {
      member.requireInCluster(RecoverySource.urlsOf(backedUpMembers()));
    }
    List<PeerStatus> running = member.peers().probe(otherMembers());
    // A member publishes its client URLs when it first has a leader.
    boolean hasRun =
        running.stream()
            .flatMap(status -> status.members().stream())
            .anyMatch(entry -> isOwn(entry) && !entry.clientUrls().isEmpty());
    List<PeerStatus> led =
        running.stream().filter(status -> status.state() == PeerStatus.State.HAS_LEADER).toList();
    if (led.isEmpty()) {
      if (!hasRun && isNewVoter(running)) {
        return Others.AWAIT_FIRST_START;
      }
      boolean severalVote =
          running.stream().anyMatch(status -> possibleVoters(status.members()).size() > 1);
      return hasRun && severalVote ? Others.LACK_QUORUM : Others.SAY_NOTHING;
    }
    return !hasRun && (canJoin(led) || isAddedByScript(led))
        ? Others.AWAIT_FIRST_START
        : Others.HAVE_LEADER;
  }

  /**
   * Whether this voter was added and has never run, so that it has no name yet. A cluster that
   * grows from one to two has no leader until it starts.
   */
  private boolean isNewVoter(List<PeerStatus> running) {
    return data.state() == DataCondition.State.MISSING
        && !hadData()
        && running.stream()
            .filter(other -> other.state() == PeerStatus.State.NO_LEADER && expectsMember(other))
            .flatMap(other -> other.members().stream())
            .anyMatch(entry -> isOwn(entry) && entry.name().isEmpty() && !entry.learner());
  }

  /**
   * Whether etcd will join as the member that the cluster expects. It never will if its script has
   * saved other members, as when two pods join at once. A rejoin puts that list aside.
   */
  private boolean canJoin(List<PeerStatus> led) throws IOException {
    Optional<Set<String>> saved =
        starting.scripts().isPresent()
            ? BitnamiScripts.savedPeerUrls(site.place().data())
            : Optional.empty();
    return led.stream()
        .filter(other -> saved.map(peerUrlsOf(other)::equals).orElse(true))
        .anyMatch(this::expectsMember);
  }

  private static Set<String> peerUrlsOf(PeerStatus status) {
    return status.members().stream()
        .flatMap(entry -> entry.peerUrls().stream())
        .collect(Collectors.toSet());
  }

  /** Whether this is a new pod, as after a scale-up, that its start script will add. */
  private boolean isAddedByScript(List<PeerStatus> led) throws IOException {
    Path directory = site.place().data();
    return starting.scripts().filter(BitnamiScripts::addsEmptyMember).isPresent()
        && !hadData()
        && InPlaceDirectory.isFree(directory)
        && led.stream()
            .allMatch(
                other ->
                    !other.members().isEmpty() && other.members().stream().noneMatch(this::isOwn));
  }

  private boolean expectsMember(PeerStatus other) {
    return site.journal().attempt().isEmpty()
        && other.members().stream()
            .filter(this::isOwn)
            .anyMatch(own -> starting.wouldJoin(other.clusterId(), Membership.parseId(own.id())));
  }

  @Override
  public boolean hasBackup() throws InterruptedException {
    return backup.newest().isPresent();
  }

  @Override
  public boolean isOnlyMember() throws InterruptedException {
    return memberLists().stream().allMatch(list -> possibleVoters(list).size() <= 1);
  }

  /** etcd 3.5.1 to 3.5.19 store a promoted member as a learner without a name. */
  static List<MemberList.Entry> possibleVoters(List<MemberList.Entry> members) {
    return members.stream().filter(entry -> !entry.learner() || entry.name().isEmpty()).toList();
  }

  @Override
  public long repairsInLastDay() {
    return site.journal().repairs().stream()
        .filter(note -> Duration.between(note.at(), site.now()).abs().toDays() == 0)
        .count();
  }

  @Override
  public long keptCopies() throws IOException {
    return site.keptCopies();
  }

  static LodestoneException doubt(String reason) {
    return new LodestoneException(
            reason, "decide which data the member should have, and recover it by hand")
        .remediedBy(RecoveryRemedy.RECOVER_BY_HAND);
  }
}
