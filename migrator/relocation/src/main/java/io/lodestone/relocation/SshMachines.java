package io.lodestone.relocation;

import com.fasterxml.jackson.core.type.TypeReference;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserListRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.json.JsonMappers;
import io.lodestone.migrate.MachineChange;
import io.lodestone.migrate.MachineChange.Kind;
import io.lodestone.migrate.Machines;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.RemainingClients.Connections;
import io.lodestone.relocation.host.ApiServerPod;
import io.lodestone.relocation.host.Host;
import io.lodestone.relocation.host.NewMember;
import io.lodestone.restore.machine.KubeadmConfig;
import io.lodestone.restore.machine.UnreachableHostsException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Changes the machines of a migration from kubeadm's stacked etcd or from systemd units. A change
 * names a new machine by its member, and an old one by its host. Thread-safe.
 */
public final class SshMachines implements Machines {
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  /** A load balancer takes some seconds to notice that the only other API server is back. */
  private static final Duration BALANCER_DELAY = Duration.ofSeconds(15);

  private final Layout layout;
  private final Hosts hosts;

  public SshMachines(Layout layout, Hosts hosts) {
    this.layout = layout;
    this.hosts = hosts;
  }

  @Override
  public List<PreflightCheck> check() throws IOException, InterruptedException {
    return new MachineChecks(layout, hosts, OldMachines.survey(layout, hosts)).run();
  }

  @Override
  public List<MachineChange> plan() throws IOException, InterruptedException {
    OldMachines old = OldMachines.survey(layout, hosts);
    List<String> added = layout.targets().stream().map(Layout.Target::name).toList();
    List<MachineChange> changes = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      List<String> machines =
          switch (kind) {
            case START_MEMBER -> added;
            case START_AGENT -> old.agents().isEmpty() ? List.of() : added;
            case MOVE_API_SERVER -> old.controlPlanes();
            case MOVE_AGENT -> old.agents();
            case UPDATE_KUBEADM_CONFIG -> old.controlPlanes().stream().limit(1).toList();
            case RETIRE_MEMBER -> layout.oldHosts();
          };
      machines.forEach(machine -> changes.add(new MachineChange(kind, machine)));
    }
    return changes;
  }

  private String hostOf(MachineChange change) {
    return change.kind() == Kind.START_MEMBER || change.kind() == Kind.START_AGENT
        ? layout.target(change.member()).host()
        : change.member();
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
        yield JsonMappers.plain().writeValueAsString(hosts.ask(name, Host::newMachine).state());
      }
      case START_AGENT -> {
        String bundle = exportAgent();
        hosts.run(name, host -> host.requireRoomForAgent(bundle));
        yield "";
      }
      case MOVE_API_SERVER ->
          JsonMappers.plain().writeValueAsString(hosts.ask(name, Host::apiServerFlags));
      case MOVE_AGENT -> hosts.ask(name, host -> host.agentSource(layout.allEndpoints()));
      case UPDATE_KUBEADM_CONFIG -> hosts.ask(name, Host::kubeadmEtcd);
      case RETIRE_MEMBER -> "";
    };
  }

  @Override
  public void apply(MachineChange change, Map<String, String> variables)
      throws IOException, InterruptedException {
    String name = hostOf(change);
    switch (change.kind()) {
      case START_MEMBER -> startMember(layout.target(change.member()), variables);
      case START_AGENT -> {
        String bundle = exportAgent();
        hosts.run(name, host -> host.installAgent(bundle, layout.newEndpoints()));
      }
      case MOVE_API_SERVER -> moveApiServer(name);
      case MOVE_AGENT ->
          hosts.run(name, host -> host.moveAgent(layout.allEndpoints(), layout.newEndpoints()));
      case UPDATE_KUBEADM_CONFIG -> {
        String section = KubeadmConfig.external(movedApiServerFlags(name));
        hosts.run(name, host -> host.setKubeadmEtcd(section));
      }
      case RETIRE_MEMBER ->
          hosts.run(
              name,
              host ->
                  host.retire(
                      layout.allEndpoints(),
                      layout.targets().stream()
                          .map(target -> target.peerUrl().toString())
                          .toList()));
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
      hosts.run(hostOf(change), Host::connections);
      return false;
    } catch (UnreachableHostsException e) {
      return true;
    }
  }

  private void startMember(Layout.Target target, Map<String, String> joining)
      throws IOException, InterruptedException {
    OldMachines old = OldMachines.survey(layout, hosts);
    Map<String, String> files =
        new MemberFiles(hosts, old, target, hosts.ask(target.host(), Host::newMachine))
            .issue(this::hasUser);
    hosts.run(
        target.host(),
        host -> {
          Map<String, String> variables =
              MemberSettings.asVariables(
                  host.upgrade(MemberSettings.derive(old.model().settings(), target)).settings());
          variables.putAll(joining);
          host.startMember(target.name(), variables, files);
        });
  }

  private String exportAgent() throws IOException, InterruptedException {
    for (String name : layout.oldHosts()) {
      if (hosts.ask(name, host -> host.hasAgent(layout.allEndpoints()))) {
        return hosts.ask(name, host -> host.exportAgent(layout.allEndpoints()));
      }
    }
    throw new LodestoneException(
        "no old machine has a backup agent any more", "set it up again, and resume the migration");
  }

  private void moveApiServer(String name) throws IOException, InterruptedException {
    for (String other : OldMachines.survey(layout, hosts).controlPlanes()) {
      if (!other.equals(name)) {
        hosts.run(other, host -> host.awaitApiServer(READY_TIMEOUT));
      }
    }
    hosts.run(name, host -> host.moveApiServer(layout.newEndpoints()));
    awaitBalancer(/* lostMachines= */ 0);
  }

  private void awaitBalancer(int lostMachines) throws InterruptedException {
    if (layout.oldHosts().size() - lostMachines == 2) {
      TimeUnit.SECONDS.sleep(BALANCER_DELAY.toSeconds());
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
                      change.member(),
                      JsonMappers.plain().readValue(before, NewMember.State.class)));
      case START_AGENT -> hosts.run(name, Host::uninstallAgent);
      case MOVE_API_SERVER -> {
        Map<String, String> flags = JsonMappers.plain().readValue(before, new TypeReference<>() {});
        hosts.run(name, host -> host.restoreApiServer(flags));
        awaitBalancer(/* lostMachines= */ 0);
      }
      case MOVE_AGENT -> hosts.run(name, host -> host.restoreAgent(layout.allEndpoints(), before));
      case UPDATE_KUBEADM_CONFIG -> hosts.run(name, host -> host.setKubeadmEtcd(before));
      case RETIRE_MEMBER -> throw new IllegalArgumentException("a removed member cannot come back");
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
      throw new LodestoneException(
          seen.error().get(), "check that ssh reaches every machine, and that each has iproute2");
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
