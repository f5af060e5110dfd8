package io.lodestone.cli.migrate;

import io.lodestone.migrate.MigrationBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Lets the commands on a migration find the file that {@code migrate init} has written. Stateless.
 */
@NullMarked
public final class DefaultMigrationFile {
  static final Path FILE = Path.of("migration.yaml");

  private static final Set<String> COMMANDS =
      Set.of("plan", "run", "status", "cutover", "rollback", "finish", "abort");
  private static final Pattern NEEDS_NO_FILE =
      Pattern.compile("(--(config|dir|(to-)?endpoints|help|help-all|version)|-[hV])(=.*)?");

  private DefaultMigrationFile() {}

  /** Adds {@code --config} if the folder has that file, and the arguments name no migration. */
  public static String[] addTo(Path folder, String... arguments) {
    if (arguments.length < 2
        || !arguments[0].equals("migrate")
        || !COMMANDS.contains(arguments[1])
        || Stream.of(arguments).anyMatch(NEEDS_NO_FILE.asMatchPredicate())
        || Files.notExists(folder.resolve(FILE))) {
      return arguments;
    }
    if (arguments[1].equals("status")
        && Files.exists(folder.resolve(MigrationBuilder.DEFAULT_DIRECTORY))) {
      return arguments; // It has always shown that directory.
    }
    List<String> line = new ArrayList<>(List.of(arguments));
    line.addAll(2, List.of("--config", folder.resolve(FILE).toString()));
    return line.toArray(String[]::new);
  }
}
