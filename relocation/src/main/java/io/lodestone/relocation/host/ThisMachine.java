package io.lodestone.relocation.host;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.backup.setup.AgentMove;
import io.lodestone.backup.setup.RepairMove;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.relocation.host.ApiServerPod.Answering;
import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.MemberNetwork;
import io.lodestone.restore.machine.certificates.Issuer;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.MemberRetirement;
import io.lodestone.restore.machine.kubeadm.KubeadmConfig;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Carries out a migration's calls on the machine of this process. Confined to one thread. */
public final class ThisMachine implements Host {
  private static final String LOCK = "/run/lodestone-migration.lock";
  private static final long SETTINGS_BYTES = 1 << 20;

  /** etcd allocates two files of its log at the start. */
  private static final long WAL_BYTES = 128_000_000;

  private final Machine machine;

  private final NewMember added;
  private final MemberReceiver receiver;
  private final ApiServerPod apiServer;
  private final AgentMove agent;

  private interface Change {
    void run() throws IOException, InterruptedException;
  }

  public ThisMachine(Machine machine) {
    this.machine = machine;

    this.receiver = new MemberReceiver(machine);
    this.added = new NewMember(machine);
    this.apiServer = new ApiServerPod(machine);
    this.agent = new AgentMove(machine);
  }

