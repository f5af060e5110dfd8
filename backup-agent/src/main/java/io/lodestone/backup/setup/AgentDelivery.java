package io.lodestone.backup.setup;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.AgentConfig;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.config.SettingsWriter;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.find.AgentInstaller;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.ssh.RemoteCalls;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Sets up the agent of this machine on other machines. The settings and their secrets travel as
 * JSON on the standard input of a command such as ssh. It only adds to what a machine has, and may
 * be repeated. Stateless.
 */
public final class AgentDelivery {
  private static final RemoteCalls<Receiver> PROTOCOL =
      new RemoteCalls<>(Receiver.class, "lodestone-agent/2 ");

  private static final StaticPod API_SERVER = new StaticPod("kube-apiserver", List.of(), true);

  private static final List<Function<ClusterAccess.Tls, Optional<Path>>> TLS_FILES =
      List.of(
          ClusterAccess.Tls::caFile,
          ClusterAccess.Tls::certificateFile,
          ClusterAccess.Tls::keyFile);

  /**
   * What a machine receives.
   *
   * @param beside the content of the files beside the settings, by name
   */
  public record Bundle(String path, String settings, Map<String, String> beside) {
    @Override
    public String toString() {
      return path;
    }
  }

  /** The other machine. */
  public interface Receiver extends Closeable {
    /** Starts the agent, and returns the name that the machine has for itself. */
    String install(Bundle bundle) throws IOException, InterruptedException;

    @Override
    default void close() throws IOException {}
  }

  private AgentDelivery() {}

  /**
   * Runs {@code command}, which calls {@link #serve} on {@code host}. Returns the name that the
   * machine has for itself.
   */
  static String send(Path settings, String host, List<String> command)
      throws IOException, InterruptedException {
    Bundle bundle = read(settings);
    try (Receiver receiver = PROTOCOL.connect(host, command)) {
      return receiver.install(bundle);
    }
  }

  /** Answers {@link #send} until the input ends. */
  public static void serve(Receiver receiver, BufferedReader in, Writer out) throws IOException {
    PROTOCOL.serve(receiver, in, out);
  }

