package io.lodestone.restore.machine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the systemd unit that runs a container in the foreground, and would restart it after a
 * stop. Stateless.
 */
final class ContainerUnit {
  private ContainerUnit() {}

  static Optional<UnitFile> of(MachineScan scan, String name, Optional<ComposeService> compose)
      throws IOException {
    Machine machine = scan.machine();
    for (UnitFile unit :
        (scan.named().isPresent() ? new MachineScan(machine, Optional.empty()) : scan).units()) {
      for (String line : dockerCommands(machine, unit)) {
        if (runsContainer(line, name)
            || compose.filter(service -> runsProject(line, unit, service)).isPresent()) {
          return Optional.of(unit);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns those of the unit or its script, without quotes and with a space after each word. */
  private static List<String> dockerCommands(Machine machine, UnitFile unit) throws IOException {
    String text =
        StartFiles.runsScript(machine, unit) ? machine.text(unit.command().get(0)).orElse("") : "";
    text += "\n" + String.join(" ", unit.command());
    for (Map.Entry<String, String> variable : unit.environment().entrySet()) {
      text =
          text.replaceAll(
              "\\$\\{?" + Pattern.quote(variable.getKey()) + "\\b}?",
              Matcher.quoteReplacement(variable.getValue()));
    }
    return text.replace("\\\n", " ")
        .lines()
        .filter(line -> line.contains("docker") && !line.strip().startsWith("#"))
        .map(line -> (line + " ").replaceAll("[\\s=\"']+", " "))
        .filter(line -> !line.matches(".* (-[it]*d[it]*|--detach|--wait) .*"))
        .toList();
  }

  private static boolean runsContainer(String line, String name) {
    return line.matches(
        ".*docker (container )?(run( .*)? --name|start (-a|--attach)) "
            + Pattern.quote(name)
            + " .*");
  }

  private static boolean runsProject(String line, UnitFile unit, ComposeService service) {
    return line.matches(".*docker[ -]compose( .*)? up .*")
        && (Path.of(unit.workingDirectory()).equals(Path.of(service.directory()))
            || service.files().stream().anyMatch(line::contains));
  }
}
