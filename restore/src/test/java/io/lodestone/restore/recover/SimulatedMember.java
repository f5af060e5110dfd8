package io.lodestone.restore.recover;

import com.google.common.base.Verify;
import io.lodestone.api.ClusterId;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.kept.FileRestore;
import io.lodestone.restore.machine.kept.MachinePreparation;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.member.MemberData;
import io.lodestone.restore.member.MemberExport;
import io.lodestone.restore.member.Membership;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.peers.PeerSearch;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.peers.Peers;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.ModelCluster.Copy;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.testkit.simulation.SimulatedProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The member of a {@link SimulatedMachine}. It has no dependents, kept files or agent. {@link
 * MemberContract} compares it with stock etcd. Confined to its simulation.
 */
public final class SimulatedMember implements LocalMember, Peers, PeerSearch.Ports {
  private final SimulatedWorld world;
  private final SimulatedMachine machine;
  private final SimulatedProcess process;

  public SimulatedMember(SimulatedWorld world, SimulatedMachine machine, SimulatedProcess process) {
    this.world = world;
    this.machine = machine;
    this.process = process;
  }

  @Override
  public MachineSurvey find(
      SurveyRequest setup, Optional<Installation> recorded, Optional<Path> undoneFiles) {
    return new MachineSurvey(
        machine.installation(),
        new FileRestore.Changes(List.of(), List.of(), List.of()),
        false,
        List.of());
  }

  @Override
  public long acknowledgedIndex(String clientUrl, long memberId) {
    return running(clientUrl)
        .flatMap(SimulatedMachine::running)
        .filter(copy -> copy.cluster.hasLeader)
        .map(copy -> copy.cluster.acknowledged.getOrDefault(memberId, 0L))
        .orElse(0L);
  }

  @Override
  public boolean replacesAllFiles() {
    return false;
  }

  @Override
  public Peers peers() {
    return this;
  }

  private Optional<SimulatedMachine> running(String url) {
    List<SimulatedMachine> behindService =
        world
            .machines()
            .filter(other -> other.joined && machine.reaches(other))
            .filter(other -> url.equals(SimulatedMachine.sharedUrl(other.name)))
            .toList();
    if (!behindService.isEmpty()) {
      return Optional.of(
          behindService.get(world.simulation.random().nextInt(behindService.size())));
    }
    return world
        .machines()
        .filter(other -> url.startsWith("http://" + other.name + ":"))
        .filter(other -> machine.reaches(other) && other.running().isPresent())
        .findFirst();
  }

  @Override
  public List<PeerStatus> probe(List<MemberList.Entry> members) {
    return new PeerSearch(this).probe(members);
  }

  @Override
  public Optional<PeerStatus> askPeerPort(String url) {
    return running(url).map(other -> silent(url, other));
  }

  @Override
  public Stream<String> usualClientUrls(MemberList.Entry member) {
    return member.peerUrls().stream()
        .map(url -> SimulatedMachine.clientUrl(URI.create(url).getHost()));
  }

  private static PeerStatus silent(String peerUrl, SimulatedMachine other) {
    List<MemberList.Entry> members = other.running().orElseThrow().cluster.memberList();
    return new PeerStatus(peerUrl, PeerStatus.State.RUNNING, ClusterId.UNKNOWN, 0, members);
  }

  @Override
  public Optional<PeerStatus> askOwnMember() {
    String url = SimulatedMachine.clientUrl(machine.name);
    PeerStatus silent =
        new PeerStatus(url, PeerStatus.State.RUNNING, ClusterId.UNKNOWN, 0, List.of());
    return askClientPort(url).or(() -> machine.running().map(any -> silent));
  }

  @Override
  public Optional<PeerStatus> askClientPort(String url) {
    return running(url)
        .filter(other -> other.joined)
        .map(
            other -> {
              Copy copy = other.running().orElseThrow();
              return new PeerStatus(
                  url,
                  world.quorumOf(copy.cluster).contains(other)
                      ? PeerStatus.State.HAS_LEADER
                      : PeerStatus.State.NO_LEADER,
                  new ClusterId(copy.cluster.id),
                  copy.data.revision(),
                  copy.cluster.votes(copy) ? copy.cluster.memberList() : List.of(),
                  Long.toHexString(copy.memberId));
            });
  }

