package io.lodestone.restore.machine.docker;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.docker.engine.ComposeService;
import io.lodestone.restore.machine.docker.engine.DockerContainer;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.docker.engine.InspectedContainer;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Stops etcd's container for good, and nothing else of its project. A plan and the run both begin
 * with {@link #plan}. Immutable.
 *
 * @param unit the one that runs the container in the foreground
 * @param others the other services that this unit runs
 */
@NullMarked
record ContainerRetirement(
    Machine machine,
    Installation installation,
    DockerContainer container,
    Optional<ContainerUnit> unit,
    Set<String> others) {
  /** etcd refuses a data directory that has this name beside {@code member}, and opens no file. */
  private static final String BLOCKER = "proxy";

  /** Changes nothing. Fails with a hint if other services would end with etcd. */
  static ContainerRetirement plan(
      Machine machine, Installation installation, DockerContainer container)
      throws IOException, InterruptedException {
    Optional<ContainerUnit> unit =
        ContainerUnit.of(machine, container).filter(ContainerUnit::isForeground);
    Set<String> others = new TreeSet<>();
    if (unit.isPresent() && container.compose().isPresent()) {
      ComposeService service = container.compose().get();
      new DockerEngine(machine)
          .otherServices(service)
          .forEach(other -> others.add(other.composeService()));
      new ContainerFiles(machine, container)
          .project()
          .ifPresent(project -> others.addAll(project.services()));
      others.remove(service.service());
      if (unit.get().runsOnly(service, others)) {
        others.clear();
      }
      if (!others.isEmpty() && unit.get().stopsOthersWith(service, others)) {
        throw new LodestoneException(
            unit.get().name()
                + " on "
                + machine.hostName()
                + " would stop "
                + String.join(", ", others)
                + " when etcd's container ends",
            "let it run 'docker compose up' for all services, without --abort-on-container-exit or the like; then restart it, and run the command again");
      }
    }
    return new ContainerRetirement(machine, installation, container, unit, others);
  }

  private Optional<String> unitToDisable() {
    return unit.filter(any -> others.isEmpty()).map(ContainerUnit::name);
  }

  /** Returns what the user must know and do, if the project goes on without etcd. */
  Optional<StartProblem> warning() {
    if (container.compose().isEmpty() || unitToDisable().isPresent()) {
      return Optional.empty();
    }
    String goesOn =
        unit.map(one -> ", and " + one.name() + " goes on with " + String.join(", ", others))
            .orElse("");
    return Optional.of(
        new StartProblem(
            "on "
                + machine.hostName()
                + ", only container "
                + container.name()
                + " is stopped"
                + goesOn
                + ". If Compose starts it again, it fails on purpose, so a service that waits for its health stays down",
            "after the finish, remove the service "
                + container.compose().get().service()
                + " and each depends_on of it from the compose file"));
  }

  /** May be repeated. */
  void run() throws IOException, InterruptedException {
    DockerEngine engine = new DockerEngine(machine);
    engine.requireRunning();
    ContainerWatcher.remove(machine, container.name());
    RootFiles.deleteIfExists(machine.resolve(ContainerWatcher.restartFile(container.name())));
    if (engine.inspect(container.name()).isPresent()) {
      engine.run("update", "--restart=no", "--", container.name());
    }
    if (container.compose().isPresent()) {
      blockStart();
    }
    if (unitToDisable().isPresent()) {
      new Systemctl(machine).disable(unitToDisable().get());
      new Systemctl(machine).stop(unitToDisable().get());
    }
    if (engine.inspect(container.name()).filter(InspectedContainer::isRunning).isPresent()) {
      engine.run("stop", "--", container.name());
    }
  }

  /** Each {@code compose up}, as at a boot, starts the container again, or creates it anew. */
  private void blockStart() throws IOException {
    if (Files.isDirectory(machine.resolve(installation.dataDirectory()))) {
      RootFiles.write(
          machine.resolve(installation.dataDirectory() + "/" + BLOCKER),
          """
          A migration by Lodestone has retired this member. etcd does not start while this file exists.
          The data in the folder 'member' are unchanged, and out of date.
          """,
          RootFiles.PUBLIC);
    }
  }
}
