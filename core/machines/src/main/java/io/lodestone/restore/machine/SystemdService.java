package io.lodestone.restore.machine;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A unit of systemd. Immutable.
 *
 * @param afterStop a program that ends what the unit leaves running
 */
public record SystemdService(String unit, Optional<String> afterStop, boolean wanted)
    implements Service {
  private static final String SYSTEMCTL = "systemctl";

  /** The exit code for a unit whose file is not put back yet. */
  private static final int NOT_LOADED = 5;

  static SystemdService found(Machine machine, String unit, Optional<String> afterStop)
      throws IOException, InterruptedException {
    boolean wanted =
        machine.hasProgram(SYSTEMCTL)
            && machine
                .run(SYSTEMCTL, "is-active", "--", unit)
                .output()
                .strip()
                .matches("activ.*|reloading");
    return new SystemdService(unit, afterStop, wanted);
  }

  @Override
  public String describe() {
    return unit + afterStop.map(program -> " and its pods (" + program + ")").orElse("");
  }

  @Override
  public void stop(Machine machine) throws IOException, InterruptedException {
    Machine.Outcome stopped = machine.run(SYSTEMCTL, "stop", "--", unit);
    if (stopped.exitCode() != NOT_LOADED) {
      stopped.requireSuccess();
    }
    if (afterStop.isPresent()) {
      // RKE2's script reads no settings, and finds the pods only through this variable.
      Optional<UnitFile> file = UnitFile.read(machine, unit);
      Map<String, String> variables =
          file.isEmpty()
              ? Map.of()
              : Map.of("RKE2_DATA_DIR", DistributionSettings.dataDirectory(machine, file.get()));
      machine.run(variables, afterStop.get()).requireSuccess();
    }
  }

  /** Starts a unit whose file is new, now and with each start of the machine. */
  public void enableAndStart(Machine machine) throws IOException, InterruptedException {
    machine.run(SYSTEMCTL, "daemon-reload").requireSuccess();
    machine.run(SYSTEMCTL, "enable", "--now", "--", unit).requireSuccess();
  }

  /** A member reports that it has started only once it has a quorum, so this must not wait. */
  @Override
  public void start(Machine machine) throws IOException, InterruptedException {
    machine.run(SYSTEMCTL, "daemon-reload").requireSuccess();
    // This lifts the limit on restarts, and fails harmlessly for a unit that has not failed.
    Machine.Outcome unused = machine.run(SYSTEMCTL, "reset-failed", "--", unit);
    machine.run(SYSTEMCTL, "start", "--no-block", "--", unit).requireSuccess();
  }

  @Override
  public String recentLog(Machine machine) throws IOException, InterruptedException {
    String log =
        machine.hasProgram("journalctl")
            ? machine
                .run(
                    "journalctl",
                    "--quiet",
                    "--no-pager",
                    "--output=cat",
                    "--lines=15",
                    "--unit=" + unit)
                .output()
                .strip()
            : "";
    return log.isEmpty() ? "the journal has no entries; see 'systemctl status " + unit + "'" : log;
  }

  @Override
  public List<String> command(Machine machine) throws IOException {
    return UnitFile.read(machine, unit).map(UnitFile::command).orElse(List.of());
  }

  /**
   * Returns the unit's options and variables, whose values may be secret. Leaves out its command,
   * its description, and what automatic repair has added.
   */
  public Map<String, String> options(Machine machine) throws IOException {
    return UnitFile.options(machine, unit);
  }

  /** Restarts a unit if it runs, so that it reads its changed files. */
  public static void restartIfActive(Machine machine, String unit)
      throws IOException, InterruptedException {
    if (found(machine, unit, Optional.empty()).wanted()) {
      machine.run(SYSTEMCTL, "daemon-reload").requireSuccess();
      machine.run(SYSTEMCTL, "restart", "--", unit).requireSuccess();
    }
  }
}
