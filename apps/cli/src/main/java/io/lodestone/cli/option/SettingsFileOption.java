package io.lodestone.cli.option;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --config}, which names a {@link SettingsFile} with a command's own options. */
public final class SettingsFileOption {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      preprocessor = SettingsFile.class,
      description =
          "YAML file with these options as keys, without the leading dashes; options that"
              + " follow it take precedence")
  @SuppressWarnings("UnusedVariable") // its preprocessor puts what the file says in its place
  private Optional<Path> config = Optional.empty();
}
