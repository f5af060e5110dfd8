package io.lodestone.relocation;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserListRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.json.JsonMappers;
import io.lodestone.migrate.Machines;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.RemainingClients.Connections;
import io.lodestone.migrate.journal.MachineChange;
import io.lodestone.migrate.journal.MachineChange.Kind;
import io.lodestone.relocation.host.ApiServerPod;
import io.lodestone.relocation.host.Host;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.kubeadm.KubeadmConfig;
import io.lodestone.restore.machine.ssh.UnreachableHostsException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Changes the machines of a migration through {@link Hosts}. A change names a new machine by its
 * member, and an old one by its host. Thread-safe.
 */
public final class SshMachines implements Machines {
  private static final JsonMapper JSON = JsonMappers.plain();
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  /** A load balancer takes some seconds to notice that the only other API server is back. */
  private static final Duration BALANCER_DELAY = Duration.ofSeconds(15);

  private final Layout layout;
  private final Hosts hosts;
  private final Agents agents;
  private final Scheduler scheduler;

  /** Assumed until the machines were asked, since an undo must not wait for a dead one. */
  private volatile int apiServers;

  public SshMachines(Layout layout, Hosts hosts, Scheduler scheduler) {
    this.layout = layout;
    this.hosts = hosts;
    this.agents = new Agents(layout, hosts);
    this.scheduler = scheduler;
    this.apiServers = layout.oldHosts().size();
  }

  @Override
  public List<PreflightCheck> check() throws IOException, InterruptedException {
    return new MachineChecks(layout, hosts, OldMachines.survey(layout, hosts)).run();
  }

  @Override
  public List<MachineChange> plan() throws IOException, InterruptedException {
    OldMachines old = OldMachines.survey(layout, hosts);
    List<String> added = layout.targets().stream().map(Layout.Target::name).toList();
    List<String> withAgent = old.agents(hosts);
    ListMultimap<Kind, String> changes = LinkedListMultimap.create();
    changes.putAll(Kind.DISABLE_REPAIR, old.withRepair());
    changes.putAll(Kind.START_MEMBER, added);
    changes.putAll(Kind.START_AGENT, withAgent.isEmpty() ? List.of() : added);
    changes.putAll(Kind.MOVE_API_SERVER, old.controlPlanes());
    changes.putAll(Kind.MOVE_AGENT, withAgent);
    old.kubeadmHost().ifPresent(host -> changes.put(Kind.UPDATE_KUBEADM_CONFIG, host));
    changes.putAll(Kind.RETIRE_MEMBER, old.members().keySet());
    changes.putAll(Kind.WRITE_FINAL_MEMBERS, layout.newCluster() ? List.of() : added);
    changes.putAll(
        Kind.ENABLE_REPAIR, withAgent.isEmpty() || old.withRepair().isEmpty() ? List.of() : added);
    return changes.entries().stream()
        .map(one -> new MachineChange(one.getKey(), one.getValue()))
        .toList();
  }

  private String hostOf(MachineChange change) {
    return switch (change.kind()) {
      case START_MEMBER, START_AGENT, WRITE_FINAL_MEMBERS, ENABLE_REPAIR ->
          layout.target(change.member()).host();
      case DISABLE_REPAIR, MOVE_API_SERVER, MOVE_AGENT, UPDATE_KUBEADM_CONFIG, RETIRE_MEMBER ->
          change.member();
    };
  }

  /**
   * Refuses a machine that has got a member or an agent since the plan, which an undo would remove.
   */
  @Override
  public String stateBefore(MachineChange change) throws IOException, InterruptedException {
    String name = hostOf(change);
    return switch (change.kind()) {
      case START_MEMBER -> {
        hosts.run(name, host -> host.requireVacant(change.member()));
        yield JSON.writeValueAsString(hosts.ask(name, Host::newMachine).state());
      }
      case START_AGENT -> {
        agents.requireRoom(name);
        yield "";
      }
      case MOVE_API_SERVER -> JSON.writeValueAsString(hosts.ask(name, Host::apiServerFlags));
      case MOVE_AGENT -> agents.stateBeforeMove(name);
      case UPDATE_KUBEADM_CONFIG -> hosts.ask(name, Host::kubeadmEtcd);
      case DISABLE_REPAIR -> hosts.ask(name, host -> host.backupForRepair(layout.oldCluster()));
      case RETIRE_MEMBER, WRITE_FINAL_MEMBERS, ENABLE_REPAIR -> "";
    };
  }

