package io.lodestone.cli;

import io.lodestone.cli.backup.BackupAcceptCommand;
import io.lodestone.cli.backup.BackupAgentCommand;
import io.lodestone.cli.backup.BackupCommand;
import io.lodestone.cli.backup.BackupCompactCommand;
import io.lodestone.cli.backup.BackupCopyCommand;
import io.lodestone.cli.backup.BackupDescribeCommand;
import io.lodestone.cli.backup.BackupDiffCommand;
import io.lodestone.cli.backup.BackupDropCommand;
import io.lodestone.cli.backup.BackupExpireCommand;
import io.lodestone.cli.backup.BackupExportCommand;
import io.lodestone.cli.backup.BackupFilesCommand;
import io.lodestone.cli.backup.BackupGetCommand;
import io.lodestone.cli.backup.BackupHistoryCommand;
import io.lodestone.cli.backup.BackupImportCommand;
import io.lodestone.cli.backup.BackupKeygenCommand;
import io.lodestone.cli.backup.BackupListCommand;
import io.lodestone.cli.backup.BackupMarkCommand;
import io.lodestone.cli.backup.BackupRunCommand;
import io.lodestone.cli.backup.BackupSnapshotCommand;
import io.lodestone.cli.backup.BackupSynthesizeCommand;
import io.lodestone.cli.backup.BackupUnmarkCommand;
import io.lodestone.cli.backup.BackupUpgradeCommand;
import io.lodestone.cli.backup.BackupVerifyCommand;
import io.lodestone.cli.console.ConsoleCommand;
import io.lodestone.cli.console.ConsoleHashPasswordCommand;
import io.lodestone.cli.ctl.CtlCommand;
import io.lodestone.cli.demo.DemoCommand;
import io.lodestone.cli.inspect.InspectCommand;
import io.lodestone.cli.inspect.InspectHistoryCommand;
import io.lodestone.cli.inspect.ReclaimCommand;
import io.lodestone.cli.migrate.MigrateAbortCommand;
import io.lodestone.cli.migrate.MigrateColdCommand;
import io.lodestone.cli.migrate.MigrateCommand;
import io.lodestone.cli.migrate.MigrateCopyCommand;
import io.lodestone.cli.migrate.MigrateCutoverCommand;
import io.lodestone.cli.migrate.MigrateFinishCommand;
import io.lodestone.cli.migrate.MigrateInitCommand;
import io.lodestone.cli.migrate.MigratePlanCommand;
import io.lodestone.cli.migrate.MigrateRollbackCommand;
import io.lodestone.cli.migrate.MigrateRunCommand;
import io.lodestone.cli.migrate.MigrateStatusCommand;
import io.lodestone.cli.migrate.MigrateV2Command;
import io.lodestone.cli.migrate.MigrateVerifyCommand;
import io.lodestone.cli.operator.OperatorCommand;
import io.lodestone.cli.operator.OperatorWorkerCommand;
import io.lodestone.cli.option.CommandAccess;
import io.lodestone.cli.proxy.GatewayCommand;
import io.lodestone.cli.proxy.ProxyCommand;
import io.lodestone.cli.proxy.ProxyHoldCommand;
import io.lodestone.cli.proxy.ProxyReleaseCommand;
import io.lodestone.cli.proxy.ProxyStatusCommand;
import io.lodestone.cli.proxy.ProxySwitchCommand;
import io.lodestone.cli.recover.RecoverCommand;
import io.lodestone.cli.replica.ReplicaCommand;
import io.lodestone.cli.replica.ReplicaLeaveCommand;
import io.lodestone.cli.replica.ReplicaPauseCommand;
import io.lodestone.cli.replica.ReplicaPromoteCommand;
import io.lodestone.cli.replica.ReplicaResumeCommand;
import io.lodestone.cli.replica.ReplicaRollForwardCommand;
import io.lodestone.cli.replica.ReplicaStatusCommand;
import io.lodestone.cli.replica.ReplicaVerifyCommand;
import io.lodestone.cli.restore.RestoreCommand;
import io.lodestone.cli.restore.RestoreDrillCommand;
import io.lodestone.cli.restore.RestoreKeysCommand;
import io.lodestone.cli.restore.RestoreObjectsCommand;
import io.lodestone.cli.restore.RestorePlanCommand;
import io.lodestone.cli.restore.RestoreSalvageCommand;
import io.lodestone.cli.setup.InitCommand;
import io.lodestone.cli.setup.StatusCommand;
import io.lodestone.cli.store.StoreCommand;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Builds the program's commands for picocli. Only the commands that are named in the arguments get
 * their options, since building the options of all commands takes longer than many commands run.
 * The others get just a name and a description, and only if help or an error may list them.
 */
