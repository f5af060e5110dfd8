package io.lodestone.restore.member;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.etcdfile.replay.AppliedRevision;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.DataDirectories;
import io.lodestone.restore.FullRestore;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.find.AgentInstaller;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.kept.KeptRepair;
import io.lodestone.restore.machine.kept.MachinePreparation;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.machine.os.OpenFiles;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.systemd.EnabledUnits;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.peers.LeaderProgress;
import io.lodestone.restore.peers.PeerProbe;
import io.lodestone.restore.peers.Peers;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.root.Workspace;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.restore.swap.DataSwap;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The member that is really installed on a machine. Confined to one thread. */
public final class InstalledMember implements LocalMember {
  private final Machine machine;
  private final Optional<RestoreTarget.StoreFormat> storeFormat;
  private final Workspace scratch;
  private Optional<MemberSetup> found = Optional.empty();

  /**
   * @param stateDirectory takes temporary files
   */
  public InstalledMember(
      Machine machine, Optional<RestoreTarget.StoreFormat> storeFormat, Path stateDirectory)
      throws IOException {
    this.machine = machine;
    this.storeFormat = storeFormat;
    this.scratch = Workspace.temporary(stateDirectory, "scratch");
  }

  @Override
  public MachineSurvey find(
      SurveyRequest setup, Optional<Installation> recorded, Optional<Path> undoneFiles)
      throws IOException, InterruptedException {
    found = Optional.of(MemberSetup.find(machine, setup, recorded, undoneFiles, scratch.path()));
    return setup().survey();
  }

  private MemberSetup setup() {
    return found.orElseThrow();
  }

  private Installation installation() {
    return setup().installation();
  }

  @Override
  public long acknowledgedIndex(String clientUrl, long memberId) {
    return new LeaderProgress(setup().probe()).acknowledgedIndex(clientUrl, memberId);
  }

  @Override
  public boolean replacesAllFiles() {
    return setup().replacesAll();
  }

  @Override
  public Optional<BackendQuota> quota() throws IOException, InterruptedException {
    return installation().hasMember() ? Optional.of(configuredQuota()) : Optional.empty();
  }

  private BackendQuota configuredQuota() throws IOException, InterruptedException {
    // A distribution writes etcd's settings itself, and an interrupted run may have moved them.
    return new InstallationFinder(setup().preview())
        .all().stream()
            .filter(
                one -> one.installation().dataDirectory().equals(installation().dataDirectory()))
            .map(MemberDescription::settings)
            .filter(settings -> !settings.values().isEmpty())
            .map(settings -> BackendQuota.of(settings.get(BackendQuota.SETTING)))
            .findFirst()
            .orElse(BackendQuota.ASSUMED);
  }

  @Override
  public Peers peers() {
    return new PeerProbe(setup().probe(), installation().access().endpoint());
  }

  @Override
  public Optional<MemberData> inspect(DataPlace place) throws IOException {
    Platforms.require(installation(), Operation.RECOVER_FROM_OWN_DATA);
    return new SurvivingMember(place).inspect();
  }

  @Override
  public long revisionAbove(DataPlace place, long known) {
    return new AppliedRevision(place.data(), place.wal(), scratch.path()).above(known).orElse(0);
  }

  @Override
  public long storedRevision(DataPlace place) {
    return new SurvivingMember(place).storedRevision();
  }

  @Override
  public Optional<AuthState> storedAuth(DataPlace place) {
    return new SurvivingMember(place).storedAuth();
  }

  @Override
  public MemberExport export(DataPlace place, Path file) throws IOException, InterruptedException {
    RootFiles.requireNoForeignLink(place.database());
    RootFiles.requireNoForeignLink(place.wal());
    return new SurvivingMember(place).export(file, scratch.path());
  }

  @Override
  public void write(DataPlace staged, RecoveryPlan plan, String member, PointData data)
      throws IOException, InterruptedException {
    FullRestore restore =
        source(plan, data)
            .into(target(staged, plan, member))
            .withBumpFrom(plan.point().revision(), plan.newRevision());
    plan.rootPasswordHash().map(restore::withRootPasswordHash).orElse(restore).run();
  }

  private static Restore source(RecoveryPlan plan, PointData data) {
    return plan.dropsLeasedKeys() ? data.restore().withoutLeasedKeys() : data.restore();
  }