  @Override
  public void apply(MachineChange change, Map<String, String> variables)
      throws IOException, InterruptedException {
    String name = hostOf(change);
    switch (change.kind()) {
      case START_MEMBER -> startMember(layout.target(change.member()), variables);
      case START_AGENT -> agents.start(name);
      case MOVE_API_SERVER -> moveApiServer(name);
      case MOVE_AGENT -> agents.move(name);
      case UPDATE_KUBEADM_CONFIG -> {
        String section = KubeadmConfig.external(movedApiServerFlags(name));
        hosts.run(name, host -> host.setKubeadmEtcd(section));
      }
      case RETIRE_MEMBER ->
          hosts.run(
              name,
              host ->
                  host.retire(
                      layout.oldCluster(),
                      layout.targets().stream()
                          .map(target -> target.peerUrl().toString())
                          .toList()));
      case DISABLE_REPAIR -> hosts.run(name, host -> host.pauseRepair(layout.oldCluster()));
      case WRITE_FINAL_MEMBERS ->
          hosts.run(
              name, host -> host.setInitialCluster(String.join(",", layout.initialCluster())));
      case ENABLE_REPAIR ->
          hosts.run(
              name,
              host ->
                  host.enableRepair(
                      layout.newMembers(), host.backupForRepair(layout.newMembers())));
    }
  }

  /** Moves an API server without waiting for the others, and with any new member that answers. */
  @Override
  public void applyByForce(MachineChange change) throws IOException, InterruptedException {
    if (change.kind() != Kind.MOVE_API_SERVER) {
      apply(change, Map.of());
      return;
    }
    hosts.run(hostOf(change), host -> host.moveApiServerByForce(layout.newEndpoints()));
    awaitBalancer(/* lostMachines= */ 1);
  }

  @Override
  public boolean isUnreachable(MachineChange change) throws IOException, InterruptedException {
    try {
      hosts.run(hostOf(change), Host::addresses);
      return false;
    } catch (UnreachableHostsException e) {
      return true;
    }
  }

  @Override
  public void requireApiServersGone(List<String> unreachable, boolean ofOldMembers)
      throws IOException, InterruptedException {
    new LostApiServers(layout.withoutOldHosts(unreachable), hosts).requireGone(ofOldMembers);
  }

  @Override
  public void requireShutDown(
      List<String> unreachable, List<String> answering, boolean ofOldMembers)
      throws IOException, InterruptedException {
    LostApiServers lost = new LostApiServers(layout.withoutOldHosts(unreachable), hosts);
    lost.requireMembersElsewhere(answering);
    lost.requireGone(ofOldMembers);
  }

  private void startMember(Layout.Target target, Map<String, String> joining)
      throws IOException, InterruptedException {
    OldMachines old = OldMachines.survey(layout, hosts);
    Map<String, String> files =
        new MemberFiles(hosts, old, target, hosts.ask(target.host(), Host::newMachine))
            .issue(this::hasUser);
    Map<String, String> settings = MemberSettings.derive(old.model().settings(), target);
    if (layout.newCluster()) {
      settings.putAll(MemberSettings.LEASE_CHECKPOINTS);
      settings.put("initial-cluster", String.join(",", layout.initialCluster()));
      settings.put("initial-cluster-state", "existing"); // It must never start without its data.
    }
    Map<String, String> variables =
        MemberSettings.asVariables(
            hosts.ask(target.host(), host -> host.upgrade(settings)).settings());
    variables.putAll(joining);
    hosts.run(
        target.host(),
        host -> host.installMember(target.name(), variables, files, old.model().hardening()));
    if (!layout.newCluster()) {
      hosts.run(target.host(), Host::startMember);
    }
  }

