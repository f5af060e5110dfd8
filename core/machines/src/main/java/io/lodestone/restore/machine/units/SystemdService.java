package io.lodestone.restore.machine.units;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.os.Systemctl;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A unit of systemd. Immutable.
 *
 * @param afterStop a program that ends what the unit leaves running
 */
@JsonTypeName("systemd")
public record SystemdService(String unit, Optional<String> afterStop, boolean wanted)
    implements Service {

  public static SystemdService found(Machine machine, String unit, Optional<String> afterStop)
      throws IOException, InterruptedException {
    return new SystemdService(unit, afterStop, new Systemctl(machine).isActive(unit));
  }

  @Override
  public String name() {
    return unit;
  }

  @Override
  public boolean runsInstalledProgram() {
    return true;
  }

  @Override
  public String describe() {
    return unit + afterStop.map(program -> " and its pods (" + program + ")").orElse("");
  }

  @Override
  public void stop(Machine machine) throws IOException, InterruptedException {
    new Systemctl(machine).stop(unit);
    if (afterStop.isPresent()) {
      // RKE2's script reads no settings, and finds the pods only through this variable.
      Optional<UnitFile> file = UnitFile.read(machine, unit);
      Map<String, String> variables =
          file.isEmpty()
              ? Map.of()
              : Map.of("RKE2_DATA_DIR", ServerSettings.dataDirectory(machine, file.get()));
      machine.run(variables, afterStop.get()).requireSuccess();
    }
  }

  /** Starts a unit whose file is new, now and with each start of the machine. */
  public void enableAndStart(Machine machine) throws IOException, InterruptedException {
    new Systemctl(machine).reload();
    new Systemctl(machine).run("enable", "--now", "--", unit);
  }

  /** A member reports that it has started only once it has a quorum, so this must not wait. */
  @Override
  public void start(Machine machine) throws IOException, InterruptedException {
    new Systemctl(machine).reload();
    // This lifts the limit on restarts, and fails harmlessly for a unit that has not failed.
    Machine.Outcome unused = new Systemctl(machine).attempt("reset-failed", "--", unit);
    new Systemctl(machine).run("start", "--no-block", "--", unit);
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

  /** Restarts a unit if it runs, so that it reads its changed files. */
  public static void restartIfActive(Machine machine, String unit)
      throws IOException, InterruptedException {
    if (found(machine, unit, Optional.empty()).wanted()) {
      new Systemctl(machine).reload();
      new Systemctl(machine).run("restart", "--", unit);
    }
  }
}
