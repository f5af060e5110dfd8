package io.lodestone.cli.backup;

import io.lodestone.backup.config.AgentConfig;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.WritableFolders;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.backup.daemon.DestinationProbe;
import io.lodestone.backup.notify.Receivers;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.process.StartupWatcher;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.jline.utils.Signals;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code backup agent}, which backs up many clusters as a settings file says. */
@Command(
    name = "agent",
    mixinStandardHelpOptions = true,
    description = {
      "Backs up the clusters listed in a settings file until it is stopped (SIGTERM).",
      "Use this in production: it also runs retention, test restores and alerts.",
      "SIGHUP reloads the file. Any number of agents can share the same settings:",
      "for each cluster, one of them writes and the others stand by."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup agent --config /etc/lodestone/agent.yaml",
      "  lodestone backup agent --check",
      "  lodestone backup agent --test-notifications"
    })
public final class BackupAgentCommand implements Callable<Ending> {
  private static final int SHOWN_TIMES = 3;

  @Spec private CommandSpec command;

  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "the settings file (see docs/guides/backup-agent.md); default: LODESTONE_CONFIG,"
              + " else agent.yaml in ~/.config/lodestone or /etc/lodestone")
  private Optional<Path> config = Optional.empty();

  @Option(
      names = "--check",
      description =
          "validate the settings and directories, try the cluster of moves-to, show when each schedule runs next, and exit")
  private boolean check;

  @Option(
      names = "--test-notifications",
      description = "send a test notification to every receiver and exit; exit code 1 if any fails")
  private boolean testNotifications;

  /** A request from another thread to the command's own. */
  private enum ControlRequest {
    RELOAD,
    STOP
  }

  /**
   * Keeps SIGHUP from ending the process while it starts, if the arguments name this command. No
   * request is lost: the command installs its own handler before it first reads the settings.
   */
  public static void ignoreReloadsUntilStarted(String... arguments) {
    if (arguments.length > 1 && arguments[0].equals("backup") && arguments[1].equals("agent")) {
      Signals.register("HUP", () -> {});
      StartupWatcher.dismiss();
    }
  }

  @Override
  public Ending call() throws IOException, InterruptedException {
    SettingsLocation location = Program.of(command).settingsLocation();
    Path path = config.orElseGet(location::require);
    // A running agent's variables are its unit's. Adding others could redirect an existing backup.
    AgentConfigFile file =
        new AgentConfigFile(
            path,
            check || testNotifications
                ? AgentVariables.beside(path, location.environment()).applyToProcess()
                : location.environment());
    if (testNotifications) {
      return sendTests(file.read());
    }
    if (check) {
      AgentConfig settings = file.read();
      settings.clusters().forEach(plan -> plan.retention().requireSafe());
      WritableFolders.require(settings);
      for (ClusterSettings plan : settings.clusters()) {
        requireEncryptionOfFolder(plan);
      }
      print(settings);
      return Ending.COMPLETE;
    }
    BlockingQueue<ControlRequest> requests = new LinkedBlockingQueue<>();
    Program.of(command).shutdown().onStop(() -> requests.add(ControlRequest.STOP));
    Signals.register("HUP", () -> requests.add(ControlRequest.RELOAD));
    try (AgentDaemon daemon = AgentDaemon.start(file)) {
      while (requests.take() == ControlRequest.RELOAD) {
        daemon.reload();
      }
    }
    return Ending.COMPLETE;
  }

  private Ending sendTests(AgentConfig settings) throws InterruptedException {
    if (settings.clusters().stream().allMatch(plan -> plan.notifications().isEmpty())) {
      throw new InvalidConfigException(
          "no notification receiver is configured",
          "add one to the settings, such as notify: {slack-file: FILE}");
    }
    Report report = new Report();
    boolean failed = false;
    for (ClusterSettings plan : settings.clusters()) {
      var failures = new Receivers(plan.notifications()).sendTest(plan.name(), settings.agentId());
      failures.forEach(
          (receiver, failure) ->
              report.row(
                  "notifications",
                  "cluster",
                  plan.name(),
                  "receiver",
                  receiver,
                  "result",
                  failure.orElse("sent")));
      failed |= failures.values().stream().anyMatch(Optional::isPresent);
    }
    output.print(report);
    return failed ? Ending.FAILED : Ending.COMPLETE;
  }

  /** The check contacts no bucket, so it cannot tell whether a repository there is new. */
  private static void requireEncryptionOfFolder(ClusterSettings plan) throws IOException {
    if (!ObjectStores.isRemote(plan.repository().address())) {
      try (ObjectStore store = plan.repository().open()) {
        plan.encryption().require(store, plan.repository().cipher());
      }
    }
  }

  private void print(AgentConfig settings) {
    Report report = new Report().fact("valid", true).fact("agentId", settings.agentId());
    report.list("clusters");
    settings
        .clusters()
        .forEach(
            plan ->
                report.row(
                    "clusters",
                    "name",
                    plan.name(),
                    "endpoints",
                    plan.source().endpoints(),
                    "repository",
                    plan.repository().address(),
                    "encrypted",
                    plan.repository().cipher().newest().isPresent(),
                    "schedules",
                    plan.schedules().keySet().stream().sorted().toList(),
                    "keep",
                    plan.keep().map(RetentionPolicy::text).orElse("everything")));
    report.list("schedules");
    settings.clusters().forEach(plan -> addSchedules(plan, report));
    settings.clusters().forEach(plan -> addMovesTo(plan, report));
    output.print(report);
  }

  /** A cluster that cannot be used does not make the settings invalid: the backup still works. */
  private static void addMovesTo(ClusterSettings plan, Report report) {
    if (plan.movesTo().isEmpty()) {
      return;
    }
    DestinationProbe probe = DestinationProbe.of(plan.movesTo().get());
    String state = probe.failure().isEmpty() ? "answers" : "does not serve yet";
    report.row(
        "movesTo",
        "cluster",
        plan.name(),
        "endpoints",
        plan.movesTo().get().endpoints(),
        "usable",
        probe.problem().isEmpty(),
        "found",
        probe.problem().map(e -> "moves-to cannot be used: " + e.getMessage()).orElse(state),
        "hint",
        probe.problem().map(Hints::of).orElse(""));
  }

  /**
   * Adds the schedules with their next times, which show whether an expression means what the user
   * intended.
   */
  private static void addSchedules(ClusterSettings plan, Report report) {
    Instant now = Instant.now();
    new TreeMap<>(plan.schedules())
        .forEach(
            (task, schedule) ->
                report.row(
                    "schedules",
                    "cluster",
                    plan.name(),
                    "task",
                    task.label(),
                    "cron",
                    schedule.cron(),
                    "timeZone",
                    schedule.zone(),
                    "next",
                    schedule.next(now, SHOWN_TIMES).stream()
                        .map(DateTimeFormatter.ISO_OFFSET_DATE_TIME::format)
                        .collect(Collectors.joining(", "))));
  }
}
