package io.lodestone.cli.hint;

import io.lodestone.api.FileFailures;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Completes the hint for a failure of a file with the option that chooses the file's place. */
@NullMarked
public final class FileHints {
  private static final List<String> SCRATCH_OPTIONS = List.of("--spool-dir", "--work-dir");

  private FileHints() {}

  public static String of(Exception failure, CommandSpec command) {
    String hint = FileFailures.hint(failure);
    Optional<Path> file = FileFailures.fileOf(failure);
    Optional<String> option = file.flatMap(path -> optionWith(path, command));
    if (option.isPresent()) {
      return hint + " (" + option.get() + ")";
    }
    Path temporary = absolute(System.getProperty("java.io.tmpdir"));
    return file.filter(path -> path.equals(temporary) || temporary.equals(path.getParent()))
            .isPresent()
        ? "temporary files need a writable "
            + temporary
            + " with free space: mount a volume there, or choose another directory ("
            + scratchOption(command)
            + ")"
        : hint;
  }

  /** Returns the given option whose path is the file, or a directory above it. */
  private static Optional<String> optionWith(Path file, CommandSpec command) {
    return command.options().stream()
        .filter(option -> List.of(option.auxiliaryTypes()).contains(Path.class))
        .filter(option -> paths(option).anyMatch(file::startsWith))
        .map(OptionSpec::longestName)
        .findFirst();
  }

  /** Some files go to the system's temporary directory although the command has named another. */
  private static String scratchOption(CommandSpec command) {
    return command.options().stream()
        .filter(option -> option.originalStringValues().isEmpty())
        .map(OptionSpec::longestName)
        .filter(SCRATCH_OPTIONS::contains)
        .findFirst()
        .orElse("LODESTONE_JAVA_OPTS=-Djava.io.tmpdir=DIR");
  }

  private static Stream<Path> paths(OptionSpec option) {
    return option.originalStringValues().stream().map(FileHints::absolute);
  }

  private static Path absolute(String path) {
    return Path.of(path).toAbsolutePath().normalize();
  }
}
