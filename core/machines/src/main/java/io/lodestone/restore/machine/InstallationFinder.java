package io.lodestone.restore.machine;

import com.google.common.collect.Maps;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation.ClientAccess;
import io.lodestone.restore.machine.Installation.Kind;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Finds the member that a machine is set up to run, from its files alone. Confined to one thread.
 */
public final class InstallationFinder {
  private static final String ETCD = "etcd";
  private static final String LOCAL_TLS = "https://127.0.0.1:2379";
  private static final List<String> CONTROL_PLANE =
      List.of("kube-apiserver", "kube-controller-manager", "kube-scheduler");

  /** Not /var/lib/etcd, where a retired member's data must stay as they are. */
  private static final String NO_DATA = "/var/lib/lodestone-recover/no-member";

  private final Machine machine;
  private final Map<Service, EtcdSettings> settingsByService = new HashMap<>();
  private final Map<Service, UnaryOperator<String>> pathsByService = new HashMap<>();

  public InstallationFinder(Machine machine) {
    this.machine = machine;
  }

  /**
   * Fails with a hint if there is no member, or several and none is named.
   *
   * @param named {@code kubeadm}, or the name of a systemd unit
   */
  public Installation find(Optional<String> named) throws IOException, InterruptedException {
    return findMember(named).orElseThrow(() -> none(named));
  }

  /** As {@link #find}, but also accepts a machine whose control plane uses an external etcd. */
  public Installation findMemberOrControlPlane(Optional<String> named)
      throws IOException, InterruptedException {
    Optional<Installation> member = findMember(named);
    if (member.isPresent()) {
      return member.get();
    }
    List<Service> services = controlPlane();
    EtcdSettings flags =
        new EtcdSettings(ApiServer.among(machine, services).map(ApiServer::flags).orElse(Map.of()));
    List<String> endpoints = flags.list("etcd-servers");
    if (!EtcdTopology.areExternal(endpoints)
        || machine.find(StaticPod.manifestOf(ETCD)).isPresent()) {
      throw none(named);
    }
    return new Installation(
        Kind.EXTERNAL,
        Optional.empty(),
        List.of(),
        NO_DATA,
        Optional.empty(),
        Optional.empty(),
        new ClientAccess(
            endpoints.get(0),
            flags.get("etcd-cafile"),
            flags.get("etcd-certfile"),
            flags.get("etcd-keyfile"),
            false),
        new ExternalEtcd(endpoints),
        services);
  }

  private Optional<Installation> findMember(Optional<String> named)
      throws IOException, InterruptedException {
    Map<String, Installation> found = new LinkedHashMap<>();
    String kubeadm = Kind.KUBEADM.toString();
    Optional<Path> manifest = machine.find(StaticPod.manifestOf(ETCD));
    if (manifest.isPresent() && named.orElse(kubeadm).equals(kubeadm)) {
      found.put(kubeadm, staticPod(YamlNode.read(manifest.get())));
    }
    for (String name :
        named.isPresent() ? Set.of(UnitFile.withSuffix(named.get())) : UnitFile.names(machine)) {
      Optional<UnitFile> unit = UnitFile.read(machine, name);
      if (unit.isPresent()) {
        ofUnit(unit.get()).ifPresent(installation -> found.put(name, installation));
      }
    }
    if (found.size() > 1) {
      throw several(found.keySet());
    }
    return found.values().stream().findFirst();
  }

  /** Returns the member that etcd's variables describe, which runs in another container. */
  public Installation inContainer(Map<String, String> variables)
      throws IOException, InterruptedException {
    EtcdSettings settings =
        EtcdSettings.of(List.of(), variables, machine, UnaryOperator.identity());
    if (settings.get("data-dir").filter(path -> path.startsWith("/")).isEmpty()) {
      throw new InvalidConfigException(
          "ETCD_DATA_DIR is not set to an absolute path",
          "give this container etcd's settings as ETCD_* variables");
    }
    return member(
        Kind.CONTAINER,
        settings,
        UnaryOperator.identity(),
        Optional.empty(),
        new ContainerService());
  }

  /** Returns whether a member that this finder has found would drop all others when it starts. */
  public boolean forcesNewCluster(Installation found) {
    return setting(found, "force-new-cluster").stream()
        .anyMatch(value -> value.matches("(?i)t|true|1|yes|on"));
  }

