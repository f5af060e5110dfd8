package io.lodestone.restore.machine.repair;

import com.google.common.collect.Streams;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.ContainerWatcher;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.kept.KeptRepair;
import io.lodestone.restore.machine.systemd.RepairUnit;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The automatic repair of a unit or container, as any release or a person has installed it.
 * Immutable.
 */
@NullMarked
public record InstalledRepair(Machine machine, String etcdUnit) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_ERROR_BYTES = 300;
  private static final String SYSTEMD_PATH =
      "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  /**
   * Returns the endpoints in the agent's settings. Fails with a hint unless a repair could use
   * those.
   */
  public interface SettingsCheck {
    List<String> require(Path file, Optional<String> cluster, Map<String, String> variables)
        throws IOException;
  }

  /**
   * A program that has started, with all that decides whether it does.
   *
   * @param modified the times of its launcher, its folder and its Java
   */
  public record Start(Path launcher, Map<String, String> variables, List<FileTime> modified) {
    @Override
    public String toString() {
      return launcher.toString(); // The variables may be secret.
    }
  }

  /** Finds the members that have the drop-in, should have it, or have started unchecked. */
  public static List<InstalledRepair> on(Machine machine) throws IOException {
    List<String> declared = declaredOn(machine);
    return Streams.concat(
            machine.list(UnitFile.FOLDER).stream(),
            UnitFile.names(machine).stream(),
            ContainerWatcher.watchedOn(machine).stream(),
            declared.stream())
        .map(name -> new InstalledRepair(machine, name.replaceFirst("\\.d$", "")))
        .distinct()
        .filter(
            repair ->
                repair.hasDropIn()
                    || RepairUnit.wasSkipped(machine, repair.etcdUnit)
                    || declared.contains(repair.etcdUnit))
        .toList();
  }

  /**
   * Returns the members that a repair's unit names. Units of builds up to 94ec5324 name none, since
   * deleting the drop-in was the way to turn those off.
   */
  private static List<String> declaredOn(Machine machine) throws IOException {
    List<String> members = new ArrayList<>();
    for (String name : machine.list(UnitFile.FOLDER)) {
      if (KeptRepair.isUnit(UnitFile.FOLDER + name) && name.endsWith(".service")) {
        members.addAll(UnitFile.option(machine, name, RepairUnit.MEMBER_OPTION));
      }
    }
    return members;
  }

  private boolean hasDropIn() {
    return machine.find(UnitFile.FOLDER + etcdUnit + UnitFile.REPAIR_DROP_IN).isPresent()
        || machine.find(UnitFile.FOLDER + ContainerWatcher.dropIn(etcdUnit)).isPresent();
  }

  private boolean isWatched() {
    return Stream.of(ContainerWatcher.dropIn(etcdUnit), ContainerWatcher.unitOf(etcdUnit))
        .anyMatch(file -> machine.find(UnitFile.FOLDER + file).isPresent());
  }

  /** Returns the name of the unit that runs the repair. */
  public String unitName() {
    return isWatched() ? ContainerWatcher.unitOf(etcdUnit) : RepairUnit.nameFor(etcdUnit);
  }

  /** Returns the cluster of the agent's settings that the repair uses, if its unit names one. */
  public Optional<String> cluster() throws IOException {
    return UnitFile.read(machine, unitName())
        .flatMap(unit -> EtcdSettings.flags(unit.command()).get("cluster"));
  }

  /**
   * Fails with a hint unless the repair would run now. Starts its program, but checks no data.
   *
   * @param started the programs that need not be started again; this adds to them
   */
  public void requireWorking(SettingsCheck settings, Set<Start> started)
      throws IOException, InterruptedException {
    if (hasDropIn() || declaredOn(machine).contains(etcdUnit)) {
      String name = unitName();
      UnitFile unit =
          UnitFile.read(machine, name).orElseThrow(() -> reinstall(name + " is missing or masked"));
      requireStartedByDropIn();
      requireProgram(unit, started);

      EtcdSettings flags = EtcdSettings.flags(unit.command());
      List<String> endpoints =
          flags.get("config").isPresent()
              ? settings.require(
                  machine.resolve(flags.get("config").get()),
                  flags.get("cluster"),
                  unit.environment())
              : List.of();
      Installation member =
          new InstallationFinder(machine).forCluster(endpoints).find(Optional.of(etcdUnit));
      if (isWatched() && !ContainerWatcher.isWatching(machine, unit, member)) {
        throw reinstall(name + " is not running, or guards another data directory");
      }
    }
    RepairUnit.requireLastCheckRan(machine, etcdUnit);
  }

  private void requireStartedByDropIn() throws IOException {
    String dropIn =
        UnitFile.FOLDER
            + (isWatched()
                ? ContainerWatcher.dropIn(etcdUnit)
                : etcdUnit + UnitFile.REPAIR_DROP_IN);
    List<String> starters =
        isWatched()
            ? machine.text(dropIn).stream().toList()
            : UnitFile.option(machine, etcdUnit, "ExecStartPre");
    if (starters.stream().noneMatch(line -> line.contains(unitName()))) {
      throw new LodestoneException(
              "nothing starts it, since " + dropIn + " is missing, masked or overridden",
              "to turn it off for good, delete that file and "
                  + UnitFile.FOLDER
                  + unitName()
                  + ". Otherwise install it again")
          .remediedBy(RecoveryRemedy.INSTALL_REPAIR);
    }
  }

  private void requireProgram(UnitFile unit, Set<Start> started)
      throws IOException, InterruptedException {
    int subcommand = unit.command().indexOf("recover");
    if (subcommand < 1) {
      throw reinstall(unit.name() + " does not run the check");
    }
    for (String file : unit.command().subList(0, subcommand)) {
      if (file.startsWith("/") && machine.find(file).isEmpty()) {
        throw reinstall(file + " is missing");
      }
    }
    Path launcher = machine.resolve(unit.command().get(subcommand - 1)).toRealPath();
    Path lib = launcher.resolveSibling("lib");
    Path java = Path.of(unit.environment().getOrDefault("JAVA_HOME", "/usr"), "bin", "java");
    List<FileTime> modified = new ArrayList<>();
    for (Path file : List.of(launcher, lib, java)) {
      if (Files.exists(file)) {
        modified.add(Files.getLastModifiedTime(file));
      }
    }
    Start start = new Start(launcher, unit.environment(), modified);
    if (!started.contains(start) || !Files.isExecutable(launcher)) {
      requireStart(launcher, unit);
      started.add(start);
    }
  }

  private static void requireStart(Path launcher, UnitFile unit)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(launcher.toString(), "recover", "--help")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.environment().clear();
    builder.environment().put("PATH", SYSTEMD_PATH);
    builder.environment().putAll(unit.environment());
    String hint =
        "correct Java, or the variables that 'systemctl cat " + unit.name() + "' leads to";
    if (!Files.isExecutable(launcher)) {
      throw new LodestoneException(launcher + " is not executable", "run 'chmod +x' on it");
    }
    Process process = builder.start();
    try {
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new LodestoneException(launcher + " does not start within a minute", hint);
      }
      if (process.exitValue() != 0) {
        // Java echoes its options in a line with "Picked up", and they may hold a password.
        String reason =
            new String(process.getErrorStream().readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.contains("Picked up") && !line.startsWith("warning:"))
                .findFirst()
                .orElse("exit code " + process.exitValue());
        throw new LodestoneException(launcher + " does not start: " + reason, hint);
      }
    } finally {
      process.destroyForcibly();
    }
  }

  private static LodestoneException reinstall(String reason) {
    return new LodestoneException(reason, "install it again")
        .remediedBy(RecoveryRemedy.INSTALL_REPAIR);
  }
}
