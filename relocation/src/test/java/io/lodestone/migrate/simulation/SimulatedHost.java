package io.lodestone.migrate.simulation;

import com.google.common.collect.Iterables;
import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.journal.MachineChange;
import io.lodestone.migrate.journal.MachineChange.Kind;
import io.lodestone.migrate.simulation.ReplacementWorld.State;
import io.lodestone.relocation.host.ApiServerPod;
import io.lodestone.relocation.host.ClusterRef;
import io.lodestone.relocation.host.Host;
import io.lodestone.relocation.host.NewMember;
import io.lodestone.relocation.host.OldMachine;
import io.lodestone.relocation.host.OldMember;
import io.lodestone.relocation.host.SettingsUpgrade;
import io.lodestone.relocation.host.TcpConnection;
import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.certificates.Issuer;
import io.lodestone.testkit.simulation.SimulatedProcess;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A machine whose changes take time, and can fail or be killed halfway; see {@link HostContract}.
 * An old one has a member without TLS, its repair, an agent and an API server.
 */
@NullMarked
record SimulatedHost(ReplacementWorld world, SimulatedProcess process, String name)
    implements Host {
  static final Hardening HARDENING = new Hardening(Map.of("ProtectSystem", List.of("full")));

  private static final String OWN_MEMBER = "http://127.0.0.1:2379";
  private static final String BACKUP = "default";

  private State state(Kind kind) {
    return Objects.requireNonNull(world.states.get(new MachineChange(kind, name)));
  }

  private boolean isOld() {
    return world.oldNames.contains(name);
  }

  private void change(Kind kind, State target) throws IOException, InterruptedException {
    change(kind, target, () -> {});
  }

  private void change(Kind kind, State target, Runnable firstEffect)
      throws IOException, InterruptedException {
    reach();
    firstEffect.run();
    set(kind, State.HALFWAY);
    process.sleep(world.upToSeconds(1));
    reach();
    set(kind, target);
    reach();
  }

  private void set(Kind kind, State state) {
    world.simulation.trace(kind + " " + name + ": " + state);
    world.states.put(new MachineChange(kind, name), state);
    world.checkInvariants();
  }

  private void reach() throws IOException {
    process.step();
    boolean fails = world.failingChanges > 0 && world.oneIn(2);
    world.failingChanges -= fails ? 1 : 0;
    if (fails || !world.answersSsh(name)) {
      throw new IOException("lost the connection to " + name);
    }
  }

  private void refuseUnless(boolean condition, String reason) {
    if (!condition) {
      throw new LodestoneException(name + ": " + reason, "check the machine");
    }
  }

  private void requireRemoved() {
    world.require(!world.members.names().contains(name), "a member is stopped before its removal");
  }

  private void restartApiServer(String servers, boolean etcdAnswers)
      throws IOException, InterruptedException {
    refuseUnless(etcdAnswers || servers.equals(servers()), "etcd does not answer");
    change(
        Kind.MOVE_API_SERVER,
        servers.equals(OWN_MEMBER) ? State.ORIGINAL : State.CHANGED,
        () -> world.manifests.put(name, servers));
  }

  private String servers() {
    return world.manifests.getOrDefault(name, OWN_MEMBER);
  }

  private boolean answers(String url) {
    return world.members.isRunning(URI.create(url).getHost());
  }

  private static AssertionError notSimulated() {
    return new AssertionError("the plan's checks, TLS and new clusters are not simulated");
  }

  @Override
  public List<TcpConnection> connections(List<Integer> ports) {
    boolean used = isOld() ? world.clientStays : world.clientAtNewMembers;
    return used && name.equals(Iterables.getLast(isOld() ? world.oldNames : world.newNames))
        ? List.of(new TcpConnection(name + ":2379", "patroni:40000", "etcd", true))
        : List.of();
  }

  @Override
  public List<String> addresses() {
    return List.of(name);
  }

  @Override
  public List<TcpConnection> containerConnections(ClusterRef cluster) {
    return List.of();
  }

  @Override
  public List<PreflightCheck> checkRetirement(ClusterRef cluster) {
    return List.of();
  }

  @Override
  public OldMachine oldMachine(ClusterRef cluster) {
    if (world.withoutMember.contains(name)) {
      return new OldMachine(Optional.empty(), true, true);
    }
    boolean repairs =
        state(Kind.DISABLE_REPAIR) == State.ORIGINAL && state(Kind.RETIRE_MEMBER) != State.CHANGED;
    return new OldMachine(
        Optional.of(
            new OldMember.Facts(
                "etcd.service",
                name,
                name,
                repairs,
                false,
                Map.of(),
                Map.of("ProtectSystem", "full"),
                HARDENING,
                Map.of(),
                Map.of())),
        true,
        true);
  }

  @Override
  public Map<String, String> apiServerFlags() {
    return Map.of(ApiServerPod.SERVERS, servers());
  }

  @Override
  public void awaitApiServer(Duration timeout) {
    refuseUnless(state(Kind.MOVE_API_SERVER) != State.HALFWAY, "the API server is not ready");
  }

  @Override
  public void moveApiServer(List<String> endpoints) throws IOException, InterruptedException {
    restartApiServer(String.join(",", endpoints), endpoints.stream().allMatch(this::answers));
  }

  @Override
  public void moveApiServerByForce(List<String> endpoints)
      throws IOException, InterruptedException {
    restartApiServer(String.join(",", endpoints), endpoints.stream().anyMatch(this::answers));
  }

  @Override
  public void restoreApiServer(Map<String, String> flags) throws IOException, InterruptedException {
    restartApiServer(
        Objects.requireNonNull(flags.get(ApiServerPod.SERVERS)), world.members.isRunning(name));
  }

  @Override
  public String kubeadmEtcd() {
    return state(Kind.UPDATE_KUBEADM_CONFIG) == State.ORIGINAL
        ? "local"
        : "external: " + world.layout().newEndpoints();
  }

  @Override
  public void setKubeadmEtcd(String section) throws IOException, InterruptedException {
    change(Kind.UPDATE_KUBEADM_CONFIG, section.equals("local") ? State.ORIGINAL : State.CHANGED);
  }

  @Override
  public void retire(ClusterRef cluster, List<String> newPeerUrls)
      throws IOException, InterruptedException {
    refuseUnless(
        Collections.disjoint(newPeerUrls, SimulatedMembers.spec(name).peerUrls()),
        "the member belongs to the new cluster");
    requireRemoved();
    change(Kind.RETIRE_MEMBER, State.CHANGED);
  }

  @Override
  public NewMember.Facts newMachine() {
    boolean enabled = state(Kind.START_MEMBER) != State.ORIGINAL;
    return new NewMember.Facts(
        name,
        "3.5.30",
        new MemberInstaller.State(enabled, false, Set.of(), false, false),
        Map.of(),
        Map.of());
  }

  @Override
  public void requireVacant(String member) {
    refuseUnless(state(Kind.START_MEMBER) == State.ORIGINAL, "its drop-in already exists");
  }

  @Override
  public SettingsUpgrade.Result upgrade(Map<String, String> settings) {
    return new SettingsUpgrade.Result(settings, Map.of(), List.of());
  }

  @Override
  public Hardening applicable(Hardening old) {
    return old;
  }

  @Override
  public void installMember(
      String member, Map<String, String> variables, Map<String, String> files, Hardening old)
      throws IOException, InterruptedException {
    world.require(old.equals(HARDENING), "a member loses the old one's hardening");
    world.require(name.equals(variables.get("ETCD_NAME")), "a member gets another's settings");
    change(Kind.START_MEMBER, State.HALFWAY);
  }

  @Override
  public void startMember() throws IOException {
    world.members.start(name);
    reach();
    set(Kind.START_MEMBER, State.CHANGED);
    reach();
  }

  @Override
  public void setInitialCluster(String members) throws IOException, InterruptedException {
    world.require(
        world.oldNames.stream().noneMatch(members::contains), "the settings keep an old member");
    change(Kind.WRITE_FINAL_MEMBERS, State.CHANGED);
  }

  @Override
  public void removeMember(String member, MemberInstaller.State before)
      throws IOException, InterruptedException {
    requireRemoved();
    change(Kind.START_MEMBER, before.enabled() ? State.HALFWAY : State.ORIGINAL);
  }

  @Override
  public void retireMember(Optional<String> installation, List<String> newPeerUrls) {
    throw notSimulated();
  }

  @Override
  public boolean offerData(String identity) {
    throw notSimulated();
  }

  @Override
  public void appendData(String path, byte[] bytes) {
    throw notSimulated();
  }

  @Override
  public void publishData(String identity) {
    throw notSimulated();
  }

  @Override
  public void startOnData() {
    throw notSimulated();
  }

  @Override
  public String backupForRepair(ClusterRef cluster) {
    refuseUnless(hasAgent(cluster.urls()), "it has no backup of this cluster");
    return BACKUP;
  }

  @Override
  public void enableRepair(ClusterRef cluster, String backup)
      throws IOException, InterruptedException {
    world.require(backup.equals(BACKUP), "the repair uses another backup");
    change(
        isOld() ? Kind.DISABLE_REPAIR : Kind.ENABLE_REPAIR,
        isOld() ? State.ORIGINAL : State.CHANGED);
  }

  @Override
  public void pauseRepair(ClusterRef cluster) throws IOException, InterruptedException {
    disableRepair(cluster);
  }

  @Override
  public void disableRepair(ClusterRef cluster) throws IOException, InterruptedException {
    change(
        isOld() ? Kind.DISABLE_REPAIR : Kind.ENABLE_REPAIR,
        isOld() ? State.CHANGED : State.ORIGINAL);
  }

  @Override
  public boolean hasAgent(List<String> members) {
    return isOld() || state(Kind.START_AGENT) == State.CHANGED;
  }

  @Override
  public List<String> otherClustersOfAgent(List<String> members) {
    return List.of();
  }

  @Override
  public String exportAgent(List<String> members) {
    refuseUnless(hasAgent(members), "no agent backs up this cluster");
    return BACKUP;
  }

  @Override
  public void requireRoomForAgent(String bundle) {
    refuseUnless(!isOld(), "it already has the settings of a backup agent");
  }

  @Override
  public void installAgent(String bundle, List<String> endpoints)
      throws IOException, InterruptedException {
    change(Kind.START_AGENT, State.CHANGED);
  }

  @Override
  public void uninstallAgent() throws IOException, InterruptedException {
    change(Kind.START_AGENT, State.ORIGINAL);
  }

  @Override
  public String agentSource(List<String> members) {
    return state(Kind.MOVE_AGENT).name();
  }

  @Override
  public void moveAgent(List<String> members, List<String> endpoints)
      throws IOException, InterruptedException {
    refuseUnless(endpoints.stream().anyMatch(this::answers), "etcd does not answer");
    change(Kind.MOVE_AGENT, State.CHANGED);
  }

  @Override
  public void restoreAgent(List<String> members, String source)
      throws IOException, InterruptedException {
    change(Kind.MOVE_AGENT, State.valueOf(source));
  }

  @Override
  public void awaitBackup(List<String> members, Duration timeout)
      throws IOException, InterruptedException {
    refuseUnless(hasAgent(members), "no agent backs up this cluster");
    process.sleep(world.upToSeconds(1));
    refuseUnless(!world.backupIsBroken, "no new write reaches the backup");
  }

  @Override
  public void requireChangeable() {
    throw notSimulated();
  }

  @Override
  public PreflightCheck checkV2Data(ClusterRef cluster) {
    throw notSimulated();
  }

  @Override
  public boolean canIssueLike(ClusterRef cluster, String certificate) {
    throw notSimulated();
  }

  @Override
  public Issuer.Identity issue(ClusterRef cluster, Issuer.Request request) {
    throw notSimulated();
  }

  @Override
  public String addressTowards(String url) {
    throw notSimulated();
  }

  @Override
  public void requireRoomForMember(String member, long databaseBytes) {
    throw notSimulated();
  }

  @Override
  public Map<String, String> leftOutOfAgent(String bundle) {
    throw notSimulated();
  }

  @Override
  public List<String> entriesToFollow(List<String> members) {
    throw notSimulated();
  }

  @Override
  public void followMove(List<String> members, List<String> endpoints) {
    throw notSimulated();
  }

  @Override
  public void recordMove(List<String> members) {
    throw notSimulated();
  }

  @Override
  public void stopFollowing(List<String> members, List<String> entries) {
    throw notSimulated();
  }

  @Override
  public void close() {}
}
