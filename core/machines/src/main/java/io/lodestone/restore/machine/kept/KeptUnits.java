package io.lodestone.restore.machine.kept;

import io.lodestone.repository.files.EnabledUnitsNote;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognizes systemd's units and drop-ins among a machine's kept files. Stateless. */
public final class KeptUnits {

  private static final Pattern UNIT_FILE =
      Pattern.compile(".*/systemd/system/([^/]+\\.(?:service|timer|socket))(\\.d/[^/]+\\.conf)?");
  private static final Pattern FORCES_NEW_CLUSTER =
      Pattern.compile("(?im)^[^#;\\n]*force[-_]new[-_]cluster(?!=[\"']?(?:f|0|$))");
  private static final Pattern FLAGS_VARIABLE = Pattern.compile("Environment *= *\"?(\\w+)=\"?-.*");

  private KeptUnits() {}

  /** Returns the unit whose file or drop-in has this path. */
  public static Optional<String> unitOf(String path) {
    Matcher file = UNIT_FILE.matcher(path);
    return file.matches() ? Optional.of(file.group(1)) : Optional.empty();
  }

  public static boolean isDropIn(String path) {
    return unitOf(path).isPresent() && path.endsWith(".conf");
  }

  /** As a plain file, an alias such as Debian's etcd2.service would look like a second member. */
  public static boolean isAlias(KeptFile file, FileSetNotes notes) {
    return file.path().endsWith(".service")
        && notes
            .linkTarget(file.path())
            .filter(target -> !Machine.baseName(target).equals(Machine.baseName(file.path())))
            .isPresent();
  }

  /** Whether this is a drop-in with which etcd leaves its cluster, as after a repair by hand. */
  public static boolean forcesNewCluster(KeptFile file) {
    return isDropIn(file.path()) && FORCES_NEW_CLUSTER.matcher(file.text()).find();
  }

  /** Returns the units that read these files at a boot. Static pods count as the kubelet's. */
  public static Set<String> startedWith(Collection<String> paths) {
    return paths.stream()
        .flatMap(
            path ->
                path.startsWith(StaticPod.MANIFESTS)
                    ? Stream.of(StaticPod.KUBELET)
                    : unitOf(path).stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Notes which units of these files are enabled. A unit whose file is lost keeps its earlier
   * state.
   */
  public static EnabledUnitsNote noteEnabled(
      Machine machine, Collection<String> paths, EnabledUnitsNote earlier) throws IOException {
    Set<String> enabled = enabledOn(machine);
    paths.stream()
        .filter(path -> !isDropIn(path) && machine.find(path).isEmpty())
        .flatMap(path -> unitOf(path).stream())
        .filter(earlier.units()::contains)
        .forEach(enabled::add);
    return new EnabledUnitsNote(startedWith(paths).stream().filter(enabled::contains).toList());
  }

  /** Reads the links that {@code systemctl enable} makes, which outlast a deleted unit file. */
  public static Set<String> enabledOn(Machine machine) throws IOException {
    Set<String> units = new TreeSet<>();
    for (String name : machine.list(UnitFile.FOLDER)) {
      if (name.endsWith(".wants") || name.endsWith(".requires")) {
        units.addAll(machine.list(UnitFile.FOLDER + name));
      }
    }
    return units;
  }

  /**
   * Returns the lines of a unit and its drop-ins that still count. An empty assignment resets the
   * earlier ones, and a variable with flags counts only if the command uses it.
   */
  static String effectiveText(Collection<KeptFile> files) {
    List<String> lines = new ArrayList<>();
    files.stream()
        .sorted(
            Comparator.comparing((KeptFile file) -> isDropIn(file.path()))
                .thenComparing(file -> Machine.baseName(file.path())))
        .flatMap(
            file ->
                file.text()
                    .replaceAll("(?m)^[ \\t]*[#;].*\\R?", "")
                    .replaceAll("\\\\\\R", " ")
                    .lines())
        .map(line -> line.strip().replaceFirst("^(\\w+) +=", "$1="))
        .forEachOrdered(
            line -> {
              if (line.matches("\\w+=")) {
                lines.removeIf(earlier -> earlier.startsWith(line));
              } else {
                lines.add(line);
              }
            });
    String command =
        lines.stream().filter(line -> line.startsWith("ExecStart=")).collect(Collectors.joining());
    lines.removeIf(
        line -> {
          Matcher variable = FLAGS_VARIABLE.matcher(line);
          return !command.isEmpty() && variable.matches() && !command.contains(variable.group(1));
        });
    return String.join("\n", lines);
  }
}
