package io.lodestone.cli.setup;

import static io.lodestone.backup.setup.BackupSetup.UrlReceiver.PING;
import static io.lodestone.backup.setup.BackupSetup.UrlReceiver.SLACK;
import static io.lodestone.backup.setup.BackupSetup.UrlReceiver.WEBHOOK;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Outcome;
import io.lodestone.api.ShellWords;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.backup.setup.BackupSetup;
import io.lodestone.backup.setup.LocalCluster;
import io.lodestone.backup.setup.MachineSetup;
import io.lodestone.cli.option.ClusterChoice;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.RemoteProgramOptions;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.option.UsageErrors;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.operator.client.StatefulSetSetup;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.StorageBackends;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.UnsupportedPlatformException;
import io.lodestone.restore.machine.find.Podman;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.InvalidConfigException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code init}, which sets up the scheduled backups of a cluster. */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description = {
      "Sets up scheduled, encrypted backups of this machine's etcd, or of a cluster"
          + " that you specify.",
      "Checks the cluster and the repository, creates a key, takes and test-restores"
          + " the first backup, and writes the",
      "settings that other commands then read. On a terminal it asks for anything that is missing."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  sudo -E lodestone init s3://backups/prod --service --slack \"$SLACK_URL\"",
      "  lodestone init s3://backups/prod --hosts root@cp2,root@cp3 --copy-program",
      "  lodestone init /mnt/backups --cluster test --endpoints 10.0.0.1:2379 --keep 'any point for 7 d'"
    })
