package io.lodestone.cli.migrate;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.relocation.MigrationSpec;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.SettingsGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The option {@code --config}, which names the file of a {@link MigrationSpec}. */
@NullMarked
final class MigrationFileOption {
  static final Path DEFAULT_FILE = Path.of("migration.yaml");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "YAML file with the options of 'migrate run' as keys, without the leading dashes; options on the command line take precedence")
  private Optional<Path> config = Optional.empty();

  /**
   * Reads the file; without one, nothing is set.
   *
   * @param otherwise is read if it exists, and the option is not given
   */
  MigrationSpec read(CommandSpec command, Optional<Path> otherwise) {
    return find(otherwise)
        .map(
            file ->
                MigrationSpec.read(
                    file,
                    group -> {
                      setOwnOption(
                          command,
                          group,
                          "output",
                          text -> MigrationSpec.constant(OutputOption.Form.class, text));
                      setOwnOption(command, group, "output-file", FilePaths::parse);
                      setOwnOption(command, group, "force", Booleans::required);
                      setOwnOption(command, group, "merge", Booleans::required);
                    }))
        .orElse(MigrationSpec.EMPTY);
  }

  /** Returns the file that {@link #read} reads. */
  Optional<Path> find(Optional<Path> otherwise) {
    return config.or(() -> otherwise.filter(Files::exists));
  }

  /** A file may also have the options that only this command has. They describe no migration. */
  private static void setOwnOption(
      CommandSpec command, SettingsGroup file, String name, Function<String, Object> parser) {
    OptionSpec option = command.findOption("--" + name);
    if (option != null) {
      file.value(name, parser)
          .filter(any -> option.originalStringValues().isEmpty())
          .ifPresent(option::setValue);
    }
  }
}
