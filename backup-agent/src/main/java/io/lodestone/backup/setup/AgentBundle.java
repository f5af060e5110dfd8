package io.lodestone.backup.setup;

import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.config.SettingsWriter;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.TlsOptions;
import io.lodestone.restore.access.LocalAddresses;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * What another machine's agent needs to back up some of this agent's clusters. It has secrets.
 * Immutable.
 *
 * @param origin the path of the settings on the exporting machine
 * @param text the settings of these clusters, with the defaults filled in
 * @param files the content of the files that the settings name, by their paths
 * @param variables those of the agent's unit
 * @param omitted the names of the settings that are not exported
 * @param hasAwsFolder whether the exporting machine has {@link #AWS_FOLDER}
 */
@NullMarked
record AgentBundle(
    String origin,
    String text,
    Map<String, String> files,
    Map<String, String> variables,
    List<String> omitted,
    boolean hasAwsFolder) {
  /** It is not copied, since it may have logins that the backup does not need. */
  private static final String AWS_FOLDER = "/root/.aws";

  static AgentBundle of(InstalledAgent agent, List<String> names)
      throws IOException, InterruptedException {
    SettingsWriter all = SettingsWriter.of(agent.settings());
    SettingsWriter exported = all.only(names);
    Map<String, String> files = new TreeMap<>();
    for (AgentSettings.Cluster cluster : exported.settings().clusters()) {
      Optional<Path> certificate = cluster.source().tls().certificateFile();
      SettingsWriter copied =
          certificate.isPresent() && belongsToMachine(agent.machine(), certificate.get())
              ? exported.withSource(cluster.name(), AgentBundle::withoutCertificate)
              : exported;
      for (String path : copied.namedFiles(cluster.name())) {
        files.put(path, TextFile.read(Path.of(path)));
      }
    }
    return new AgentBundle(
        agent.settings().toString(),
        exported.text(),
        files,
        ServiceEnvironment.of(agent),
        all.notCarriedOver(names),
        Files.isDirectory(agent.machine().resolve(AWS_FOLDER)));
  }

  private static ClusterAccess withoutCertificate(ClusterAccess source) {
    return source.withTls(source.tls().withCertificate(Optional.empty(), Optional.empty()));
  }

  /** Any other certificate was issued for the backup, and may be its login to etcd. */
  private static boolean belongsToMachine(Machine machine, Path certificate)
      throws IOException, InterruptedException {
    return certificate.startsWith(machine.resolve("/etc/kubernetes"))
        || new InstallationFinder(machine)
            .all().stream()
                .flatMap(member -> member.installation().access().certificateFile().stream())
                .map(machine::resolve)
                .anyMatch(certificate::equals);
  }

  private SettingsWriter writer() {
    return new SettingsWriter(new AgentSettings(Path.of(origin), text));
  }

  private List<AgentSettings.Cluster> clusters() {
    return writer().settings().clusters();
  }

  /** Returns the content of the files that belong beside new settings. */
  Map<Path, String> filesBeside(Path settings) {
    Map<Path, String> placed = new TreeMap<>();
    files.forEach((path, text) -> placed.put(place(path, settings), text));
    placed.put(
        settings.resolveSibling(AgentUnit.ENVIRONMENT), ServiceEnvironment.format(variables));
    return placed;
  }

  private Path place(String path, Path settings) {
    Path file = Path.of(path);
    if (path.equals(origin)) {
      return settings;
    }
    if (!files.containsKey(path) && !file.endsWith(AgentUnit.ENVIRONMENT)) {
      return file;
    }
    boolean beside = DurableFiles.parent(file).equals(Path.of(origin).getParent());
    return settings.resolveSibling(
        beside ? String.valueOf(file.getFileName()) : path.substring(1).replace('/', '_'));
  }

  /** Returns what an agent on {@code machine} would lack, each with what to do about it. */
  Map<String, String> leftOutOn(Machine machine) {
    Map<String, String> hints = new LinkedHashMap<>();
    if (hasAwsFolder && Files.notExists(machine.resolve(AWS_FOLDER))) {
      hints.put(
          AWS_FOLDER,
          "if the backup logs in with it, its new agent needs it to start: scp -rp "
              + AWS_FOLDER
              + " root@"
              + machine.hostName()
              + ":");
    }
    for (String setting : omitted) {
      hints.put(
          "the agent's setting " + setting,
          "if you need it, add it to " + AgentUnit.SETTINGS + " after the migration");
    }
    Path settings = machine.resolve(AgentUnit.SETTINGS);
    clusters().stream()
        .flatMap(cluster -> ClusterValues.keptFiles(cluster).stream())
        .map(entry -> place(entry, settings))
        .filter(path -> path.isAbsolute() && Files.notExists(path))
        .filter(path -> !path.equals(settings) && !filesBeside(settings).containsKey(path))
        .forEach(
            path ->
                hints.put(
                    path + " in keep-files",
                    "if you need it, copy it to the new machines, and list it in their "
                        + AgentUnit.SETTINGS));
    return hints;
  }

  /** Returns the folders, programs and files that the agent needs, and that are not copied. */
  List<Path> prerequisites() {
    List<Path> paths = new ArrayList<>(ServiceEnvironment.namedFiles(variables));
    clusters().forEach(cluster -> paths.addAll(ClusterValues.localPaths(cluster)));
    return paths;
  }

  /**
   * Returns the text of the settings for a machine that has {@link #filesBeside} them.
   *
   * @param member how that machine reaches its own member
   * @param etcd the program that this member runs
   */
  String settingsFor(
      Path settings, List<String> endpoints, ClientOptions member, Optional<Path> etcd)
      throws IOException {
    SettingsWriter adapted = writer().withFilesAt(path -> place(path, settings).toString());
    for (AgentSettings.Cluster cluster : clusters()) {
      ClusterAccess.Tls tls = tls(cluster.source().tls(), member.tls(), settings);
      adapted =
          adapted
              .withSource(cluster.name(), old -> old.withEndpoints(endpoints).withTls(tls))
              .withEtcdBinary(cluster.name(), etcd);
      if (!ClusterValues.keptFiles(cluster).isEmpty()) {
        adapted = adapted.withKeptFiles(cluster.name(), keptFiles(cluster, settings));
      }
    }
    return SettingsWriter.HEADING + adapted.withListen(old -> listen(old, member)).text();
  }

  private static String listen(String address, ClientOptions member) {
    int colon = address.lastIndexOf(':');
    return colon < 1 || LocalAddresses.include(address.substring(0, colon))
        ? address
        : member.endpoints().get(0).host() + address.substring(colon);
  }

  /** Prefers the member's files, since they are renewed with it. */
  private ClusterAccess.Tls tls(ClusterAccess.Tls old, TlsOptions own, Path settings)
      throws IOException {
    UnaryOperator<Path> placed = file -> place(file.toString(), settings);
    Optional<String> authority = old.caFile().map(file -> files.get(file.toString()));
    boolean hasAuthority =
        authority.isPresent()
            && own.caFile().isPresent()
            && TextFile.readAscii(own.caFile().get()).contains(authority.get().strip());
    boolean replaced =
        old.certificateFile().filter(file -> !files.containsKey(file.toString())).isPresent();
    return new ClusterAccess.Tls(
        hasAuthority ? own.caFile() : old.caFile().map(placed),
        replaced ? own.certificateFile() : old.certificateFile().map(placed),
        replaced ? own.keyFile() : old.keyFile().map(placed),
        Optional.empty(),
        old.skipVerify());
  }

  /** A listed file that is missing would keep all others out of the backup. */
  private List<String> keptFiles(AgentSettings.Cluster cluster, Path settings) {
    List<String> listed = new ArrayList<>(ClusterValues.keptFiles(cluster));
    if (listed.contains(origin)) {
      Optional<String> keyset =
          cluster.keyset().map(address -> address.replaceFirst("^file:/+", "/"));
      writer().namedFiles(cluster.name()).stream()
          .filter(path -> !keyset.equals(Optional.of(path)))
          .filter(files::containsKey)
          .forEach(listed::add);
    }
    return listed.stream()
        .map(entry -> place(entry, settings))
        .map(path -> path.equals(settings) || Files.exists(path) ? path.toString() : "auto")
        .distinct()
        .toList();
  }

  @Override
  public String toString() {
    return "the backup settings in " + origin;
  }
}
