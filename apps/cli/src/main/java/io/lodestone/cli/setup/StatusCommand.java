package io.lodestone.cli.setup;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.ShellWords;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.setup.BackupSetup;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.backup.status.MachineCheck;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.operator.client.StatefulSetClient;
import io.lodestone.operator.client.StatefulSetStatus;
import io.lodestone.repository.owner.ForeignBackupException;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.settings.AgentSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code status}, which sums up the backup of each cluster in the settings. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Shows what can be restored for each configured cluster, and what needs attention.",
      "Works while the clusters are down. Exits with 3 if a backup is unreliable or unreadable,"
          + " or if automatic repair would not run."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone status",
      "  lodestone status --quiet      # for cron: silent if all is well"
    })
public final class StatusCommand implements Callable<Ending> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "show only this cluster; default: all")
  private Optional<String> only = Optional.empty();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "the settings file; default: LODESTONE_CONFIG, else agent.yaml in"
              + " ~/.config/lodestone or /etc/lodestone")
  private Optional<Path> config = Optional.empty();

  @Option(
      names = {"-q", "--quiet"},
      description = "show only the clusters that have a problem")
  private boolean quiet;

  @Mixin private final StatefulSetOption statefulSet = new StatefulSetOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    if (statefulSet.isGiven()) {
      statefulSet.allowOnly("--quiet");
      return statefulSet.run(this::showStatefulSet);
    }
    SettingsLocation location = Program.of(command).settingsLocation();
    Path file = config.orElseGet(location::require);
    Map<String, String> environment =
        AgentVariables.beside(file, location.environment()).applyToProcess();
    Clock clock = Clock.systemUTC();
    StatusDisplay display = new StatusDisplay(quiet);
    for (String name : only.map(List::of).orElseGet(() -> AgentSettings.read(file).names())) {
      AgentSettings.Cluster cluster = AgentSettings.read(file).cluster(Optional.of(name));
      try {
        display.add(
            name,
            BackupStatus.of(cluster, environment, Program.of(command).seenEntries(), clock),
            () -> thinning(cluster),
            clock.instant());
      } catch (ForeignBackupException e) {
        display.addFailure(name, "has no backup", String.valueOf(e.getMessage()), Hints.of(e));
      } catch (LodestoneException e) {
        display.addUnreadable(name, String.valueOf(e.getMessage()), Hints.of(e));
      } catch (IOException | UncheckedIOException e) {
        display.addUnreadable(
            name, FailureText.of(e), "check the repository's address and permissions");
      }
    }
    display.addMachine(
        new MachineCheck(Machine.local())
            .run().stream()
                .filter(
                    found ->
                        only.isEmpty() || found.cluster().isEmpty() || found.cluster().equals(only))
                .toList());
    display.print(output);
    return display.hasProblem() ? Ending.PROBLEM : Ending.COMPLETE;
  }

  private Ending showStatefulSet(StatefulSetClient client) {
    Instant now = Instant.now();
    StatusDisplay display = new StatusDisplay(quiet);
    List<StatefulSetStatus> backups = StatefulSetStatus.read(client, now);
    backups.forEach(backup -> display.add(backup, now));
    if (backups.isEmpty()) {
      display.addFailure(
          client.name().toString(),
          "has no backup",
          "no EtcdBackup at " + client.server() + " refers to it",
          "'lodestone init' sets one up. If the namespace was lost, run 'lodestone recover' with --repository first");
    }
    display.print(output);
    return display.hasProblem() ? Ending.PROBLEM : Ending.COMPLETE;
  }

  private String thinning(AgentSettings.Cluster cluster) {
    if (ClusterValues.expiresPredecessors(cluster)) {
      return "The agent thins earlier backups; 'lodestone backup drop' deletes the rest of one.";
    }
    return "To thin earlier backups, set 'expire-predecessors: true', or run: lodestone backup expire"
        + config.map(file -> " --config " + ShellWords.quote(file.toString())).orElse("")
        + " --cluster "
        + cluster.name()
        + " --predecessors --keep "
        + ShellWords.quote(
            ClusterValues.keep(cluster)
                .map(RetentionPolicy::text)
                .orElse(BackupSetup.DEFAULT_KEEP));
  }
}
