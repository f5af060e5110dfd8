package io.lodestone.restore.machine.units;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.os.NamedPaths;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds what a unit needs to start, beyond the {@link StartFiles} of its command. Stateless. */
@NullMarked
public final class UnitNeeds {
  /** A person installs these, with the units that suit their release. */
  private static final Pattern CONTAINER_RUNTIME =
      Pattern.compile("(docker|containerd|crio|cri-docker|podman)\\..*");

  private UnitNeeds() {}

  /** Returns its other commands' scripts, its credentials, and the local services it requires. */
  public static List<String> files(Machine machine, String unit) throws IOException {
    Set<String> files = ownFiles(machine, unit);
    for (UnitFile required : requiredServices(machine, unit)) {
      files.addAll(StartFiles.of(machine, required));
      files.addAll(ownFiles(machine, required.name()));
    }
    return files.stream().filter(path -> StartFiles.isLasting(machine, path)).toList();
  }

  private static List<UnitFile> requiredServices(Machine machine, String unit) throws IOException {
    List<UnitFile> services = new ArrayList<>();
    for (String line : options(machine, unit, "Requires", "Requisite", "BindsTo")) {
      for (String name : line.split("\\s+", -1)) {
        if (name.endsWith(".service") && !CONTAINER_RUNTIME.matcher(name).matches()) {
          UnitFile.read(machine, name)
              .filter(one -> one.files().get(0).startsWith(UnitFile.FOLDER))
              .ifPresent(services::add);
        }
      }
    }
    return services;
  }

  /** Returns its other commands, and the text of its {@link #files}. It may have secrets. */
  public static String preparationText(Machine machine, String unit) throws IOException {
    List<String> texts = new ArrayList<>(otherCommands(machine, unit));
    for (String path : files(machine, unit)) {
      texts.add(machine.text(path).orElse(""));
    }
    return String.join("\n", texts);
  }

  private static Set<String> ownFiles(Machine machine, String unit) throws IOException {
    Set<String> files = new TreeSet<>();
    for (String command : otherCommands(machine, unit)) {
      StartFiles.addNamed(machine, command.replaceFirst("^[-@:+!]+", ""), files);
    }
    for (String credential : options(machine, unit, "LoadCredential")) {
      Optional.of(credential.replaceFirst("^[^:]*:", ""))
          .filter(NamedPaths::isPath)
          .ifPresent(files::add);
    }
    return files;
  }

  /** Returns the programs of its other commands that must succeed, unless every system has them. */
  public static List<String> programs(Machine machine, String unit) throws IOException {
    return otherCommands(machine, unit).stream()
        .map(command -> command.replaceFirst("^[@:+!]+", "").replaceFirst("\\s.*", ""))
        .filter(path -> path.matches("(?!(/usr)?/(s?bin|lib|libexec)/)/[\\w@+./-]+"))
        .toList();
  }

  /** Lodestone's launcher is a script that a recovery must not set back. */
  private static List<String> otherCommands(Machine machine, String unit) throws IOException {
    return options(machine, unit, "ExecCondition", "ExecStartPre", "ExecStartPost").stream()
        .filter(command -> !command.contains("lodestone"))
        .toList();
  }

  private static List<String> options(Machine machine, String unit, String... names)
      throws IOException {
    List<String> values = new ArrayList<>();
    for (String name : names) {
      values.addAll(UnitFile.option(machine, unit, name));
    }
    return values;
  }
}
