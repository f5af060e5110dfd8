package io.lodestone.cli;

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
 * their options. The others get just a name and a description, since building the options of all
 * commands takes longer than many commands run.
 */
final class Commands {
  /** The subcommands of each command, in the order in which they are listed. */
  private static final Map<Class<?>, List<Class<?>>> BELOW =
      Map.of(
          Lodestone.class,
          List.of(
              HelpCommand.class,
              DemoCommand.class,
              StoreCommand.class,
              BackupCommand.class,
              RestoreCommand.class,
              ReplicaCommand.class,
              MigrateCommand.class,
              ProxyCommand.class,
              GatewayCommand.class,
              CtlCommand.class,
              InspectCommand.class,
              ConsoleCommand.class,
              OperatorCommand.class,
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
              BackupListCommand.class,
              BackupDescribeCommand.class,
              BackupGetCommand.class,
              BackupHistoryCommand.class,
              BackupDiffCommand.class,
              BackupExportCommand.class,
              BackupVerifyCommand.class,
              BackupCopyCommand.class,
              BackupCompactCommand.class,
              BackupSynthesizeCommand.class,
              BackupExpireCommand.class,
              BackupKeygenCommand.class,
              BackupMarkCommand.class,
              BackupUnmarkCommand.class,
              BackupAcceptCommand.class,
              BackupDropCommand.class),
          RestoreCommand.class,
          List.of(
              RestoreKeysCommand.class,
              RestoreObjectsCommand.class,
              RestorePlanCommand.class,
              RestoreDrillCommand.class),
          ReplicaCommand.class,
          List.of(
              ReplicaStatusCommand.class,
              ReplicaVerifyCommand.class,
              ReplicaPromoteCommand.class,
              ReplicaLeaveCommand.class),
          MigrateCommand.class,
          List.of(
              HelpCommand.class,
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

  private final Predicate<String> named;

  private Commands(Predicate<String> named) {
    this.named = named;
  }

  /** Builds {@code program} with its subcommands, to run it with {@code arguments}. */
  static CommandLine of(Lodestone program, String... arguments) {
    return new Commands(Set.copyOf(List.of(arguments))::contains)
        .completeCommand(program, Lodestone.class);
  }

  /** Builds {@code program} with all commands and all their options. */
  static CommandLine all(Lodestone program) {
    return new Commands(any -> true).completeCommand(program, Lodestone.class);
  }

  private CommandLine completeCommand(Object command, Class<?> type) {
    CommandLine line = new CommandLine(command);
    line.getCommandSpec().usageMessage().sortOptions(false); // what belongs together stays so
    for (Class<?> below : BELOW.getOrDefault(type, List.of())) {
      Command annotation = below.getAnnotation(Command.class);
      line.addSubcommand(
          named.test(annotation.name()) ? completeCommand(below, below) : entry(annotation));
    }
    return line;
  }

  private static CommandLine entry(Command command) {
    CommandSpec entry = CommandSpec.create().name(command.name());
    entry.usageMessage().header(command.header()).description(command.description());
    return new CommandLine(entry);
  }
}