public final class InitCommand implements Callable<Ending> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Parameters(
      arity = "0..1",
      paramLabel = "REPOSITORY",
      converter = Converters.Repository.class,
      description = RepositoryOption.HELP)
  private Optional<String> repository = Optional.empty();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "the cluster's name in the settings; a new name adds it to existing ones; default: default")
  private String name = "default";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "the settings file to write; default: LODESTONE_CONFIG, else agent.yaml in"
              + " /etc/lodestone if it is writable, else in ~/.config/lodestone")
  private Optional<Path> config = Optional.empty();

  @Option(
      names = "--keep",
      paramLabel = "RULES",
      description = "the retention policy; default: " + BackupSetup.DEFAULT_KEEP)
  private Optional<String> keep = Optional.empty();

  @Option(
      names = "--keyset",
      paramLabel = "ADDRESS",
      description =
          "encrypt with this keyset; with --service, a path is copied beside the settings and file:PATH is not; default: LODESTONE_KEYSET, else a new one")
  private Optional<String> keyset = Optional.empty();

  @Option(names = "--no-encryption", description = "do not encrypt the backup")
  private boolean plain;

  @Option(
      names = "--etcd-binary",
      paramLabel = "FILE|none",
      description =
          "the etcd program that drills start on the restored data; default: one found on"
              + " the PATH")
  private Optional<Path> etcdBinary = Optional.empty();

  @Option(
      names = "--webhook",
      paramLabel = "URL",
      description = "post problems to this URL, as JSON")
  private Optional<String> webhook = Optional.empty();

  @Option(
      names = "--slack",
      paramLabel = "URL",
      description = "post problems to this Slack webhook")
  private Optional<String> slack = Optional.empty();

  @Option(
      names = "--notify-command",
      paramLabel = "FILE",
      description = "run this program for each problem")
  private Optional<Path> program = Optional.empty();

  @Option(
      names = "--ping",
      paramLabel = "URL",
      description = "request this URL every minute while the backup is healthy")
  private Optional<String> ping = Optional.empty();

  @Option(names = "--service", description = "install the agent as a systemd unit, and start it")
  private boolean service;

  @Option(
      names = "--auto-repair",
      description =
          "run 'recover --if-needed' before each start of etcd's systemd unit or pod; also works with existing settings")
  private boolean autoRepair;

  @Option(
      names = {"-y", "--yes"},
      description = "do not ask questions")
  private boolean yes;

  @Option(
      names = "--installation",
      paramLabel = "kubeadm|UNIT|CONTAINER",
      description = "which member, if this machine has several")
  private Optional<String> installation = Optional.empty();

  @Option(
      names = "--hosts",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "[USER@]HOST",
      description =
          "also start the agent on these machines, over ssh; implies --service. If this machine has settings already, all of them are updated to those and to this build, or none")
  private List<String> hosts = List.of();

  @Option(
      names = "--dry-run",
      description = "with --statefulset, print the resources without changing anything")
  private boolean dryRun;

  private boolean hasAgent;
  private Optional<ProgressDisplay> bar = Optional.empty();

  @Mixin private final RemoteProgramOptions remote = new RemoteProgramOptions();
  @Mixin private final ClusterOptions cluster = new ClusterOptions();
  @Mixin private final StatefulSetOption statefulSet = new StatefulSetOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    statefulSet.requireFor("--dry-run");
    if (statefulSet.isGiven()) {
      return initStatefulSet();
    }
    SettingsLocation location = Program.of(command).settingsLocation();
    Path file = config.orElseGet(location::forNewSettings).toAbsolutePath();
    if (plain && keyset.isPresent()) {
      throw misuse("--keyset and --no-encryption cannot be used together");
    }
    service |= !hosts.isEmpty();

    boolean isNamed = command.commandLine().getParseResult().hasMatchedOption("--cluster");
    if ((autoRepair || !hosts.isEmpty()) && Files.exists(file) && !isNamed) {
      List<String> names = AgentSettings.read(file).names();
      name = names.size() == 1 ? names.get(0) : name;
    }
    boolean adds =
        isNamed && Files.isRegularFile(file) && !AgentSettings.read(file).names().contains(name);
    ClusterLogin login =
        ClusterChoice.withPasswordVariable(cluster.given().login(), location.environment());
    boolean extending = !hosts.isEmpty() || (autoRepair && !service);
    if (extending && !(adds && repository.isPresent()) && hasSettingsForRepository(file)) {
      say(
          "using "
              + file
              + " as it is; options that describe the backup are ignored, except for a new password");
      MachineSetup machines = machines(file, location);
      // That repeats the first command, which may have ended before it started the agent here.
      boolean repeats = repository.isPresent() && service && machines.isMadeForService();
      return Runner.of(command)
          .run(
              repeats
                  ? machines.finishing(Optional.empty(), login, true, otherHosts(file))
                  : machines.extending(login, otherHosts(file)),
              (plan, outcome) -> {
                Report report = new Report().fact("settings", file).fact("hosts", hosts);
                output.print(report.shortfalls(outcome.shortfalls()));
                sayReadiness(file, location);
                outcome.result().backup().ifPresent(machines::remindOfKeyset);
              });
    }
    boolean isRepeated =
        repository.isPresent()
            && Files.isRegularFile(file)
            && AgentSettings.read(file).names().contains(name)
            && hasSettingsForRepository(file);
    if (isRepeated) {
      say(file + " exists already, so this only does what is left");
    } else if (adds) {
      say(
          "adding "
              + name
              + " to "
              + file
              + "; with several clusters, other commands need --cluster");
    } else {
      BackupSetup.requireNoSettings(file);
    }
    hasAgent = machines(file, location).hasRunningAgent();
    if (!yes && ProgressDisplay.isShown()) {
      ask();
    }
    MachineSetup machines = machines(file, location);
    try {
      BackupSetup setup = describe(machines, location);
      if (adds) {
        setup.addingToSettings();
      }
      return Runner.of(command)
          .run(
              isRepeated
                  ? machines.finishing(Optional.of(setup), login, service, otherHosts(file))
                  : machines.creating(setup, service, otherHosts(file)),
              (plan, outcome) -> {
                endBar();
                sayReadiness(file, location);
                print(
                    machines,
                    outcome,
                    location.find().map(Path::toAbsolutePath).equals(Optional.of(file)));
              });
    } finally {
      endBar();
    }
  }

  private MachineSetup.OtherHosts otherHosts(Path file) {
    return new MachineSetup.OtherHosts(hosts, () -> commandsOnHosts(file));
  }

  private void sayReadiness(Path file, SettingsLocation location) {
    ReadinessDisplay.afterSetup(file, name, location.environment()).forEach(this::say);
  }

  private MachineSetup machines(Path file, SettingsLocation location) {
    Machine machine = Machine.local();
    return new MachineSetup(
        machine, file, name, installation, autoRepair, location.environment(), this::say);
  }

  private boolean hasSettingsForRepository(Path file) {
    return Files.exists(file)
        && repository
            .map(
                address ->
                    BackupSetup.addressInSettings(address)
                        .equals(
                            AgentSettings.read(file)
                                .cluster(Optional.of(name))
                                .repository()
                                .address()))
            .orElse(true);
  }

  private Map<String, List<String>> commandsOnHosts(Path file)
      throws IOException, InterruptedException {
    String arguments =
        "remote init --cluster="
            + ShellWords.quote(name)
            + " --config="
            + ShellWords.quote(file.toString())
            + (autoRepair ? " --auto-repair" : "")
            + installation.map(unit -> " --installation=" + ShellWords.quote(unit)).orElse("");
    return remote.prepare(command, hosts, arguments);
  }

  private Ending initStatefulSet() throws IOException, InterruptedException {
    statefulSet.allowOnly(
        "--keep",
        "--keyset",
        "--no-encryption",
        "--webhook",
        "--slack",
        "--ping",
        "--auto-repair",
        "--yes",
        "--dry-run");
    StatefulSetSetup.Options options =
        new StatefulSetSetup.Options(
            statefulSet.repository(repository, keyset),
            !plain,
            keep.map(rules -> UsageErrors.in("--keep", () -> RetentionPolicy.parse(rules))),
            StatefulSetInit.receivers(Map.of("webhook", webhook, "slack", slack, "ping", ping)),
            autoRepair);
    StatefulSetInit init = new StatefulSetInit(statefulSet, options, output);
    Runner runner = Runner.of(command).confirmed(yes || !statefulSet.canAsk());
    return statefulSet.run(
        client -> dryRun ? init.printManifests(client) : init.run(runner, client));
  }

  private void showRows(long rows) {
    bar = bar.or(() -> Optional.of(ProgressDisplay.of("copied", " rows", 1)));
    bar.orElseThrow().at(rows);
  }

  private void endBar() {
    bar.ifPresent(ProgressDisplay::close);
    bar = Optional.empty();
  }

  private void ask() throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    if (repository.isEmpty()) {
      repository =
          answer(in, "Where should backups be stored? Enter a folder or s3://bucket/prefix: ");
    }
    if (Stream.of(webhook, slack, program, ping).allMatch(Optional::isEmpty)) {
      Optional<String> url = answer(in, "Webhook URL for alerts? [none] ");
      slack = url.filter(one -> one.startsWith("https://hooks.slack.com/"));
      webhook = url.filter(one -> slack.isEmpty());
    }
    if (!service && !hasAgent) {
      service =
          answer(in, "Install the agent as a service? [y/N] ")
              .filter(word -> word.matches("(?i)y(es)?"))
              .isPresent();
    }
  }

  private Optional<String> answer(BufferedReader in, String question) throws IOException {
    PrintWriter err = command.commandLine().getErr();
    err.print(question);
    err.flush();
    return Optional.ofNullable(in.readLine()).map(String::strip).filter(line -> !line.isEmpty());
  }

  private BackupSetup describe(MachineSetup machines, SettingsLocation location)
      throws IOException, InterruptedException {
    String address = repository.orElseThrow(() -> misuse("specify the REPOSITORY for the backups"));
    Optional<String> naming =
        cluster.namesTarget()
            ? Optional.of("--endpoints")
            : location.variable("ETCDCTL_ENDPOINTS").map(any -> "ETCDCTL_ENDPOINTS");
    BackupSetup setup =
        naming.isPresent()
            ? ofNamedCluster(machines, naming.get(), address)
            : BackupSetup.of(
                    cluster.toClientOptions(findLocal(machines).member()),
                    address,
                    machines.settings())
                .keepingFiles();
    setup.countingRows(this::showRows);

    keyset
        .or(() -> location.variable("LODESTONE_KEYSET").filter(any -> !plain))
        .ifPresent(setup::withKeyset);
    if (etcdBinary.equals(Optional.of(Path.of("none")))) {
      setup.withoutEtcdSearch();
    } else {
      etcdBinary.ifPresent(setup::drillingWith);
    }
    if (plain) {
      setup.withoutEncryption();
    }
    keep.map(rules -> UsageErrors.in("--keep", () -> RetentionPolicy.parse(rules)))
        .ifPresent(setup::keeping);
    webhook.ifPresent(url -> UsageErrors.in("--webhook", () -> setup.notifying(WEBHOOK, url)));
    slack.ifPresent(url -> UsageErrors.in("--slack", () -> setup.notifying(SLACK, url)));
    ping.ifPresent(url -> UsageErrors.in("--ping", () -> setup.notifying(PING, url)));
    program.ifPresent(setup::notifying);
    StorageBackends.of(address)
        .flatMap(backend -> backend.lastingKeys(location.environment()))
        .ifPresent(setup::withCredentials);
    return setup;
  }

  /** Endpoints that include this machine's member get its TLS files, and have its files kept. */
  private BackupSetup ofNamedCluster(MachineSetup machines, String naming, String address)
      throws IOException, InterruptedException {
    ClusterAccess named = cluster.choice().access();
    Optional<LocalCluster> local = LocalCluster.among(machines.machine(), named.members());
    if (local.isEmpty()) {
      say(
          "backing up only the data: the certificates and settings of the etcd in "
              + naming
              + " were not found on this machine, or you may not read them");
      return BackupSetup.of(cluster.toClientOptions(), address, machines.settings());
    }
    say("found etcd, set up by " + local.get().kind());
    ClusterAccess completed =
        named
            .withSchemes()
            .withTls(named.tls().or(ClusterAccess.Tls.of(local.get().member().tls())));
    return BackupSetup.of(cluster.choice().toClientOptions(completed), address, machines.settings())
        .keepingFiles();
  }

  private LocalCluster findLocal(MachineSetup machines) throws IOException, InterruptedException {
    try {
      return machines.findCluster();
    } catch (UnsupportedPlatformException e) {
      throw new InvalidConfigException(String.valueOf(e.getMessage()), e.hint(), e);
    } catch (LodestoneException e) {
      String other = e.remedies().isEmpty() ? e.hint() + "; or " : "";
      throw new InvalidConfigException(
          String.valueOf(e.getMessage()),
          other
              + "specify the cluster with --endpoints and its TLS options, or select a member on"
              + " this machine with --installation. For etcd in Kubernetes, pass --statefulset NAMESPACE/NAME");
    }
  }

  private void print(MachineSetup machines, Outcome<MachineSetup.Done> outcome, boolean isFound)
      throws IOException {
    BackupSetup.Result result = outcome.result().backup().orElseThrow();
    Path file = machines.settings();
    boolean isServed = service || hasAgent;
    output.print(
        new Report()
            .fact("settings", file)
            .fact("cluster", result.settings().name())
            .fact("repository", result.settings().repository().address())
            .fact("keyset", result.keyset().orElse("none"))
            .fact("keep", result.settings().keep().orElseThrow().text())
            .detail("lineage", result.lineage())
            .fact("provedRevision", result.provedRevision())
            .fact("service", isServed)
            .shortfalls(outcome.shortfalls()));
    if (result.settings().files().isEmpty()) {
      say(
          "to keep etcd's certificates and settings too, "
              + (plain ? "use an encrypted backup" : adviceOnFiles(machines.machine())));
    }
    if (result.settings().notifications().isEmpty()) {
      say(
          "no alerts are configured: add notify to the settings, add listen for Prometheus, or run"
              + " 'lodestone status' from cron");
    }
    if (!isFound) {
      say("other commands find these settings with " + SettingsLocation.VARIABLE + "=" + file);
    }
    RepositorySettings stored = result.settings().repository();
    if (!isServed && ObjectStores.isRemote(stored.address()) && stored.credentials().isEmpty()) {
      say(
          "the agent needs its own credentials: a role, or variables in "
              + file.resolveSibling("agent.env"));
    }
    if (!isServed) {
      say(
          "backups continue only while the agent runs: lodestone backup agent"
              + (AgentSettings.read(file).names().size() > 1
                  ? ". Send one that runs already SIGHUP"
                  : ""));
    }
    machines.remindOfKeyset(result);
  }

  private static String adviceOnFiles(Machine machine) throws IOException {
    return Podman.hasEtcd(machine)
        ? "list their paths under 'keep-files' in the settings. Podman is not supported, so they are not found, and a recovery takes the steps by hand in docs/guides/docker.md"
        : "run the agent on each member's machine with 'keep-files: auto'";
  }

  private void say(String sentence) {
    endBar();
    PrintWriter err = command.commandLine().getErr();
    err.println(KeyText.visible(sentence));
    err.flush();
  }

  private ParameterException misuse(String message) {
    return new ParameterException(command.commandLine(), message);
  }
}