  @Override
  public Optional<MemberData> inspect(DataPlace place) {
    return machine
        .copyIn(place)
        .map(
            copy ->
                new MemberData(
                    new ClusterId(copy.cluster.id),
                    new MemberData.LogEnd(copy.term, copy.index),
                    storedRevision(place)));
  }

  @Override
  public Optional<AuthState> storedAuth(DataPlace place) {
    return machine
        .copyIn(place)
        .filter(copy -> !copy.corrupt)
        .map(copy -> new AuthState(false, copy.data.authRevision()));
  }

  @Override
  public long storedRevision(DataPlace place) {
    return machine
        .copyIn(place)
        .filter(copy -> !copy.corrupt)
        .map(copy -> copy.data.revision())
        .orElse(0L);
  }

  @Override
  public MemberExport export(DataPlace place, Path file) throws IOException {
    Copy copy = machine.copyIn(place).orElseThrow();
    Files.deleteIfExists(file);
    if (copy.corrupt) {
      throw new CorruptDataException("the database is damaged", "recover from a backup");
    }
    world.writeSnapshot(copy.data, file);
    return new MemberExport(
        copy.data.revision(), process.now(), new RecordedMembers(copy.cluster.memberList(), true));
  }

  @Override
  public void write(DataPlace staged, RecoveryPlan plan, String member, PointData data)
      throws IOException, InterruptedException {
    ModelData restored = world.read(data).continuingAt(plan.newRevision());
    ClusterSpec spec = plan.cluster();
    MemberSpec own =
        spec.members().stream().filter(one -> one.name().equals(member)).findFirst().orElseThrow();
    Copy copy = new Copy(world.clusterOf(plan, restored), spec.memberId(own), restored);
    copy.isRestored = true;
    machine.write(staged, copy);
  }

  @Override
  public void stop(Installation installation) throws IOException {
    process.step();
    world.witness.beforeStop(machine);
    machine.stop();
    world.settle();
    world.witness.afterStop(machine);
  }

  @Override
  public void putFilesBack(Path saved) {
    world.witness.beforeSwap(machine);
  }

  @Override
  public void start() throws IOException {
    process.step();
    machine.start();
    world.settle();
  }

  @Override
  public void startAsBefore(Installation installation) throws IOException {
    start();
  }

  @Override
  public Optional<String> probe() {
    return machine
            .running()
            .filter(copy -> world.quorumOf(copy.cluster).contains(machine))
            .isPresent()
        ? Optional.empty()
        : Optional.of("no leader");
  }

  @Override
  public HashProof prove(RecoveryPlan plan, PointData data)
      throws IOException, InterruptedException {
    ModelData served = machine.running().orElseThrow(SimulatedMember::unavailable).data;
    ModelData restored = world.read(data).continuingAt(plan.newRevision());
    if (!served.continues(restored)) {
      throw new CorruptDataException("the member does not serve what was restored", "undo it");
    }
    return new HashProof(Optional.of(1L), "");
  }

  private static LodestoneException unavailable() {
    return new LodestoneException("the cluster does not answer", "run the command again to resume");
  }

  @Override
  public String recentLog() {
    return "simulated";
  }

  @Override
  public List<Remark> startDependents(
      List<Path> changedFiles, DeletedNodes deleted, Duration timeout) {
    return List.of();
  }

  @Override
  public List<Remark> enableUnits(Path folder) {
    return List.of();
  }

  @Override
  public void disableUnits(Installation installation, Path folder) {}

  @Override
  public void startAgent() {
    throw new AssertionError("no survey has asked for an agent");
  }

  @Override
  public boolean startStoppedAgent() {
    return false;
  }

  @Override
  public void installRepair() {
    throw new AssertionError("no survey has asked for a repair");
  }

