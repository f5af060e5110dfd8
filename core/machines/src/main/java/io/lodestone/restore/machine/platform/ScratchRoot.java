package io.lodestone.restore.machine.platform;

import io.lodestone.repository.files.EnabledUnitsNote;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.root.RootPrograms;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A private folder into which a recovery has put a machine's kept files, as it would on a bare
 * machine. Immutable.
 *
 * @param restored has only those files, and no program that can run
 * @param tools the machine whose programs judge them; often not the one that was backed up
 */
@NullMarked
public record ScratchRoot(Machine restored, Machine tools) {
  private static final String ANALYZER = "systemd-analyze";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** The other lines are about programs and units that come with packages, or may quote secrets. */
  private static final Pattern REFUSED =
      Pattern.compile("(?m)^Unit (\\S+) (has a bad unit file setting|is masked)\\.$");

  /** Returns what systemd and the platform's own tools find wrong. Starts nothing. */
  public List<StartProblem> verify(
      Platform platform, Installation installation, List<KeptFile> kept)
      throws IOException, InterruptedException {
    Set<String> units = new TreeSet<>(EnabledUnitsNote.in(kept).units());
    for (Service service : installation.services()) {
      if (service instanceof SystemdService own) {
        units.add(own.unit());
      }
    }
    List<StartProblem> problems = new ArrayList<>(verifyUnits(units));
    problems.addAll(platform.verify(this, installation));
    return problems;
  }

  /** Before release 250, systemd rejects these options, and so finds no problem. */
  private List<StartProblem> verifyUnits(Set<String> units)
      throws IOException, InterruptedException {
    if (units.isEmpty() || tools.program(ANALYZER).filter(RootPrograms::isTrusted).isEmpty()) {
      return List.of();
    }
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "verify",
                "--root=" + restored.root().toAbsolutePath(),
                "--man=no",
                "--generators=no",
                "--recursive-errors=no",
                "--"));
    arguments.addAll(units);
    Machine.Outcome outcome =
        tools.run(
            Optional.of(TIMEOUT),
            Map.of("SYSTEMD_LOG_TARGET", "console", "SYSTEMD_COLORS", "0"),
            ANALYZER,
            arguments.toArray(String[]::new));
    return REFUSED
        .matcher(outcome.output())
        .results()
        .map(
            line ->
                new StartProblem(
                    "systemd refuses the kept "
                        + line.group(1)
                        + " of "
                        + restored.hostName()
                        + ": it "
                        + line.group(2),
                    "run 'systemd-analyze verify " + line.group(1) + "' there, and correct it"))
        .toList();
  }
}