  /** Returns the comma-separated values of a flag of a member that this finder has found. */
  public List<String> setting(Installation found, String flag) {
    return settingsByService.getOrDefault(found.member(), new EtcdSettings(Map.of())).list(flag);
  }

  /** Returns all flags of a member that this finder has found, except empty ones. */
  public Map<String, String> settings(Installation found) {
    return Maps.filterValues(
        settingsByService.getOrDefault(found.member(), new EtcdSettings(Map.of())).values(),
        value -> !value.isBlank());
  }

  /** Returns the file that such a member means by a path in its settings. */
  public Path file(Installation found, String path) {
    return machine.resolve(
        pathsByService.getOrDefault(found.member(), UnaryOperator.identity()).apply(path));
  }

  private LodestoneException none(Optional<String> named) {
    return new LodestoneException(
            named.map(name -> name + " runs no etcd on ").orElse("no etcd is set up on ")
                + machine.hostName(),
            "on a fresh machine, install its programs first, and use a backup that includes its files. Supported setups are kubeadm's static pod, and systemd units that run etcd, k3s, rke2, k0s with embedded etcd, or a store. For any other, restore the data directory")
        .remediedBy(RecoveryRemedy.RESTORE_BY_HAND);
  }

  private LodestoneException several(Set<String> names) {
    return new InvalidConfigException(
            machine.hostName() + " has several members: " + String.join(", ", names),
            "choose one of them")
        .remediedBy(RecoveryRemedy.NAME_INSTALLATION);
  }

  private Installation staticPod(YamlNode pod) throws IOException, InterruptedException {
    YamlNode container =
        pod.get("spec").get("containers").items().stream()
            .filter(one -> one.get("name").text().equals(ETCD))
            .findFirst()
            .orElseThrow(
                () ->
                    new LodestoneException(
                        StaticPod.manifestOf(ETCD) + " has no container named etcd",
                        "regenerate it: kubeadm init phase etcd local"));
    List<String> command =
        Stream.of("command", "args")
            .flatMap(field -> container.get(field).items().stream())
            .map(YamlNode::text)
            .toList();
    Map<String, String> environment = new HashMap<>();
    container
        .get("env")
        .items()
        .forEach(one -> environment.put(one.get("name").text(), one.get("value").text()));
    UnaryOperator<String> onHost = path -> hostPath(pod, container, path);
    EtcdSettings settings = EtcdSettings.of(command, environment, machine, onHost);
    List<String> arguments =
        command.stream().filter(word -> word.startsWith("--data-dir=")).toList();
    return member(
        Kind.KUBEADM,
        settings,
        onHost,
        Optional.empty(),
        StaticPod.found(machine, ETCD, arguments));
  }

  /** Where the machine has a path of the container. */
  private static String hostPath(YamlNode pod, YamlNode container, String path) {
    return mountedPath(pod, container, path)
        .orElseThrow(
            () ->
                new LodestoneException(
                    path + " in " + StaticPod.manifestOf(ETCD) + " is not on a hostPath volume",
                    "regenerate the manifest: kubeadm init phase etcd local"));
  }

  static Optional<String> mountedPath(YamlNode pod, YamlNode container, String path) {
    Path inside = Path.of("/").resolve(path);
    Map<String, String> volumes = new HashMap<>();
    for (YamlNode volume : pod.get("spec").get("volumes").items()) {
      volumes.put(volume.get("name").text(), volume.get("hostPath").get("path").text());
    }
    return container.get("volumeMounts").items().stream()
        .filter(mount -> inside.startsWith(mount.get("mountPath").text()))
        .max(Comparator.comparing(mount -> mount.get("mountPath").text().length()))
        .map(
            mount ->
                Path.of(volumes.getOrDefault(mount.get("name").text(), ""))
                    .resolve(Path.of(mount.get("mountPath").text()).relativize(inside)))
        .filter(Path::isAbsolute)
        .map(Path::toString);
  }

