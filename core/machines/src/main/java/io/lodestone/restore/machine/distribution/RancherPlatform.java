package io.lodestone.restore.machine.distribution;

import com.google.common.collect.Iterables;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.ExternalEtcd;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.kubeadm.ControlPlanePlatform;
import io.lodestone.restore.machine.os.SmallFolders;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.units.ServerSettings;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The etcd inside a k3s or RKE2 server. The server runs the control plane itself, and writes etcd's
 * configuration beside its data.
 *
 * @param afterStop a program that ends what the server leaves running
 */
public record RancherPlatform(Installation.Kind kind, Optional<String> afterStop)
    implements Platform {
  public static final String MANIFESTS = "/server/manifests/";

  private static final String KUBELET_DROP_INS = "/agent/etc/kubelet.conf.d/";
  private static final String NODE_IDENTITY = "/etc/rancher/node";

  /** The server writes these again at each start, and RKE2's hold whole charts. */
  private static final Pattern PACKAGED =
      Pattern.compile(
          "00-\\w+-defaults\\.conf|[12]0-cli-config.*|metrics-server|(ccm|coredns|local-storage|rolebindings|runtimes|traefik|(rke2|harvester|rancher-vsphere)-.*(?<!-config))\\.yaml");

  @Override
  public List<String> names(MachineScan scan) throws IOException {
    List<String> names = new ArrayList<>();
    for (String name : scan.unitsRunning(kind.toString(), "server")) {
      if (!disablesEtcd(scan.machine(), scan.unit(name))) {
        names.add(name);
      }
    }
    return names;
  }

  private static boolean disablesEtcd(Machine machine, UnitFile unit) throws IOException {
    try {
      return isOn(machine, unit, "disable-etcd");
    } catch (InvalidConfigException e) {
      return false; // Describing the server reports its broken configuration.
    }
  }

  private static boolean isOn(Machine machine, UnitFile unit, String setting) throws IOException {
    return ServerSettings.setting(machine, unit, setting).orElse("").matches("(?i)t|true|1|yes|on");
  }

  /** A server with {@code disable-etcd} reaches the others' members through a proxy on loopback. */
  @Override
  public Optional<Installation> controlPlane(MachineScan scan)
      throws IOException, InterruptedException {
    Machine machine = scan.machine();
    for (String name : scan.unitsRunning(kind.toString(), "server")) {
      if (disablesEtcd(machine, scan.unit(name))) {
        Installation.ClientAccess access = access(serverOf(machine, scan.unit(name)));
        return Optional.of(
            new Installation(
                kind,
                Optional.empty(),
                List.of(),
                ControlPlanePlatform.NO_DATA,
                Optional.empty(),
                Optional.empty(),
                access,
                new ExternalEtcd(List.of(access.endpoint())),
                List.of(SystemdService.found(machine, name, afterStop))));
      }
    }
    return Optional.empty();
  }

  private static String serverOf(Machine machine, UnitFile unit) throws IOException {
    return ServerSettings.dataDirectory(machine, unit) + "/server";
  }

  private static Installation.ClientAccess access(String server) {
    return Installation.ClientAccess.onLoopback(
        server + "/tls/etcd/server-ca.crt", server + "/tls/etcd/client");
  }

  @Override
  public MemberDescription describe(MachineScan scan, String name)
      throws IOException, InterruptedException {
    Machine machine = scan.machine();
    UnitFile unit = scan.unit(name);
    String server = serverOf(machine, unit);
    String data = server + "/db/etcd";
    if (machine.find(server + "/db/state.db").isPresent() && machine.find(data).isEmpty()) {
      throw new LodestoneException(
          kind + " on " + machine.hostName() + " keeps its data in SQLite, not in etcd",
          "recover a server that runs the embedded etcd");
    }
    EtcdSettings written =
        machine.find(data + "/config").isPresent()
            ? EtcdSettings.ofFile(machine, data + "/config")
            : new EtcdSettings(Map.of());

    return MemberDescription.ofDistribution(
        machine,
        unit,
        new Installation(
            kind,
            machine.text(data + "/name").map(String::strip).or(() -> written.get("name")),
            written.list("initial-advertise-peer-urls"),
            data,
            Optional.empty(),
            Optional.empty(),
            access(server),
            SystemdService.found(machine, unit.name(), afterStop),
            List.of()));
  }

  @Override
  public List<String> knownFiles(Machine machine) throws IOException {
    List<String> files =
        new ArrayList<>(
            List.of(
                "/etc/systemd/system/{k3s,rke2-server}*",
                "/etc/{default,sysconfig}/{k3s,rke2-server}",
                "/etc/rancher/" + kind + "/config.yaml*",
                "/etc/rancher/" + kind + "/{registries,audit-policy}.yaml",
                NODE_IDENTITY + "/{password,id}"));
    for (String directory : dataDirectories(machine)) {
      files.add(directory + "/server/{token,tls,cred}");
      files.add(directory + "/server/db/etcd/{name,config}");
      files.add(directory + "/agent/etc/containerd/*.tmpl");
    }
    return files;
  }

  private Iterable<String> dataDirectories(Machine machine) throws IOException {
    return Iterables.concat(
        List.of("/var/lib/rancher/" + kind), DistributionSettings.dataDirectories(machine));
  }

  @Override
  public List<SmallFolders.Folder> usedFolders(Machine machine) throws IOException {
    List<String> paths = new ArrayList<>();
    for (UnitFile server : DistributionSettings.servers(machine)) {
      if (server.program().equals(kind.toString())) {
        paths.addAll(ServerSettings.configFiles(machine, server));
        paths.addAll(DistributionSettings.extraMounts(machine, server));
      }
    }
    for (String directory : dataDirectories(machine)) {
      for (String folder : List.of(directory + KUBELET_DROP_INS, directory + MANIFESTS)) {
        machine.list(folder).stream()
            .filter(name -> !PACKAGED.matcher(name).matches())
            .forEach(name -> paths.add(folder + name));
      }
    }
    return paths.stream().map(SmallFolders.Folder::of).toList();
  }

  @Override
  public Optional<String> stepsByHand(Operation operation) {
    return switch (operation) {
      case RECOVER_FROM_OWN_DATA -> Optional.empty();
      case MAP_HOSTS -> Optional.of("give the machine its old name and address");
      case REJOIN, AUTO_REPAIR ->
          Optional.of(
              "stop the failed server, delete its node with kubectl, move its server/db away, and join it as you would a new one");
      case MIGRATE ->
          Optional.of("migrate it by its endpoints, with a start command and a cutover command");
      case INSTALL ->
          Optional.of(
              "use a machine without a member, or start the new members with a start command");
    };
  }

  /** The server compares these with their copies in etcd, and refuses to start on newer ones. */
  @Override
  public List<Path> filesTiedToData(Machine preview, Installation installation, List<KeptFile> kept)
      throws IOException {
    List<String> files = new ArrayList<>(List.of(NODE_IDENTITY));
    Optional<ServerToken> token = token(preview, installation);
    if (token.isPresent()) {
      Stream.of("/tls", "/cred", "/token").forEach(name -> files.add(token.get().server() + name));
      files.addAll(token.get().changedFiles(kept));
    }
    return files.stream().map(Path::of).toList();
  }

  @Override
  public List<StartProblem> problems(
      Machine preview, Installation installation, List<KeptFile> kept) throws IOException {
    List<StartProblem> problems = new ArrayList<>();
    Optional<ServerToken> token = token(preview, installation);
    if (token.isPresent()) {
      token.get().mismatch(kept).ifPresent(problems::add);
      if (isOn(preview, token.get().unit(), "cluster-reset")) {
        problems.add(
            new StartProblem(
                "the settings of "
                    + kind
                    + " on "
                    + preview.hostName()
                    + " have cluster-reset, so it would start a cluster of its own",
                "remove that setting"));
      }
    }
    return problems;
  }

  private static Optional<ServerToken> token(Machine machine, Installation installation)
      throws IOException {
    Optional<UnitFile> unit = UnitFile.read(machine, installation.services().get(0).name());
    return unit.isEmpty()
        ? Optional.empty()
        : Optional.of(new ServerToken(machine, unit.get(), serverOf(machine, unit.get())));
  }

  @Override
  public List<String> programs(MemberDescription member) {
    return Stream.concat(member.program().stream(), afterStop.stream()).toList();
  }

  @Override
  public void completeData(Path dataDirectory, String memberName) throws IOException {
    if (Files.notExists(dataDirectory.resolve("name"))) {
      RootFiles.replace(dataDirectory.resolve("name"), memberName);
    }
  }
}
