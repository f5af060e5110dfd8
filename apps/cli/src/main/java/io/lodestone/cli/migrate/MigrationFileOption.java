package io.lodestone.cli.migrate;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.cli.option.SettingsFile;
import io.lodestone.settings.SettingsErrors;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.settings.YamlFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The option {@code --config}, which names a file with the options of {@code migrate run}. */
@NullMarked
final class MigrationFileOption {
  static final Path DEFAULT_FILE = Path.of("migration.yaml");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "YAML file with the options of 'migrate run' as keys, without the leading dashes; options on the command line take precedence")
  private Optional<Path> config = Optional.empty();

  /** Returns the file of the option, or else {@code otherwise} if that exists. */
  Optional<Path> find(Optional<Path> otherwise) {
    return config.or(() -> otherwise.filter(Files::exists));
  }

  /**
   * Sets the options that the command line has left out, and returns what the file says about them
   * and the others. Fails with all mistakes of the file, each with its line.
   */
  @CanIgnoreReturnValue
  static Map<String, Object> read(Path file, CommandSpec command) {
    SettingsErrors mistakes = new SettingsErrors(file);
    SettingsGroup settings = SettingsGroup.of(new YamlFile(file), mistakes);
    Map<String, Object> values = SettingsFile.fill(command, settings);
    // One file serves all commands, so the options that only a run has are checked too.
    SettingsFile.fill(CommandSpec.forAnnotatedObject(new MigrateRunCommand()), settings);
    settings.checkNames();
    mistakes.check();
    return values;
  }
}
