package io.lodestone.relocation.host;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.setup.AgentMove;
import io.lodestone.restore.machine.AgentUnit;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.SystemdService;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Carries out a migration's calls on the machine of this process. Confined to one thread. */
public final class ThisMachine implements Host {
  private static final String LOCK = "/run/lodestone-migration.lock";

  private final Machine machine;
  private final OldMember old;
  private final NewMember added;
  private final ApiServerPod apiServer;
  private final AgentMove agent;

  private interface Change {
    void run() throws IOException, InterruptedException;
  }

  public ThisMachine(Machine machine) {
    this.machine = machine;
    this.old = new OldMember(machine);
    this.added = new NewMember(machine);
    this.apiServer = new ApiServerPod(machine);
    this.agent = new AgentMove(machine);
  }

  /** The last call of a migration that was killed may still be running here. */
  private void change(Change change) throws IOException, InterruptedException {
    try (FileChannel file =
        PrivateFiles.open(
            machine.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.lock();
      change.run();
    }
  }

  @Override
  public List<TcpConnection> connections() throws IOException, InterruptedException {
    return TcpConnection.list(machine);
  }

  @Override
  public OldMember.Facts oldMember() throws IOException, InterruptedException {
    return old.facts();
  }

  @Override
  public boolean canIssueLike(String certificate) throws IOException, InterruptedException {
    return old.issuer().canIssueLike(certificate);
  }

  @Override
  public Issuer.Identity issue(Issuer.Request request) throws IOException, InterruptedException {
    return old.issuer().issue(request);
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
    change(() -> apiServer.moveTo(endpoints, old.issuer()));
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
  public void retire(List<String> members, List<String> newPeerUrls)
      throws IOException, InterruptedException {
    change(
        () -> {
          old.retire(newPeerUrls);
          if (apiServer.exists()) {
            // This agent stays for the files that a recovery needs, and stores them when it starts.
            SystemdService.restartIfActive(machine, AgentUnit.UNIT);
          } else {
            agent.retire(members);
          }
        });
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
    return added.upgrade(settings);
  }

  @Override
  public void startMember(String name, Map<String, String> variables, Map<String, String> files)
      throws IOException, InterruptedException {
    change(() -> added.start(name, variables, files));
  }

  @Override
  public void removeMember(String name, NewMember.State before)
      throws IOException, InterruptedException {
    change(() -> added.remove(name, before));
  }

  @Override
  public boolean hasAgent(List<String> members) throws IOException, InterruptedException {
    return agent.backsUp(members);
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
    Map<String, String> flags = old.isStaticPod() ? apiServer.etcdFlags() : Map.of();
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
  public void awaitBackup(List<String> members, Duration timeout)
      throws IOException, InterruptedException {
    agent.awaitBackup(members, timeout);
  }

  /** Does nothing, since no call leaves anything open. */
  @Override
  public void close() {}
}
