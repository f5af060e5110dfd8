package io.lodestone.relocation;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.Machines;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.plan.QuotaChecks;
import io.lodestone.migrate.plan.V2Checks;
import io.lodestone.migrate.run.EtcdVersion;
import io.lodestone.relocation.host.Host;
import io.lodestone.relocation.host.NewMember;
import io.lodestone.relocation.host.OldMember;
import io.lodestone.relocation.host.SettingsUpgrade;
import io.lodestone.restore.machine.etcd.EtcdProgram;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the machines of a migration, and says what will happen to them. The precondition of each
 * change is in {@link SshMachines#stateBefore}, which the plan also calls. Used once.
 */
final class MachineChecks {
  private final Layout layout;
  private final Hosts hosts;
  private final OldMachines old;
  private final Set<PreflightCheck> checks = new LinkedHashSet<>();
  private boolean dropsV2;

  MachineChecks(Layout layout, Hosts hosts, OldMachines old) {
    this.layout = layout;
    this.hosts = hosts;
    this.old = old;
  }

  List<PreflightCheck> run() throws IOException, InterruptedException {
    for (String name : Iterables.concat(layout.oldHosts(), layout.newHosts())) {
      attempt("machines", name, Host::requireChangeable);
    }
    try (EtcdConnection source = EtcdConnection.open(layout.source())) {
      List<Member> members = source.memberList();
      oldMachines(members);
      QuotaChecks.ofSettings(source, old.model().settings()).ifPresent(checks::add);
      List<StatusResponse> statuses = source.endpoints().stream().map(source::status).toList();
      List<String> versions = statuses.stream().map(StatusResponse::getVersion).toList();
      long databaseBytes = statuses.stream().mapToLong(StatusResponse::getDbSize).max().orElse(0);
      for (Layout.Target target : layout.targets()) {
        try {
          newMachine(target, members, versions);
          hosts.run(target.host(), host -> host.requireRoomForMember(target.name(), databaseBytes));
        } catch (LodestoneException e) {
          checks.add(PreflightCheck.problem("new member", e));
        }
      }
    }
    if (layout.targets().stream().map(Layout.Target::name).distinct().count()
        < layout.targets().size()) {
      checks.add(
          PreflightCheck.problem(
              "new member",
              "two new members have the same name",
              "rename one in the migration's settings"));
    }
    if (dropsV2) {
      // All members have the same v2 data.
      String first = old.members().keySet().iterator().next();
      attempt("v2", first, host -> checks.add(host.checkV2Data(old.cluster())));
    }
    List<String> agents = old.agents(hosts);
    if (layout.newCluster()) {
      clientsOfNewCluster();
    } else {
      clients();
    }
    backup(agents);
    otherBackups();
    repair(agents);
    for (String name : old.members().keySet()) {
      attempt("old members", name, host -> checks.addAll(host.checkRetirement(old.cluster())));
    }
    checks.add(
        PreflightCheck.fine(
            "old members",
            "are removed and stopped last, which cannot be undone; their data stay"));
    return List.copyOf(checks);
  }

  private void oldMachines(List<Member> members) {
    List<String> wanted = members.stream().map(Member::getName).sorted().toList();
    List<String> found =
        old.members().values().stream().map(OldMember.Facts::name).sorted().toList();
    if (!found.equals(wanted)) {
      checks.add(
          PreflightCheck.problem(
              "old members",
              "the source hosts run " + found + ", but the cluster has " + wanted,
              "list the machine of each old member once"));
    }
    Layout.Target any = layout.targets().get(0);
    for (OldMember.Facts member : old.members().values()) {
      Set<String> differing =
          Sets.symmetricDifference(
                  MemberSettings.derive(old.model().settings(), any).entrySet(),
                  MemberSettings.derive(member.settings(), any).entrySet())
              .stream()
              .map(Map.Entry::getKey)
              .collect(Collectors.toCollection(TreeSet::new));
      if (!differing.isEmpty()) {
        checks.add(
            PreflightCheck.warning(
                Machines.LEFT_OUT,
                member.name()
                    + " differs from "
                    + old.model().name()
                    + " in "
                    + String.join(", ", differing),
                "the new members get the settings of the first source host"));
      }
    }
  }

  private void newMachine(Layout.Target target, List<Member> members, List<String> oldVersions)
      throws IOException, InterruptedException {
    NewMember.Facts machine = hosts.ask(target.host(), Host::newMachine);
    if (!layout.newCluster()) {
      requireJoinable(target, machine, members, oldVersions);
    } else if (!EtcdVersion.parse(machine.etcdVersion()).canBeMovedTo()) {
      throw new LodestoneException(
          target.host() + " has etcd " + machine.etcdVersion(), "install 3.4 or later there");
    }
    for (String version : oldVersions) {
      if (EtcdVersion.isOlder(machine.etcdVersion(), version)) {
        checks.add(
            PreflightCheck.warning(
                "release",
                target.host()
                    + " has etcd "
                    + machine.etcdVersion()
                    + ", so the move is a downgrade from "
                    + version,
                "install " + version + " or later there, or you lose its fixes"));
      }
    }
    checks.add(
        PreflightCheck.fine(
            "new member",
            target.name()
                + (layout.newCluster() ? " starts with etcd " : " joins with etcd ")
                + machine.etcdVersion()
                + " at "
                + target.clientUrl()
                + ", with the settings of "
                + old.model().name()));
    if (machine.state().lacksService()) {
      checks.add(
          PreflightCheck.fine(
              "new member",
              target.name()
                  + " gets a systemd unit"
                  + (machine.state().lacksUser() ? " and a user" : "")
                  + " for etcd"));
    }
    checks.addAll(new MemberFiles(hosts, old, target, machine).check());
    unit(target, machine);
    settings(
        hosts.ask(
            target.host(),
            host -> host.upgrade(MemberSettings.derive(old.model().settings(), target))));
  }

  private void unit(Layout.Target target, NewMember.Facts machine)
      throws IOException, InterruptedException {
    Set<String> carried =
        new TreeSet<>(
            hosts
                .ask(target.host(), host -> host.applicable(old.model().hardening()))
                .options()
                .keySet());
    if (!carried.isEmpty()) {
      checks.add(
          PreflightCheck.fine(
              "hardening", "the new unit gets the old one's " + String.join(", ", carried)));
    }
    Map<String, String> options = new TreeMap<>(machine.unitOptions());
    options.putAll(Maps.filterKeys(old.model().unitOptions(), carried::contains));
    for (OldMember.Facts member : old.members().values()) {
      checks.addAll(Omissions.of(member, target, options));
    }
  }

  private void requireJoinable(
      Layout.Target target, NewMember.Facts machine, List<Member> members, List<String> oldVersions)
      throws IOException, InterruptedException {
    for (Member member : members) {
      String unused = hosts.ask(target.host(), host -> host.addressTowards(member.getPeerURLs(0)));
    }
    for (String version : oldVersions) {
      int step =
          EtcdVersion.parse(machine.etcdVersion()).minor() - EtcdVersion.parse(version).minor();
      if (step == 1 && version.startsWith("3.4.")) {
        mixedReleases();
      }
      dropsV2 |= V2Checks.dropsV2(version, machine.etcdVersion());
    }
    EtcdProgram.requireJoinable(target.host(), machine.etcdVersion(), oldVersions);
  }

  private void mixedReleases() {
    checks.add(
        PreflightCheck.warning(
            "release",
            "an AuthStatus request to a member of 3.5 crashes all members of 3.4",
            "do not run 'etcdctl auth status' or an earlier Lodestone until the end"));
    old.members()
        .forEach(
            (host, member) -> {
              if (member.runsAgentOfOtherBuild()) {
                checks.add(
                    PreflightCheck.problem(
                        "release",
                        "the agent on "
                            + host
                            + " is of another build, which may send that request",
                        "update Lodestone there, and restart the agent"));
              }
            });
  }

  private void settings(SettingsUpgrade.Result result) {
    result
        .renamed()
        .forEach(
            (from, to) -> checks.add(PreflightCheck.fine("settings", from + " becomes " + to)));
    for (String flag : result.dropped()) {
      checks.add(
          Omissions.warning(flag, "the new etcd refuses it, so check that you can do without it"));
    }
  }

  private void clientsOfNewCluster() {
    checks.add(
        old.controlPlanes().isEmpty()
            ? PreflightCheck.fine(
                "clients",
                "after the cutover, their writes fail until you point them at "
                    + String.join(",", layout.newEndpoints()))
            : PreflightCheck.problem(
                "API servers",
                "they are moved only while the new members join the old one",
                "give it a peer URL that other machines reach, with 'etcdctl member update' and --listen-peer-urls, and plan anew"));
    for (Layout.Target target : layout.targets()) {
      List<String> plain =
          Stream.of(target.clientUrl(), target.peerUrl())
              .map(URI::toString)
              .filter(url -> url.startsWith("http:"))
              .toList();
      if (!plain.isEmpty()) {
        checks.add(
            PreflightCheck.warning(
                "network",
                target.name()
                    + " serves its network without TLS, at "
                    + String.join(" and ", plain),
                "let only the clients, the new members and this machine through its firewall"));
      }
    }
  }

  private void clients() throws IOException, InterruptedException {
    List<String> controlPlanes = old.controlPlanes();
    if (controlPlanes.isEmpty()) {
      checks.add(
          PreflightCheck.fine(
              "clients", "you move them; the old members stay while any is connected"));
      return;
    }
    for (String name : controlPlanes) {
      attempt("API servers", name, host -> host.awaitApiServer(Duration.ofSeconds(10)));
    }

    checks.add(
        controlPlanes.size() == 1
            ? PreflightCheck.warning(
                "API servers",
                "the only one restarts, so Kubernetes' API is down for up to a minute; pods keep running",
                "choose a quiet time, or add a control plane first")
            : PreflightCheck.fine(
                "API servers",
                "restart one at a time, each for up to a minute; clients of a load balancer reconnect to the others"));
    checks.add(
        PreflightCheck.fine(
            "controllers",
            "a controller manager or scheduler may lose its election while its API server restarts"));
    if (old.kubeadmHost().isPresent()) {
      checks.add(
          PreflightCheck.fine(
              "kubeadm", "kubeadm-config gets the external etcd, which kubeadm does not upgrade"));
      checks.add(
          PreflightCheck.fine(
              "kubeadm",
              "the new members get etcd's settings, but not a pod's resources, probes or other variables"));
    }
  }

  private void repair(List<String> agents) {
    if (!old.withRepair().isEmpty()) {
      checks.add(
          agents.isEmpty()
              ? Omissions.warning(
                  "automatic repair",
                  "after the migration, set up the backup on each new machine, with automatic repair")
              : PreflightCheck.fine(
                  "repair",
                  "automatic repair is off during the move; then it is on for the new members, or after an undo for the old ones"));
    }
  }

  private void backup(List<String> agents) throws IOException, InterruptedException {
    if (agents.isEmpty()) {
      checks.add(
          PreflightCheck.warning(
              "backup",
              "no agent's unit on the old machines backs this cluster up",
              "set one up first, and it moves too; give any other backup the new endpoints"));
      checks.add(
          Omissions.warning(
              "a backup that runs in a container or on another machine",
              "give it the new endpoints"
                  + (old.kubeadmHost().isPresent()
                      ? "; if it has a copy of healthcheck-client.crt, copy that again after the move, since kubeadm stops renewing it"
                      : "")));
      return;
    }
    String bundle = hosts.ask(agents.get(0), host -> host.exportAgent(layout.allEndpoints()));
    for (String name : layout.newHosts()) {
      attempt(
          "backup",
          name,
          host ->
              host.leftOutOfAgent(bundle)
                  .forEach((what, hint) -> checks.add(Omissions.warning(what, hint))));
    }
    checks.add(
        PreflightCheck.fine(
            "backup",
            "agents start on the new machines, and continue the same history; they get the settings and variables of "
                + agents.get(0)
                + ", in a standard unit"));
  }

  /** Only this cluster's backup moves, so the old machines may be all that another one has. */
  private void otherBackups() throws IOException, InterruptedException {
    Map<String, List<String>> hostsByCluster = new TreeMap<>();
    for (String name : layout.oldHosts()) {
      hosts
          .ask(name, host -> host.otherClustersOfAgent(layout.allEndpoints()))
          .forEach(
              other -> hostsByCluster.computeIfAbsent(other, any -> new ArrayList<>()).add(name));
    }
    hostsByCluster.forEach(
        (cluster, names) ->
            checks.add(
                Omissions.warning(
                    "the backup of cluster " + cluster,
                    "the agent on "
                        + String.join(", ", names)
                        + " goes on with it. Before you shut the old machines down, add that cluster to the new agents, with its repository and keyset, as docs/guides/backup-agent.md shows")));
  }

  private void attempt(String subject, String host, Hosts.Action check)
      throws IOException, InterruptedException {
    try {
      hosts.run(host, check);
    } catch (LodestoneException e) {
      checks.add(PreflightCheck.problem(subject, e));
    }
  }
}
