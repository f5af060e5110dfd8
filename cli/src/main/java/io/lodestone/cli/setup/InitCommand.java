package io.lodestone.cli.setup;

import static io.lodestone.backup.setup.BackupSetup.UrlReceiver.PING;
import static io.lodestone.backup.setup.BackupSetup.UrlReceiver.SLACK;
import static io.lodestone.backup.setup.BackupSetup.UrlReceiver.WEBHOOK;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.backup.config.SettingsLocation;
import io.lodestone.backup.setup.AgentService;
import io.lodestone.backup.setup.BackupSetup;
import io.lodestone.backup.setup.LocalCluster;
import io.lodestone.backup.setup.ServiceEnvironment;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.UsageErrors;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.process.Program;
import io.lodestone.client.ClientOptions;
import io.lodestone.repository.RetentionPolicy;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.machine.Machine;
import io.lodestone.settings.InvalidConfigException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
      "  lodestone init /mnt/backups --cluster test --endpoints 10.0.0.1:2379 --keep 'any point for 7 d'"
    })
public final class InitCommand implements Callable<Integer> {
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
      description = "the cluster's name in the settings; default: default")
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
      description = "encrypt with this keyset; default: a new one")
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
      names = {"-y", "--yes"},
      description = "do not ask questions")
  private boolean yes;

  @Option(
      names = "--installation",
      paramLabel = "kubeadm|UNIT",
      description = "which member, if this machine has several")
  private Optional<String> installation = Optional.empty();

  @Mixin private final ClusterOptions cluster = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (plain && keyset.isPresent()) {
      throw misuse("--keyset and --no-encryption cannot be used together");
    }
    SettingsLocation location = Program.of(command).settingsLocation();
    Path file = config.orElseGet(location::forNewSettings).toAbsolutePath();
    BackupSetup.requireNoSettings(file);
    if (!yes && ProgressDisplay.isShown()) {
      ask();
    }
    Optional<AgentService> unit = service ? Optional.of(unit(file)) : Optional.empty();
    if (unit.isPresent()) {
      unit.get().requireInstallable();
    }
    BackupSetup.Result result = describe(file, location).run();
    if (unit.isPresent()) {
      start(unit.get(), result, location);
    }
    print(file, result, location.find().map(Path::toAbsolutePath).equals(Optional.of(file)));
    return ExitCodes.DONE;
  }

  private void start(AgentService unit, BackupSetup.Result result, SettingsLocation location)
      throws IOException, InterruptedException {
    List<String> saved =
        ServiceEnvironment.save(unit.environmentFile(), location.environment(), result.keyset());
    if (!saved.isEmpty()) {
      say("saved " + String.join(", ", saved) + " in " + unit.environmentFile());
    }
    try {
      unit.install();
      unit.awaitWriting(result, Duration.ofSeconds(90));
    } catch (LodestoneException e) {
      remindOfKeyset(result);
      throw e;
    }
    say("started " + AgentService.UNIT + ", which now writes the backup");
  }

  private void remindOfKeyset(BackupSetup.Result result) {
    result
        .keyset()
        .ifPresent(
            keys -> say("copy " + keys + " off this machine now: you cannot restore without it"));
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
    if (!service) {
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

  private AgentService unit(Path file) {
    String launcher =
        Optional.ofNullable(System.getProperty("lodestone.launcher"))
            .orElseThrow(
                () -> misuse("--service needs the launcher script: run this as 'lodestone'"));
    return new AgentService(Machine.local(), Path.of(launcher), file);
  }

  private BackupSetup describe(Path file, SettingsLocation location)
      throws IOException, InterruptedException {
    String address = repository.orElseThrow(() -> misuse("specify the REPOSITORY for the backups"));
    Optional<LocalCluster> local = findLocal(location);
    ClientOptions source =
        local.isPresent()
            ? cluster.toClientOptions(local.get().member())
            : cluster.toClientOptions();
    BackupSetup setup = BackupSetup.of(source, address, file).named(name).reportingTo(this::say);
    local.ifPresent(any -> setup.keepingFiles());
    keyset.ifPresent(setup::withKeyset);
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
    if (address.strip().startsWith("azure:")) {
      credentials(location, "AZURE_STORAGE_ACCOUNT", "AZURE_STORAGE_KEY")
          .or(() -> credentials(location, "AZURE_STORAGE_ACCOUNT", "AZURE_STORAGE_SAS_TOKEN"))
          .ifPresent(setup::withCredentials);
    } else if (ObjectStores.isRemote(address)) {
      lastingCredentials(location).ifPresent(setup::withCredentials);
    }
    return setup;
  }

  /** Empty if the command line or etcdctl's variables name the cluster. */
  private Optional<LocalCluster> findLocal(SettingsLocation location)
      throws IOException, InterruptedException {
    if (command.commandLine().getParseResult().hasMatchedOption("--endpoints")
        || location.variable("ETCDCTL_ENDPOINTS").isPresent()) {
      return Optional.empty();
    }
    try {
      LocalCluster local = LocalCluster.find(Machine.local(), installation);
      say("found etcd, set up by " + local.kind());
      return Optional.of(local);
    } catch (LodestoneException e) {
      throw new InvalidConfigException(
          String.valueOf(e.getMessage()),
          "specify the cluster with --endpoints and its TLS options, or select a member on"
              + " this machine with --installation");
    }
  }

  /** Those of the environment, unless they run out. */
  private Optional<ObjectStoreCredentials> lastingCredentials(SettingsLocation location) {
    if (location.variable("AWS_SESSION_TOKEN").isPresent()) {
      say(
          "warning: these credentials are temporary, so they are not saved; give the agent"
              + " a role or long-lived keys");
      return Optional.empty();
    }
    return credentials(location, "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY");
  }

  private static Optional<ObjectStoreCredentials> credentials(
      SettingsLocation location, String access, String secret) {
    return location
        .variable(access)
        .flatMap(id -> location.variable(secret).map(key -> new ObjectStoreCredentials(id, key)));
  }

  private void print(Path file, BackupSetup.Result result, boolean isFound) {
    output.print(
        new Report()
            .fact("settings", file)
            .fact("cluster", result.settings().name())
            .fact("repository", result.settings().repository().address())
            .fact("keyset", result.keyset().orElse("none"))
            .fact("keep", result.settings().keep().orElseThrow().text())
            .fact("lineage", result.lineage())
            .fact("provedRevision", result.provedRevision())
            .fact("service", service));
    remindOfKeyset(result);
    if (result.settings().notifications().isEmpty()) {
      say(
          "no alerts are configured: add notify to the settings, or run 'lodestone status'"
              + " from cron");
    }
    if (!isFound) {
      say("other commands find these settings with " + SettingsLocation.VARIABLE + "=" + file);
    }
    RepositorySettings stored = result.settings().repository();
    if (ObjectStores.isRemote(stored.address()) && stored.credentials().isEmpty()) {
      say(
          "the agent needs its own credentials: a role, or variables in "
              + file.resolveSibling("agent.env"));
    }
    if (!service) {
      say("backups continue only while the agent runs: lodestone backup agent");
    }
  }

  private void say(String sentence) {
    PrintWriter err = command.commandLine().getErr();
    err.println(KeyText.visible(sentence));
    err.flush();
  }

  private ParameterException misuse(String message) {
    return new ParameterException(command.commandLine(), message);
  }
}
