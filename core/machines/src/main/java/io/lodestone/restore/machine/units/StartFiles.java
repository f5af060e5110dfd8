package io.lodestone.restore.machine.units;

import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the files that decide what a unit starts. Stateless. */
public final class StartFiles {
  private static final int MAX_SCRIPT_BYTES = 256 << 10;
  private static final int MAX_FILES = 64;

  /** An absolute path, after the shell's command that reads variables from it, if there is one. */
  private static final Pattern NAMED =
      Pattern.compile("((?<![^\\s;&|])(?:\\.|source)\\s+[\"']?)?(?<![\\w/.}-])(/[\\w@+./-]+)");

  private static final Pattern TEMPORARY = Pattern.compile("/(dev|proc|sys|run|var/run)/.*");

  /** The system's tools and shell libraries change with updates, and say nothing about etcd. */
  private static final Pattern OF_SYSTEM = Pattern.compile("(?!.*etcd)(/usr)?/(s?bin|lib)/.*");

  private StartFiles() {}

  /**
   * Returns its unit files, environment files and scripts, and what those scripts run or source.
   */
  public static List<String> of(Machine machine, UnitFile unit) throws IOException {
    return named(machine, unit).stream().filter(path -> isLasting(machine, path)).toList();
  }

  /** The same, with those that do not exist or do not last. */
  public static Set<String> named(Machine machine, UnitFile unit) throws IOException {
    Set<String> files = new TreeSet<>(unit.files());
    files.removeIf(path -> path.endsWith(UnitFile.REPAIR_DROP_IN));
    files.addAll(unit.environmentFiles());
    if (runsScript(machine, unit)) {
      addScript(machine, unit.command().get(0), files);
    } else if (unit.program().endsWith("sh") && unit.subcommand().startsWith("/")) {
      addScript(machine, unit.subcommand(), files);
    }
    if (!unit.launch().runsEtcd()) {
      addNamed(machine, String.join(" ", unit.command()), files);
    }
    return files;
  }

  public static boolean runsScript(Machine machine, UnitFile unit) throws IOException {
    return !unit.command().isEmpty() && smallText(machine, unit.command().get(0)).startsWith("#!");
  }

  private static void addScript(Machine machine, String path, Set<String> files)
      throws IOException {
    if (files.size() < MAX_FILES && files.add(Path.of(path).normalize().toString())) {
      addNamed(machine, smallText(machine, path).replaceAll("(?m)^[ \\t]*#.*", ""), files);
    }
  }

  /** Adds the scripts that a command or script runs or sources. */
  static void addNamed(Machine machine, String script, Set<String> files) throws IOException {
    for (MatchResult named : NAMED.matcher(script).results().toList()) {
      String path = named.group(2);
      if (!OF_SYSTEM.matcher(path).matches()
          && (named.group(1) != null || smallText(machine, path).startsWith("#!"))) {
        addScript(machine, path, files);
      }
    }
  }

  /** Whether this is a regular file that survives a reboot. */
  public static boolean isLasting(Machine machine, String path) {
    return !TEMPORARY.matcher(path).matches()
        && machine.find(path).filter(Files::isRegularFile).isPresent();
  }

  private static String smallText(Machine machine, String path) throws IOException {
    Optional<Path> file = machine.find(path).filter(Files::isReadable);
    return isLasting(machine, path)
            && file.isPresent()
            && Files.size(file.get()) <= MAX_SCRIPT_BYTES
        ? machine.text(path).orElse("")
        : "";
  }
}