  /** The last call of a migration that was killed may still be running here. */
  private void change(Change change) throws IOException, InterruptedException {
    try (FileChannel file =
        RootFiles.open(
            machine.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.lock();
      change.run();
    }
  }

  @Override
  public List<TcpConnection> connections(List<Integer> ports) throws IOException {
    return TcpConnection.list(machine, ports);
  }

  @Override
  public List<TcpConnection> containerConnections(ClusterRef cluster)
      throws IOException, InterruptedException {
    OldMember old = new OldMember(machine, cluster);
    if (!ContainerConnections.arePossibleOn(machine)
        || (hasApiServerFor(cluster.urls()) && !old.hasClusterUrl())) {
      return List.of();
    }
    Optional<MemberNetwork> network = old.ownNetwork();
    return network.isEmpty()
        ? List.of()
        : ContainerConnections.list(machine, network.get(), Addresses.own());
  }

  @Override
  public List<String> addresses() throws IOException {
    return Addresses.own();
  }

  @Override
  public void requireChangeable() {
    if (!Files.isWritable(machine.resolve("/etc"))) {
      throw new LodestoneException(
              System.getProperty("user.name") + " cannot change /etc on " + machine.hostName(),
              "log in as root, or run Lodestone there with 'sudo -n lodestone'")
          .remediedBy(RecoveryRemedy.NAME_REMOTE_COMMAND);
    }
    // Root may also use the reserved blocks.
    requireRoom("/etc", SETTINGS_BYTES, File::getFreeSpace);
  }

  /** A member that falls behind receives a second database before it deletes its own. */
  @Override
  public void requireRoomForMember(String name, long databaseBytes) {
    requireRoom(
        MemberInstaller.dataDirectory(name), 2 * databaseBytes + WAL_BYTES, File::getUsableSpace);
  }

  private void requireRoom(String folder, long neededBytes, ToLongFunction<File> freeBytes) {
    Path existing = machine.resolve(folder);
    while (!Files.exists(existing)) {
      existing = DurableFiles.parent(existing);
    }
    long free = freeBytes.applyAsLong(existing.toFile());
    if (free < neededBytes) {
      throw new LodestoneException(
          folder
              + " on "
              + machine.hostName()
              + " needs "
              + Quantities.bytes(neededBytes)
              + ", but has "
              + Quantities.bytes(free)
              + " free",
          "make room on that disk");
    }
  }

  @Override
  public OldMachine oldMachine(ClusterRef cluster) throws IOException, InterruptedException {
    OldMember old = new OldMember(machine, cluster);
    boolean used = hasApiServerFor(cluster.urls());
    Optional<OldMember.Facts> member =
        used && !old.hasClusterUrl() ? Optional.empty() : Optional.of(old.facts());
    if (!used && member.isPresent()) {
      used = apiServer.uses(new EtcdSettings(member.get().settings()).list("listen-client-urls"));
    }
    return new OldMachine(
        member, used, used && machine.find("/etc/kubernetes/admin.conf").isPresent());
  }

  /** A loopback URL may be another machine's, so it does not count. */
  private boolean hasApiServerFor(List<String> members) throws IOException {
    return apiServer.uses(
        members.stream()
            .filter(url -> !Addresses.isLocal(String.valueOf(URI.create(url).getHost())))
            .toList());
  }

  @Override
  public PreflightCheck checkV2Data(ClusterRef cluster) throws IOException, InterruptedException {
    return new OldMember(machine, cluster).checkV2Data();
  }

  @Override
  public boolean canIssueLike(ClusterRef cluster, String certificate)
      throws IOException, InterruptedException {
    return new OldMember(machine, cluster).issuer().canIssueLike(certificate);
  }

  @Override
  public Issuer.Identity issue(ClusterRef cluster, Issuer.Request request)
      throws IOException, InterruptedException {
    return new OldMember(machine, cluster).issuer().issue(request);
  }

  @Override
  public Map<String, String> apiServerFlags() throws IOException, InterruptedException {
    return apiServer.etcdFlags();
  }

  @Override
  public void awaitApiServer(Duration timeout) throws IOException, InterruptedException {
    apiServer.awaitReady(timeout);
  }

  @Override
  public void moveApiServer(List<String> endpoints) throws IOException, InterruptedException {
    change(() -> apiServer.moveTo(endpoints, Answering.ALL));
  }

  @Override
  public void moveApiServerByForce(List<String> endpoints)
      throws IOException, InterruptedException {
    change(() -> apiServer.moveTo(endpoints, Answering.ANY));
  }

  @Override
  public void restoreApiServer(Map<String, String> flags) throws IOException, InterruptedException {
    change(() -> apiServer.restore(flags));
  }

  @Override
  public String kubeadmEtcd() throws IOException, InterruptedException {
    return new KubeadmConfig(machine).etcdSection();
  }

  @Override
  public void setKubeadmEtcd(String section) throws IOException, InterruptedException {
    change(() -> new KubeadmConfig(machine).setEtcdSection(section));
  }

  @Override
  public List<PreflightCheck> checkRetirement(ClusterRef cluster)
      throws IOException, InterruptedException {
    return new OldMember(machine, cluster).checkRetirement();
  }

  @Override
  public void retire(ClusterRef cluster, List<String> newPeerUrls)
      throws IOException, InterruptedException {
    change(
        () -> {
          new OldMember(machine, cluster).retire(newPeerUrls);
          if (hasApiServerFor(cluster.urls())) {
            apiServer.extendHealthcheckCertificate();
          }
          if (apiServer.exists()) {
            // This agent stays for the files that a recovery needs, and stores them when it starts.
            SystemdService.restartIfActive(machine, AgentUnit.UNIT);
          } else {
            agent.retire(cluster.urls());
          }
        });
  }

  @Override
  public void retireMember(Optional<String> installation, List<String> newPeerUrls)
      throws IOException, InterruptedException {
    change(() -> MemberRetirement.retire(machine, installation, newPeerUrls));
  }

  @Override
  public String addressTowards(String url) throws IOException, InterruptedException {
    return TcpConnection.localAddressTowards(URI.create(url));
  }

  @Override
  public NewMember.Facts newMachine() throws IOException, InterruptedException {
    return added.facts();
  }

  @Override
  public void requireVacant(String name) throws IOException, InterruptedException {
    added.requireVacant(name);
  }

  @Override
  public SettingsUpgrade.Result upgrade(Map<String, String> settings)
      throws IOException, InterruptedException {
    return SettingsUpgrade.of(settings, added.installer().program());
  }

  @Override
  public Hardening applicable(Hardening old) throws IOException, InterruptedException {
    return added.installer().applicable(old);
  }

  @Override
  public void installMember(
      String name, Map<String, String> variables, Map<String, String> files, Hardening old)
      throws IOException, InterruptedException {
    change(() -> added.install(name, variables, files, old));
  }

  @Override
  public void startMember() throws IOException, InterruptedException {
    change(() -> added.installer().start());
  }

  @Override
  public void setInitialCluster(String members) throws IOException, InterruptedException {
    change(() -> added.installer().setInitialCluster(members));
  }

  @Override
  public void removeMember(String name, MemberInstaller.State before)
      throws IOException, InterruptedException {
    change(() -> added.installer().uninstall(name, before));
  }

  @Override
  public boolean offerData(String identity) throws IOException, InterruptedException {
    return receiver.offer(identity);
  }

  @Override
  public void appendData(String path, byte[] bytes) throws IOException {
    receiver.append(path, bytes);
  }

  @Override
  public void publishData(String identity) throws IOException {
    receiver.publish(identity);
  }

  @Override
  public void startOnData() throws IOException, InterruptedException {
    receiver.start();
  }

  @Override
  public String backupForRepair(ClusterRef cluster) throws IOException, InterruptedException {
    return repairOf(cluster).backupName(cluster.urls());
  }

  @Override
  public void enableRepair(ClusterRef cluster, String backup)
      throws IOException, InterruptedException {
    change(() -> repairOf(cluster).turnOn(backup));
  }

  @Override
  public void pauseRepair(ClusterRef cluster) throws IOException, InterruptedException {
    change(() -> repairOf(cluster).pause(cluster.urls()));
  }

  @Override
  public void disableRepair(ClusterRef cluster) throws IOException, InterruptedException {
    change(() -> repairOf(cluster).turnOff());
  }

  private RepairMove repairOf(ClusterRef cluster) throws IOException, InterruptedException {
    return new RepairMove(
        machine,
        new InstallationFinder(machine).forCluster(cluster.urls()).find(cluster.installation()));
  }

  @Override
  public boolean hasAgent(List<String> members) throws IOException, InterruptedException {
    return agent.backsUp(members);
  }

  @Override
  public List<String> otherClustersOfAgent(List<String> members)
      throws IOException, InterruptedException {
    return agent.otherClusters(members);
  }

  @Override
  public String exportAgent(List<String> members) throws IOException, InterruptedException {
    return agent.export(members);
  }

  @Override
  public void requireRoomForAgent(String bundle) throws IOException, InterruptedException {
    Optional<String> obstacle = agent.obstacleToInstall(bundle);
    if (obstacle.isPresent()) {
      throw new LodestoneException(
          obstacle.get(), "fix that, so that a backup agent can be set up there");
    }
  }

  @Override
  public Map<String, String> leftOutOfAgent(String bundle) {
    return agent.leftOut(bundle);
  }

  @Override
  public void installAgent(String bundle, List<String> endpoints)
      throws IOException, InterruptedException {
    change(() -> agent.install(bundle, endpoints));
  }

  @Override
  public void uninstallAgent() throws IOException, InterruptedException {
    change(agent::uninstall);
  }

  @Override
  public String agentSource(List<String> members) throws IOException, InterruptedException {
    return agent.sourceSettings(members);
  }

  @Override
  public void moveAgent(List<String> members, List<String> endpoints)
      throws IOException, InterruptedException {
    // kubeadm stops renewing the old member's certificate, so the agent takes the API server's.
    Map<String, String> flags =
        hasApiServerFor(members) && apiServer.hasKubeadmLogin() ? apiServer.etcdFlags() : Map.of();
    change(
        () ->
            agent.repoint(
                members,
                endpoints,
                Optional.ofNullable(flags.get(ApiServerPod.CERTIFICATE)),
                Optional.ofNullable(flags.get(ApiServerPod.KEY))));
  }

  @Override
  public void restoreAgent(List<String> members, String source)
      throws IOException, InterruptedException {
    change(() -> agent.restoreSource(members, source));
  }

  @Override
  public List<String> entriesToFollow(List<String> members)
      throws IOException, InterruptedException {
    return agent.entriesToFollow(members);
  }

  @Override
  public void followMove(List<String> members, List<String> endpoints)
      throws IOException, InterruptedException {
    change(() -> agent.follow(members, endpoints));
  }

  @Override
  public void recordMove(List<String> members) throws IOException, InterruptedException {
    change(() -> agent.recordMove(members));
  }

  @Override
  public void stopFollowing(List<String> members, List<String> entries)
      throws IOException, InterruptedException {
    change(() -> agent.stopFollowing(members, entries));
  }

  @Override
  public void awaitBackup(List<String> members, Duration timeout)
      throws IOException, InterruptedException {
    agent.awaitBackup(members, timeout);
  }

  /** Deletes data that were not published. */
  @Override
  public void close() throws IOException {
    receiver.discardDraft();
  }
}