  private void moveApiServer(String name) throws IOException, InterruptedException {
    List<String> controlPlanes = OldMachines.survey(layout, hosts).controlPlanes();
    apiServers = controlPlanes.size();
    for (String other : controlPlanes) {
      if (!other.equals(name)) {
        hosts.run(other, host -> host.awaitApiServer(READY_TIMEOUT));
      }
    }
    hosts.run(name, host -> host.moveApiServer(layout.newEndpoints()));
    awaitBalancer(/* lostMachines= */ 0);
  }

  private void awaitBalancer(int lostMachines) throws InterruptedException {
    if (apiServers - lostMachines == 2) {
      scheduler.sleep(BALANCER_DELAY);
    }
  }

  @Override
  public void undo(MachineChange change, String before) throws IOException, InterruptedException {
    String name = hostOf(change);
    switch (change.kind()) {
      case START_MEMBER ->
          hosts.run(
              name,
              host ->
                  host.removeMember(
                      change.member(), JSON.readValue(before, MemberInstaller.State.class)));
      case START_AGENT -> hosts.run(name, Host::uninstallAgent);
      case MOVE_API_SERVER -> {
        Map<String, String> flags = JSON.readValue(before, new TypeReference<>() {});
        hosts.run(name, host -> host.restoreApiServer(flags));
        awaitBalancer(/* lostMachines= */ 0);
      }
      case MOVE_AGENT -> agents.restore(name, before);
      case UPDATE_KUBEADM_CONFIG -> hosts.run(name, host -> host.setKubeadmEtcd(before));
      case DISABLE_REPAIR ->
          hosts.run(name, host -> host.enableRepair(layout.oldCluster(), before));
      case ENABLE_REPAIR -> hosts.run(name, host -> host.disableRepair(layout.newMembers()));
      case RETIRE_MEMBER, WRITE_FINAL_MEMBERS ->
          throw new IllegalArgumentException("a removed member cannot come back");
    }
  }

  @Override
  public void verify(List<MachineChange> planned) throws IOException, InterruptedException {
    for (MachineChange change : planned) {
      String name = hostOf(change);
      if (change.kind() == Kind.MOVE_API_SERVER) {
        Map<String, String> unused = movedApiServerFlags(name);
        hosts.run(name, host -> host.awaitApiServer(READY_TIMEOUT));
      } else if (change.kind() == Kind.UPDATE_KUBEADM_CONFIG) {
        requireNewMembers("kubeadm-config", hosts.ask(name, Host::kubeadmEtcd));
      } else if (change.kind() == Kind.START_AGENT) {
        hosts.run(name, host -> host.awaitBackup(layout.allEndpoints(), READY_TIMEOUT));
      }
    }
  }

  /** Fails unless they name the new members. */
  private Map<String, String> movedApiServerFlags(String name)
      throws IOException, InterruptedException {
    Map<String, String> flags = hosts.ask(name, Host::apiServerFlags);
    requireNewMembers(
        "the API server's manifest on " + name, flags.getOrDefault(ApiServerPod.SERVERS, ""));
    return flags;
  }

  private void requireNewMembers(String place, String text) {
    if (!layout.newEndpoints().stream().allMatch(text::contains)) {
      throw new LodestoneException(
          place + " no longer has the new members",
          "find what has changed it, and give it "
              + String.join(",", layout.newEndpoints())
              + "; or roll back");
    }
  }

  @Override
  public List<String> connectedClients(boolean ofOldMembers)
      throws IOException, InterruptedException {
    Connections seen = connections(ofOldMembers, Instant.now());
    if (seen.error().isPresent()) {
      throw new LodestoneException(seen.error().get(), "check that ssh reaches every machine");
    }
    return seen.programs();
  }

  @Override
  public Connections connections(boolean ofOldMembers, Instant now)
      throws IOException, InterruptedException {
    return new ConnectedClients(layout, hosts).list(ofOldMembers, now);
  }

  @Override
  public void close() {
    hosts.close();
  }

  private boolean hasUser(String name) {
    try (EtcdConnection cluster = EtcdConnection.open(layout.source())) {
      return cluster
          .read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
          .getUsersList()
          .contains(name);
    }
  }
}