  private Optional<Installation> ofUnit(UnitFile unit) throws IOException, InterruptedException {
    return Optional.ofNullable(
        switch (unit.program() + (unit.program().equals(ETCD) ? "" : " " + unit.subcommand())) {
          case ETCD -> plain(Kind.SYSTEMD, unit);
          case "lodestone store" -> plain(Kind.STORE, unit);
          case "k3s server" -> rancher(Kind.K3S, unit, Optional.empty());
          case "rke2 server" -> rancher(Kind.RKE2, unit, Optional.of("rke2-killall.sh"));
          case "k0s controller" ->
              DistributionSettings.hasEmbeddedEtcd(machine, unit) ? k0s(unit) : null;
          default -> null;
        });
  }

  private Installation plain(Kind kind, UnitFile unit) throws IOException, InterruptedException {
    UnaryOperator<String> absolute =
        path -> Path.of(unit.workingDirectory()).resolve(path).toString();
    EtcdSettings settings = EtcdSettings.of(unit.command(), unit.environment(), machine, absolute);
    return member(
        kind,
        settings,
        absolute,
        unit.user(),
        SystemdService.found(machine, unit.name(), Optional.empty()));
  }

  private Installation member(
      Kind kind,
      EtcdSettings settings,
      UnaryOperator<String> onMachine,
      Optional<String> user,
      Service service)
      throws IOException, InterruptedException {
    settingsByService.put(service, settings);
    pathsByService.put(service, onMachine);
    String name = settings.get("name").orElse("default");
    String data = onMachine.apply(settings.get("data-dir").orElse(name + ".etcd"));
    List<String> peerUrls = settings.list("initial-advertise-peer-urls");
    // The member's own certificate usually serves clients too, since etcd's gateway is one.
    ClientAccess access =
        new ClientAccess(
            OwnClientUrl.among(settings.list("advertise-client-urls"), peerUrls),
            settings.get("trusted-ca-file").map(onMachine),
            settings.get("cert-file").map(onMachine),
            settings.get("key-file").map(onMachine),
            settings.get("auto-tls").filter("true"::equals).isPresent()
                && settings.get("cert-file").isEmpty());
    return new Installation(
        kind,
        Optional.of(name),
        peerUrls,
        data,
        settings
            .get("wal-dir")
            .map(onMachine)
            .filter(
                wal -> kind != Kind.STORE && !Path.of(wal).equals(Path.of(data, "member", "wal"))),
        user,
        access,
        service,
        controlPlane());
  }

  private List<Service> controlPlane() throws IOException, InterruptedException {
    List<Service> services = new ArrayList<>();
    for (String program : CONTROL_PLANE) {
      String unit = UnitFile.withSuffix(program);
      if (machine.find(StaticPod.manifestOf(program)).isPresent()) {
        services.add(StaticPod.found(machine, program, List.of()));
      } else if (UnitFile.read(machine, unit).isPresent()) {
        services.add(SystemdService.found(machine, unit, Optional.empty()));
      }
    }
    return services;
  }

  /**
   * k3s and RKE2 run the control plane themselves, and write etcd's configuration beside its data.
   */
  private Installation rancher(Kind kind, UnitFile unit, Optional<String> afterStop)
      throws IOException, InterruptedException {
    String server = DistributionSettings.dataDirectory(machine, unit) + "/server";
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
    String tls = server + "/tls/etcd/";
    return new Installation(
        kind,
        machine.text(data + "/name").map(String::strip).or(() -> written.get("name")),
        written.list("initial-advertise-peer-urls"),
        data,
        Optional.empty(),
        Optional.empty(),
        withCertificate(tls + "server-ca.crt", tls + "client"),
        SystemdService.found(machine, unit.name(), afterStop),
        List.of());
  }

  /** k0s names its member after the machine, and gives it the data directory when it starts. */
  private Installation k0s(UnitFile unit) throws IOException, InterruptedException {
    String home = DistributionSettings.dataDirectory(machine, unit);
    return new Installation(
        Kind.K0S,
        Optional.of(machine.hostName()),
        List.of(),
        home + "/etcd",
        Optional.empty(),
        Optional.empty(),
        withCertificate(home + "/pki/etcd/ca.crt", home + "/pki/apiserver-etcd-client"),
        SystemdService.found(machine, unit.name(), Optional.empty()),
        List.of());
  }

  private static ClientAccess withCertificate(String ca, String client) {
    return new ClientAccess(
        LOCAL_TLS,
        Optional.of(ca),
        Optional.of(client + ".crt"),
        Optional.of(client + ".key"),
        false);
  }
}
