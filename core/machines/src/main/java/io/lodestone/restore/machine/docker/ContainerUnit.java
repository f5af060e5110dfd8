package io.lodestone.restore.machine.docker;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.engine.ComposeService;
import io.lodestone.restore.machine.docker.engine.DockerContainer;
import io.lodestone.restore.machine.docker.engine.InspectedContainer;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The systemd unit that starts a container. Immutable.
 *
 * @param line its command that does so, without quotes and with a space after each word
 * @param creates whether it also creates a container that is missing
 * @param stopsProject whether it runs {@code compose down} or {@code stop} when it ends
 * @param restarts whether systemd starts it again when it ends
 */
record ContainerUnit(
    UnitFile file, String line, boolean creates, boolean stopsProject, boolean restarts) {
  /** These would change which program runs, or which engine it calls. */
  private static final Pattern NOT_FOR_COMPOSE =
      Pattern.compile("LD_.*|PYTHON.*|PATH|HOME|DOCKER_(HOST|CONTEXT|CONFIG)");

  /** Prefers a unit that runs it in the foreground. */
  static Optional<ContainerUnit> of(MachineScan scan, String name, Optional<ComposeService> compose)
      throws IOException {
    Machine machine = scan.machine();
    List<ContainerUnit> found = new ArrayList<>();
    for (UnitFile unit :
        (scan.named().isPresent() ? new MachineScan(machine, Optional.empty()) : scan).units()) {
      for (String line : dockerCommands(machine, unit)) {
        if ((runsContainer(line, name) && !isDetached(line))
            || compose.filter(service -> runsProject(line, unit, service)).isPresent()) {
          found.add(read(machine, unit, line));
        }
      }
    }
    return found.stream().min(Comparator.comparing(unit -> !unit.isForeground()));
  }

  static Optional<ContainerUnit> of(Machine machine, DockerContainer container) throws IOException {
    return of(new MachineScan(machine, Optional.empty()), container.name(), container.compose());
  }

  private static ContainerUnit read(Machine machine, UnitFile unit, String line)
      throws IOException {
    String before =
        UnitFile.option(machine, unit.name(), "ExecStartPre") + " " + dockerCommands(machine, unit);
    String after =
        UnitFile.option(machine, unit.name(), "ExecStop")
            + " "
            + UnitFile.option(machine, unit.name(), "ExecStopPost");
    return new ContainerUnit(
        unit,
        line,
        before.matches(".*docker (container )?(run|create) .*"),
        after.matches(".*docker[ -]compose( .*)? (down|stop)\\b.*"),
        !"no".equals(Iterables.getLast(UnitFile.option(machine, unit.name(), "Restart"), "no")));
  }

  /** Returns the variables that a container's unit gives to Compose. */
  static Map<String, String> variables(Machine machine, DockerContainer container)
      throws IOException {
    return Maps.filterKeys(
        of(machine, container).map(unit -> unit.file().environment()).orElse(Map.of()),
        name -> !NOT_FOR_COMPOSE.matcher(name).matches());
  }

  String name() {
    return file.name();
  }

  /** If so, it ends with what it runs, and systemd may then start that again. */
  boolean isForeground() {
    return !isDetached(line);
  }

  private static boolean isDetached(String line) {
    return line.matches(".* (-[it]*d[it]*|--detach|--wait) .*");
  }

  /** Whether it starts and stops none of the project's other services. */
  boolean runsOnly(ComposeService service, Set<String> others) {
    return !stopsProject && namesOnly(service, others);
  }

  private boolean namesOnly(ComposeService service, Set<String> others) {
    String arguments = line.substring(line.lastIndexOf(" up ") + " up".length());
    return arguments
            .replaceAll(" --(exit-code-from|attach|no-attach|scale) \\S+", "")
            .contains(" " + service.service() + " ")
        && others.stream().noneMatch(other -> arguments.contains(" " + other + " "));
  }

  /** Whether the end of this service's container makes it stop the other services. */
  boolean stopsOthersWith(ComposeService service, Set<String> others) {
    return isForeground()
        && (line.matches(".* --(abort-on-container-\\w+|exit-code-from) .*")
            || (stopsProject && namesOnly(service, others)));
  }

  /**
   * Whether the unit must be stopped to keep etcd down. If not, the project's other services go on.
   *
   * @param others their containers
   */
  boolean mustStopWithEtcd(
      ComposeService service, boolean etcdRuns, List<InspectedContainer> others) {
    Set<String> names = Set.copyOf(Lists.transform(others, InspectedContainer::composeService));
    // Once all services have ended for lack of etcd, systemd would start it on half-swapped data.
    boolean goesOn =
        others.stream()
            .anyMatch(other -> other.isRunning() && (!etcdRuns || !restarts || other.restarts()));
    return !goesOn || namesOnly(service, names) || stopsOthersWith(service, names);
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
            || line.matches(".* " + Pattern.quote(service.directory()) + "/?[ ;].*")
            || service.files().stream().anyMatch(line::contains));
  }
}
