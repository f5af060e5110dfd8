package io.lodestone.restore.machine.platform;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.ContainerService;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.controlplane.ControlPlane;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.YamlNode;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.settings.YamlFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * All that is known about one member. Journals store only its {@link Installation}. Immutable;
 * prints without its secrets.
 *
 * @param name selects it among a machine's members, as the name of its unit does
 * @param launch without any wrapper
 * @param paths maps a path in the settings to the machine's
 * @param startFiles those that decide its launch
 * @param observed whether only its process has shown its launch, since those files hide it
 */
public record MemberDescription(
    String name,
    Installation installation,
    EtcdLaunch launch,
    EtcdSettings settings,
    UnaryOperator<String> paths,
    List<String> startFiles,
    boolean observed) {
  private static final String CONFIG_FILE = "config-file";
  private static final Pattern TOKEN_KEY = Pattern.compile("\\b(?:pub|priv)-key=([^,]+)");

  public MemberDescription {
    startFiles = List.copyOf(startFiles);
  }

  /**
   * Describes etcd as its container sees it, without a machine. Fails with a hint if it has a
   * configuration file that cannot be read.
   *
   * @param files returns the text of a file in the container
   */
  public static MemberDescription ofContainer(
      EtcdLaunch container, Function<String, Optional<String>> files) {
    EtcdLaunch launch = container.unwrapped();
    EtcdSettings settings = EtcdSettings.of(launch.command(), launch.variables());
    Optional<String> config = settings.get(CONFIG_FILE).map(launch::absolute);
    if (config.isPresent()) {
      String text =
          files
              .apply(config.get())
              .orElseThrow(
                  () ->
                      new LodestoneException(
                          "cannot read the member's configuration " + config.get(),
                          "give etcd its settings as flags or ETCD_* variables"));
      settings =
          EtcdSettings.ofDocument(new YamlNode(new YamlFile(Path.of(config.get())).valuesOf(text)));
    }
    Installation.Kind kind = Installation.Kind.CONTAINER;
    return new MemberDescription(
        kind.toString(),
        installation(
            kind, settings, launch::absolute, launch.user(), new ContainerService(), List.of()),
        launch,
        settings,
        launch::absolute,
        List.of(),
        false);
  }

  /** Describes a member that takes etcd's settings, together with its machine's control plane. */
  public static MemberDescription of(
      Machine machine,
      Installation.Kind kind,
      String name,
      EtcdLaunch launch,
      UnaryOperator<String> paths,
      Service service)
      throws IOException, InterruptedException {
    EtcdSettings given = EtcdSettings.of(launch.command(), launch.variables());
    EtcdSettings settings =
        given
            .get(CONFIG_FILE)
            .map(file -> EtcdSettings.ofFile(machine, paths.apply(file)))
            .orElse(given);
    return new MemberDescription(
        name,
        installation(kind, settings, paths, launch.user(), service, ControlPlane.services(machine)),
        launch,
        settings,
        paths,
        List.of(),
        false);
  }

  /** Describes the member inside a distribution's server, which writes etcd's settings itself. */
  public static MemberDescription ofDistribution(
      Machine machine, UnitFile unit, Installation installation) throws IOException {
    return new MemberDescription(
        unit.name(),
        installation,
        unit.launch(),
        new EtcdSettings(Map.of()),
        UnaryOperator.identity(),
        StartFiles.of(machine, unit),
        false);
  }

  private static Installation installation(
      Installation.Kind kind,
      EtcdSettings settings,
      UnaryOperator<String> onMachine,
      Optional<String> user,
      Service service,
      List<Service> dependents) {
    String name = settings.get("name").orElse("default");
    String data = onMachine.apply(settings.get("data-dir").orElse(name + ".etcd"));
    List<String> peerUrls = settings.list("initial-advertise-peer-urls");
    // The member's own certificate usually serves clients too, since etcd's gateway is one.
    Installation.ClientAccess access =
        new Installation.ClientAccess(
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
                wal ->
                    kind != Installation.Kind.STORE
                        && !Path.of(wal).equals(Path.of(data, "member", "wal"))),
        user,
        access,
        service,
        dependents);
  }

  public MemberDescription startedBy(List<String> files) {
    return new MemberDescription(name, installation, launch, settings, paths, files, observed);
  }

  /** For a member whose advertised URL is of no use on its machine. */
  public MemberDescription reachedAt(String endpoint) {
    Installation.ClientAccess access = installation.access();
    Installation reached =
        new Installation(
            installation.kind(),
            installation.name(),
            installation.peerUrls(),
            installation.dataDirectory(),
            installation.walDirectory(),
            installation.user(),
            new Installation.ClientAccess(
                endpoint,
                access.caFile(),
                access.certificateFile(),
                access.keyFile(),
                access.selfSigned()),
            installation.member(),
            installation.dependents());
    return new MemberDescription(name, reached, launch, settings, paths, startFiles, observed);
  }

  public MemberDescription asObserved() {
    return new MemberDescription(name, installation, launch, settings, paths, startFiles, true);
  }

  /** Returns the path or name of the program that the machine needs; empty if an image has it. */
  public Optional<String> program() {
    return installation.member() instanceof SystemdService
        ? launch.command().stream().findFirst()
        : Optional.empty();
  }

  /** Whether one of these client or peer URLs is this member's. */
  public boolean hasAnyUrl(Collection<String> urls) {
    ClusterAddresses cluster = ClusterAddresses.of(urls);
    return (installation.member().hasOwnNetwork() ? cluster.withoutLoopback() : cluster)
        .includes(this);
  }

  /** Whether the member would drop all others when it starts. */
  public boolean forcesNewCluster() {
    return settings.get("force-new-cluster").orElse("").matches("(?i)t|true|1|yes|on");
  }

  /** Returns the machine's files that start it, and those that its settings name. */
  public List<String> files() {
    List<String> named = new ArrayList<>();
    EtcdSettings.of(launch.command(), launch.variables()).get(CONFIG_FILE).ifPresent(named::add);
    settings.values().keySet().stream()
        .filter(flag -> flag.matches(".*(cert|key|ca|crl)-file"))
        .forEach(flag -> settings.get(flag).ifPresent(named::add));
    TOKEN_KEY
        .matcher(settings.get("auth-token").orElse(""))
        .results()
        .forEach(key -> named.add(key.group(1)));
    return Stream.concat(startFiles.stream(), named.stream().flatMap(this::onMachine))
        .map(path -> Path.of("/").resolve(path).normalize().toString())
        .distinct()
        .sorted()
        .toList();
  }

  private Stream<String> onMachine(String path) {
    try {
      return Stream.of(paths.apply(path));
    } catch (LodestoneException e) {
      return Stream.empty(); // The file is on no volume, so it comes with the container's image.
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
