package io.lodestone.cli.migrate;

import io.lodestone.cli.option.SettingsFile;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The option {@code --config} of a command that needs only some settings of a migration. */
final class MigrationFileOption {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      preprocessor = SharedSettings.class,
      description = "the YAML file used by 'migrate run'; options that follow it take precedence")
  @SuppressWarnings("UnusedVariable") // its preprocessor puts what the file says in its place
  private Optional<Path> config = Optional.empty();

  /** Reads the file as {@code migrate run} does, and keeps the settings that this command has. */
  static final class SharedSettings implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's own interface
    public boolean preprocess(
        Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
      int behind = Math.max(0, arguments.size() - 1);
      CommandSpec run = new CommandLine(new MigrateRunCommand()).getCommandSpec();
      try {
        boolean read = new SettingsFile().preprocess(arguments, run, option, info);
        arguments
            .subList(behind, arguments.size())
            .removeIf(setting -> command.findOption(setting.split("=", 2)[0]) == null);
        return read;
      } catch (ParameterException e) {
        throw new ParameterException(command.commandLine(), e.getMessage(), e.getCause());
      }
    }
  }
}