final class Commands {
  /** The subcommands of each command, in the order in which they are listed. */
  private static final Map<Class<?>, List<Class<?>>> BELOW =
      Map.of(
          Lodestone.class,
          List.of(
              HelpCommand.class,
              DemoCommand.class,
              InitCommand.class,
              StatusCommand.class,
              StoreCommand.class,
              BackupCommand.class,
              RecoverCommand.class,
              RestoreCommand.class,
              ReplicaCommand.class,
              MigrateCommand.class,
              ProxyCommand.class,
              GatewayCommand.class,
              CtlCommand.class,
              InspectCommand.class,
              ReclaimCommand.class,
              ConsoleCommand.class,
              OperatorCommand.class,
              RemoteCommand.class,
              CompletionCommand.class),
          ProxyCommand.class,
          List.of(
              ProxyStatusCommand.class,
              ProxyHoldCommand.class,
              ProxyReleaseCommand.class,
              ProxySwitchCommand.class),
          InspectCommand.class,
          List.of(InspectHistoryCommand.class),
          ConsoleCommand.class,
          List.of(ConsoleHashPasswordCommand.class),
          OperatorCommand.class,
          List.of(OperatorWorkerCommand.class),
          BackupCommand.class,
          List.of(
              BackupRunCommand.class,
              BackupAgentCommand.class,
              BackupSnapshotCommand.class,
              BackupImportCommand.class,
              BackupListCommand.class,
              BackupDescribeCommand.class,
              BackupGetCommand.class,
              BackupHistoryCommand.class,
              BackupDiffCommand.class,
              BackupExportCommand.class,
              BackupFilesCommand.class,
              BackupVerifyCommand.class,
              BackupCopyCommand.class,
              BackupCompactCommand.class,
              BackupSynthesizeCommand.class,
              BackupExpireCommand.class,
              BackupKeygenCommand.class,
              BackupMarkCommand.class,
              BackupUnmarkCommand.class,
              BackupAcceptCommand.class,
              BackupUpgradeCommand.class,
              BackupDropCommand.class),
          RestoreCommand.class,
          List.of(
              RestoreKeysCommand.class,
              RestoreObjectsCommand.class,
              RestorePlanCommand.class,
              RestoreDrillCommand.class,
              RestoreSalvageCommand.class),
          ReplicaCommand.class,
          List.of(
              ReplicaStatusCommand.class,
              ReplicaVerifyCommand.class,
              ReplicaPauseCommand.class,
              ReplicaRollForwardCommand.class,
              ReplicaResumeCommand.class,
              ReplicaPromoteCommand.class,
              ReplicaLeaveCommand.class),
          MigrateCommand.class,
          List.of(
              HelpCommand.class,
              MigrateInitCommand.class,
              MigratePlanCommand.class,
              MigrateRunCommand.class,
              MigrateStatusCommand.class,
              MigrateCutoverCommand.class,
              MigrateVerifyCommand.class,
              MigrateRollbackCommand.class,
              MigrateFinishCommand.class,
              MigrateAbortCommand.class,
              MigrateColdCommand.class,
              MigrateCopyCommand.class,
              MigrateV2Command.class));

  /** These take the command lines of etcd's programs, and nothing else. */
  private static final Set<Class<?>> WITH_ETCD_FLAGS =
      Set.of(GatewayCommand.class, ProxyCommand.class);

  private final Predicate<String> named;

  private Commands(Predicate<String> named) {
    this.named = named;
  }

  /** Builds {@code program} with its subcommands, to run it with {@code arguments}. */
  static CommandLine of(Lodestone program, String... arguments) {
    return new Commands(Set.copyOf(List.of(arguments))::contains)
        .completeCommand(program, Lodestone.class, List.of(arguments));
  }

  /** Builds {@code program} with all commands and all their options. */
  static CommandLine all(Lodestone program) {
    return new Commands(any -> true).completeCommand(program, Lodestone.class, List.of());
  }

  /**
   * @param following the arguments after the command's name
   */
  private CommandLine completeCommand(Object command, Class<?> type, List<String> following) {
    CommandLine line = new CommandLine(command);
    ShortHelp.addFullHelpOption(line.getCommandSpec());
    if (takesSettings(type)) {
      CommandAccess.addTo(line.getCommandSpec());
    }
    line.getCommandSpec().usageMessage().sortOptions(false); // what belongs together stays so
    List<Class<?>> subcommands = BELOW.getOrDefault(type, List.of());
    for (Class<?> below : subcommands) {
      if (isChosen(below, following)) {
        return line.addSubcommand(
            completeCommand(below, below, following.subList(1, following.size())));
      }
    }
    for (Class<?> below : subcommands) {
      Command annotation = below.getAnnotation(Command.class);
      line.addSubcommand(
          named.test(annotation.name())
              ? completeCommand(below, below, List.of())
              : entry(annotation));
    }
    return line;
  }

  /** Whether a command may take values from the agent's settings. */
  static boolean takesSettings(Class<?> command) {
    return !WITH_ETCD_FLAGS.contains(command);
  }

  /** Whether the arguments go on with this command. Then nothing will list the ones beside it. */
  private static boolean isChosen(Class<?> command, List<String> arguments) {
    return !arguments.isEmpty()
        && command != HelpCommand.class
        && command.getAnnotation(Command.class).name().equals(arguments.get(0));
  }

  private static CommandLine entry(Command command) {
    CommandSpec entry = CommandSpec.create().name(command.name());
    entry
        .usageMessage()
        .header(command.header())
        .description(command.description())
        .hidden(command.hidden());
    return new CommandLine(entry);
  }
}