  private RestoreTarget target(DataPlace staged, RecoveryPlan plan, String name) {
    if (Platforms.of(installation()).usesStoreFormat()) {
      return RestoreTarget.storeDirectory(
          staged.data(),
          storeFormat.orElseThrow(
              () -> new IllegalStateException("a store needs Recovery.withStoreFormat")));
    }
    DataDirectories member =
        RestoreTarget.dataDirectory(staged.data(), name, plan.cluster()).withExactIds();
    if (!plan.raisesRaftIndex()) {
      member = member.withLowestRaftIndex();
    }
    return staged.separateWal().isEmpty() ? member : member.withWalDirectory(staged.wal());
  }

  @Override
  public void stop(Installation installation) throws IOException, InterruptedException {
    Platforms.of(installation).stopAll(machine, installation);
    for (DataSwap swap : DataSwap.of(machine, installation, DataSwap.PREFIX)) {
      OpenFiles.requireClosed(swap.dataIn(swap.directory()));
    }
  }

  @Override
  public void putFilesBack(Path saved) throws IOException, InterruptedException {
    setup().putFilesBack(saved);
  }

  @Override
  public MachinePreparation planPreparation() throws IOException, InterruptedException {
    return MachinePreparation.plan(setup().check(), setup().files());
  }

  @Override
  public void prepare(Path units) throws IOException, InterruptedException {
    planPreparation().apply(new EnabledUnits(machine, installation(), units));
    Platforms.of(installation()).fetchImage(setup().preview(), installation());
  }

  @Override
  public void installRepair() throws IOException, InterruptedException {
    KeptRepair.install(
        machine,
        new InstallationFinder(machine).describe(Optional.of(installation().member().name())));
  }

  @Override
  public void start() throws IOException, InterruptedException {
    Platforms.of(installation()).start(machine, installation());
  }

  @Override
  public void startAsBefore(Installation installation) throws IOException, InterruptedException {
    for (Service service : installation.services()) {
      if (service.wanted()) {
        service.start(machine);
      }
    }
  }

  @Override
  public Optional<String> probe() {
    return setup().probe().probe();
  }

  @Override
  public HashProof prove(RecoveryPlan plan, PointData data)
      throws IOException, InterruptedException {
    return setup()
        .probe()
        .prove(installation().peerUrls(), plan, source(plan, data), scratch.path());
  }

  @Override
  public String recentLog() throws IOException, InterruptedException {
    return installation().member().recentLog(machine);
  }

  @Override
  public List<Remark> startDependents(
      List<Path> changedFiles, DeletedNodes deleted, Duration timeout)
      throws IOException, InterruptedException {
    return setup().startDependents(machine, changedFiles, deleted, timeout);
  }

  @Override
  public List<Remark> enableUnits(Path folder) throws IOException, InterruptedException {
    return new EnabledUnits(machine, installation(), folder).enable();
  }

  @Override
  public void disableUnits(Installation installation, Path folder)
      throws IOException, InterruptedException {
    new EnabledUnits(machine, installation, folder).undo();
  }

  @Override
  public void startAgent() throws IOException, InterruptedException {
    new AgentInstaller(AgentUnit.of(machine, Path.of(AgentUnit.SETTINGS))).install();
  }

  @Override
  public boolean startStoppedAgent() throws IOException, InterruptedException {
    Optional<InstalledAgent> agent = InstalledAgent.find(machine);
    return agent.isPresent() && agent.get().startIfStopped();
  }

  @Override
  public boolean runsAgent() throws IOException {
    return machine.runsBackupAgent();
  }

  @Override
  public List<MemberList.Entry> configuredMembers() throws IOException, InterruptedException {
    InstallationFinder finder =
        new InstallationFinder(setup().preview()).forCluster(setup().request().clusterUrls());
    Installation configured = finder.find(setup().request().installation());

    return finder.setting(configured, "initial-cluster").stream()
        .map(
            member ->
                new MemberList.Entry(
                    "", "", List.of(member.substring(member.indexOf('=') + 1)), List.of(), false))
        .toList();
  }

  @Override
  public void requireInCluster(List<String> urls) throws IOException, InterruptedException {
    new InstallationFinder(setup().preview()).forCluster(urls).requireInCluster(installation());
  }

  @Override
  public List<MemberList.Entry> storedMembers() {
    return new SurvivingMember(DataPlace.inUse(machine, installation())).storedMembers();
  }

  @Override
  public Membership membership(ClusterId clusterId, List<String> voters, Duration timeout) {
    return new EtcdMembership(machine, setup(), clusterId, voters, timeout, scratch.path());
  }

  @Override
  public void close() throws IOException {
    scratch.close();
  }
}