  private static Bundle read(Path settings) throws IOException {
    String text = TextFile.read(settings);
    Map<String, String> beside = new TreeMap<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(DurableFiles.parent(settings), Files::isRegularFile)) {
      for (Path file : files) {
        if (!file.equals(settings)
            && (file.endsWith(AgentUnit.ENVIRONMENT) || text.contains(file.toString()))) {
          beside.put(file.getFileName().toString(), TextFile.read(file));
        }
      }
    }
    return new Bundle(settings.toString(), text, beside);
  }

  /**
   * Waits until that machine's agent has stored its files, which shows that it has the key and can
   * write. Returns at once if it keeps none.
   */
  static void awaitKeptFiles(AgentConfig config, String hostName)
      throws IOException, InterruptedException {
    for (ClusterSettings cluster :
        config.clusters().stream().filter(one -> !one.files().isEmpty()).toList()) {
      try (ObjectStore store = cluster.repository().open()) {
        FileSets sets = new FileSets(store, cluster.repository().cipher());
        BackupWait.poll(
            () -> sets.at(hostName, Instant.MAX).isPresent(),
            "the agent on " + hostName + " is installed, but has written nothing",
            AgentService.START_TIMEOUT);
      }
    }
  }

  /**
   * Takes what {@link #send} offers, checks that the cluster answers, and starts the agent.
   *
   * @param installation which member, if the machine has several
   */
  static void receive(Machine machine, Optional<String> installation, Bundle bundle)
      throws IOException, InterruptedException {
    Path settings = machine.resolve(bundle.path());
    AgentUnit unit = AgentUnit.of(machine, settings);
    boolean installed = Files.exists(settings) && machine.find(AgentUnit.PATH).isPresent();
    if (!installed) {
      unit.requireInstallable();
    }
    PrivateFiles.createDirectories(DurableFiles.parent(settings));
    boolean wasRunning = InstalledAgent.runningWith(machine, settings).isPresent();
    Path variables = unit.environmentFile();
    Optional<String> variablesBefore = textOf(variables);
    List<Path> absent =
        besideOf(settings, bundle).keySet().stream().filter(Files::notExists).toList();
    try {
      write(machine, installation, bundle);
    } catch (LodestoneException e) {
      for (Path file : absent) {
        Files.deleteIfExists(file);
      }
      if (variablesBefore.isPresent()) {
        DurableFiles.replace(variables, variablesBefore.get(), BackupSetup.OWNER_ONLY);
      }
      throw e;
    }
    if (wasRunning && !variablesBefore.equals(textOf(variables))) {
      SystemdService.restartIfActive(machine, AgentUnit.UNIT);
    } else if (wasRunning) {
      InstalledAgent.find(machine).orElseThrow().reload();
    }
    if (installed) {
      new SystemdService(AgentUnit.UNIT, Optional.empty(), true).enableAndStart(machine);
    } else {
      new AgentInstaller(unit).install();
    }
  }

  /** Existing settings and variables may only get further clusters and variables. */
  private static void write(Machine machine, Optional<String> installation, Bundle bundle)
      throws IOException, InterruptedException {
    Path settings = machine.resolve(bundle.path());
    try (SettingsEdit edit = SettingsEdit.of(settings, bundle.settings())) {
      Path untried = edit.untried();
      String own = withOwnCertificates(untried, machine, installation);
      DurableFiles.replace(untried, own, BackupSetup.OWNER_ONLY);
      for (Map.Entry<Path, String> file : besideOf(settings, bundle).entrySet()) {
        if (file.getKey().endsWith(AgentUnit.ENVIRONMENT)
            && textOf(file.getKey()).filter(file.getValue()::startsWith).isPresent()) {
          DurableFiles.replace(file.getKey(), file.getValue(), BackupSetup.OWNER_ONLY);
        }
        create(file.getKey(), file.getValue());
      }
      requireReachable(untried, variablesBeside(untried));
      if (Files.notExists(settings)) {
        create(settings, withPresentEndpoints(untried));
      } else if (!includesApartFromEndpoints(untried, settings)) {
        throw differs(settings);
      } else if (!includesApartFromEndpoints(settings, untried)) {
        DurableFiles.replace(untried, withPresentEndpoints(untried), BackupSetup.OWNER_ONLY);
        edit.replace();
      }
    }
  }

  private static Map<Path, String> besideOf(Path settings, Bundle bundle) {
    Map<Path, String> files = new TreeMap<>();
    bundle
        .beside()
        .forEach(
            (name, text) -> files.put(settings.resolveSibling(Path.of(name).getFileName()), text));
    return files;
  }

  private static Optional<String> textOf(Path file) throws IOException {
    return Files.exists(file) ? Optional.of(TextFile.read(file)) : Optional.empty();
  }

  private static boolean includesApartFromEndpoints(Path settings, Path part) {
    try {
      return withoutEndpoints(settings).includes(withoutEndpoints(part));
    } catch (InvalidConfigException e) {
      return false; // The offered settings were read before, so the installed ones are others.
    }
  }

  private static SettingsWriter withoutEndpoints(Path file) {
    SettingsWriter settings = SettingsWriter.of(file);
    for (String name : AgentSettings.read(file).names()) {
      settings = settings.withSource(name, source -> source.withEndpoints(List.of("any:1")));
    }
    return settings;
  }

  private static Map<String, String> variablesBeside(Path settings) {
    return AgentVariables.beside(settings, System.getenv()).all();
  }

  /** Some installers name each member's certificate after its machine. */
  private static String withOwnCertificates(
      Path settings, Machine machine, Optional<String> installation)
      throws IOException, InterruptedException {
    SettingsWriter text = SettingsWriter.of(settings);
    for (AgentSettings.Cluster cluster : AgentSettings.read(settings).clusters()) {
      InstallationFinder finder = new InstallationFinder(machine).forCluster(cluster.endpoints());
      for (Function<ClusterAccess.Tls, Optional<Path>> file : TLS_FILES) {
        Optional<Path> absent =
            file.apply(cluster.source().tls())
                .filter(
                    path ->
                        machine.find(path.toString()).isEmpty()
                            && !path.startsWith(DurableFiles.parent(settings)));
        if (absent.isPresent()) {
          Optional<Path> own = file.apply(ownFiles(machine, finder, installation));
          text = text.withPath(absent.get(), own.orElse(absent.get()));
        }
      }
      if (ClusterValues.etcdBinary(cluster).filter(Files::notExists).isPresent()
          && usesExternalEtcd(machine, finder, installation)) {
        text = text.withEtcdBinary(cluster.name(), Optional.empty());
      }
    }
    return text.text();
  }

  /** A control plane without a member has the files with which its API server reaches etcd. */
  private static ClusterAccess.Tls ownFiles(
      Machine machine, InstallationFinder finder, Optional<String> installation)
      throws IOException, InterruptedException {
    if (!usesExternalEtcd(machine, finder, installation)) {
      return ClusterAccess.Tls.of(
          LocalCluster.of(machine, finder.describe(installation)).member().tls());
    }
    List<String> command = API_SERVER.command(machine);
    Function<String, Optional<Path>> file =
        flag ->
            command.stream()
                .filter(word -> word.startsWith(flag))
                .map(word -> machine.resolve(word.substring(flag.length())))
                .findFirst();
    return ClusterAccess.Tls.of(
        file.apply("--etcd-cafile="),
        file.apply("--etcd-certfile="),
        file.apply("--etcd-keyfile="));
  }

  private static boolean usesExternalEtcd(
      Machine machine, InstallationFinder finder, Optional<String> installation)
      throws IOException, InterruptedException {
    return !API_SERVER.command(machine).isEmpty()
        && !finder.findMemberOrControlPlane(installation).hasMember();
  }

  /** Members may have come and gone since the sender's settings were written. */
  private static String withPresentEndpoints(Path settings) throws IOException {
    SettingsWriter text = SettingsWriter.of(settings);
    for (AgentSettings.Cluster cluster : AgentSettings.read(settings).clusters()) {
      ClientOptions source = ClusterValues.source(cluster, variablesBeside(settings));
      List<Endpoint> present = new PresentEndpoints(source).find();
      if (!Set.copyOf(present).equals(Set.copyOf(source.endpoints()))) {
        List<String> urls = present.stream().map(Endpoint::toString).toList();
        text = text.withSource(cluster.name(), old -> old.withEndpoints(urls));
      }
    }
    return text.text();
  }

  /** Fails unless all clusters of these settings can be reached from this machine. */
  static void requireReachable(Path settings, Map<String, String> variables) {
    AgentSettings.read(settings)
        .clusters()
        .forEach(cluster -> requireReachable(cluster, variables));
  }

  static void requireReachable(AgentSettings.Cluster cluster, Map<String, String> variables) {
    if (ObjectStores.folder(cluster.repository().address()).filter(Files::notExists).isPresent()) {
      throw new InvalidConfigException(
          "this machine has no " + cluster.repository().address(),
          "mount the repository's folder on every machine");
    }
    try (EtcdConnection connection =
        EtcdConnection.open(ClusterValues.source(cluster, variables))) {
      long unused = connection.revision();
    } catch (UnavailableException e) {
      throw new UnavailableException(
          "cluster " + cluster.name() + ": " + e.getMessage(),
          e.hint() + ". An agent must reach all clusters of its settings",
          e.neverSent(),
          e);
    }
  }

  private static void create(Path file, String text) throws IOException {
    requireAbsentOrEqual(file, text);
    if (Files.notExists(file)) {
      DurableFiles.replace(file, text, BackupSetup.OWNER_ONLY);
    }
  }

  static void requireAbsentOrEqual(Path file, String text) throws IOException {
    if (Files.exists(file) && !TextFile.read(file).equals(text)) {
      throw differs(file);
    }
  }

  private static InvalidConfigException differs(Path file) {
    return new InvalidConfigException(
        "a different " + file + " already exists", "move it to a safe place");
  }
}
