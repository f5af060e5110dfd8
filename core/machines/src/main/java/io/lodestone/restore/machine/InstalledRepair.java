package io.lodestone.restore.machine;

import com.google.common.collect.Streams;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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

  /** Finds the units that have the drop-in, or have started unchecked. */
  public static List<InstalledRepair> on(Machine machine) throws IOException {
    return Streams.concat(
            machine.list(RepairUnit.FOLDER).stream(),
            UnitFile.names(machine).stream(),
            ContainerWatcher.watchedOn(machine).stream())
        .map(name -> new InstalledRepair(machine, name.replaceFirst("\\.d$", "")))
        .distinct()
        .filter(repair -> repair.hasDropIn() || repair.wasSkipped())
        .toList();
  }

  private boolean hasDropIn() {
    return machine.find(RepairUnit.FOLDER + etcdUnit + RepairUnit.DROP_IN).isPresent()
        || isWatched();
  }

  private boolean isWatched() {
    return machine.find(RepairUnit.FOLDER + ContainerWatcher.dropIn(etcdUnit)).isPresent();
  }

  private boolean wasSkipped() {
    return machine.find(RepairUnit.RUNTIME_DIRECTORY + etcdUnit + ".unchecked").isPresent();
  }

  /** Fails with a hint unless the repair would run now. Starts its program, but checks no data. */
  public void requireWorking(SettingsCheck settings) throws IOException, InterruptedException {
    if (hasDropIn()) {
      String name = isWatched() ? ContainerWatcher.unitOf(etcdUnit) : RepairUnit.nameFor(etcdUnit);
      UnitFile unit =
          UnitFile.read(machine, name).orElseThrow(() -> reinstall(name + " is missing or masked"));
      requireProgram(unit);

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
    requireLastCheckRan();
  }

  void requireLastCheckRan() {
    if (wasSkipped()) {
      String unit =
          machine.find(RepairUnit.FOLDER + RepairUnit.nameFor(etcdUnit)).isPresent()
              ? RepairUnit.nameFor(etcdUnit)
              : etcdUnit;
      throw new LodestoneException(
          "the last check of " + etcdUnit + " could not run",
          "see 'journalctl -u "
              + unit
              + "', fix the cause, and run 'systemctl restart "
              + unit
              + "'");
    }
  }

  private void requireProgram(UnitFile unit) throws IOException, InterruptedException {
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
    if (Files.isDirectory(lib.resolve("jvm")) && Files.notExists(lib.resolve(RepairUnit.GUARD))) {
      throw reinstall(
          launcher + " is an earlier build, which does not tell its own failure from damaged data");
    }
    requireStart(launcher, unit);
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