  @Override
  public MachinePreparation planPreparation() {
    return MachinePreparation.NONE;
  }

  @Override
  public void prepare(Path units) {}

  @Override
  public boolean runsAgent() {
    return false;
  }

  @Override
  public List<MemberList.Entry> configuredMembers() {
    return world.sites.stream()
        .filter(site -> site.contains(machine))
        .flatMap(List::stream)
        .map(
            one ->
                new MemberList.Entry(
                    "", "", List.of(SimulatedMachine.peerUrl(one.name)), List.of(), false))
        .toList();
  }

  @Override
  public List<MemberList.Entry> storedMembers() {
    return machine
        .copyIn(machine.dataDirectory())
        .filter(copy -> !copy.corrupt)
        .map(copy -> copy.cluster.memberList())
        .orElse(List.of());
  }

  @Override
  public Membership membership(ClusterId clusterId, List<String> voters, Duration timeout) {
    return new SimulatedMembership(
        running(voters.get(0))
            .orElseThrow(SimulatedMember::unavailable)
            .running()
            .orElseThrow()
            .cluster);
  }

  private final class SimulatedMembership implements Membership {
    private final ModelCluster cluster;

    SimulatedMembership(ModelCluster cluster) {
      this.cluster = cluster;
    }

    private void requireLeader() {
      process.step();
      if (world.quorumOf(cluster).stream().noneMatch(machine::reaches)) {
        throw unavailable();
      }
    }

    /** etcd's strict check: the other voters must all be connected, or at least a quorum. */
    private boolean acceptsMember() {
      long others =
          cluster.memberList().stream()
              .filter(
                  one ->
                      !one.learner()
                          && !one.peerUrls().contains(SimulatedMachine.peerUrl(machine.name)))
              .count();
      long connected =
          world.quorumOf(cluster).stream()
              .filter(one -> !one.equals(machine) && cluster.votes(one.running().orElseThrow()))
              .count();
      return connected == others || (world.addsWhileVoterIsDown && connected > (others + 1) / 2);
    }

    /** All simulated members have the same release. */
    @Override
    public void requireJoinableRelease() {}

    @Override
    public void requireEqualVoters() throws IOException {
      requireLeader();
      world.witness.comparingVoters();
    }

    @Override
    public void remove(long id) {
      requireLeader();
      if (cluster.members.containsKey(id) && !acceptsMember()) {
        throw new AssertionError("a member is removed, although etcd will refuse its successor");
      }
      cluster.members.remove(id);
      cluster.acknowledged.remove(id);
      world.settle();
    }

    @Override
    public long addLearner() {
      requireLeader();
      for (Map.Entry<Long, MemberList.Entry> member : cluster.members.entrySet()) {
        if (member.getValue().peerUrls().contains(SimulatedMachine.peerUrl(machine.name))) {
          Verify.verify(member.getValue().learner(), "a voter has the learner's address");
          return member.getKey();
        }
      }

      if (!acceptsMember()) {
        throw unavailable();
      }
      long id = world.nextNumber();
      cluster.addMember(id, machine.name, true);
      return id;
    }

    @Override
    public long addVoter() {
      long id = addLearner();
      cluster.addUnstartedVoter(id, machine.name);
      world.settle();
      return id;
    }

    @Override
    public boolean addsWhileVoterIsDown() {
      return world.addsWhileVoterIsDown;
    }

    @Override
    public boolean hasCorruptAlarm() {
      return cluster.fenced;
    }

    @Override
    public void writeEmptyLog(DataPlace staged, long id) throws IOException {
      machine.write(staged, new Copy(cluster, id, ModelData.EMPTY));
    }

    @Override
    public long admit(long id, RecoveryListener listener) throws IOException {
      start();
      requireLeader();
      if (probe().isPresent()) {
        throw unavailable();
      }
      cluster.addMember(id, machine.name, false);
      world.settle();
      return 1;
    }

    @Override
    public void close() {
      // It holds nothing.
    }
  }

  @Override
  public void close() {
    // It holds nothing.
  }
}
