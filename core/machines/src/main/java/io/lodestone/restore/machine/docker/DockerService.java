package io.lodestone.restore.machine.docker;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.docker.engine.DockerContainer;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.docker.engine.InspectedContainer;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A Docker container. If a unit runs it, that unit stops and starts it. Immutable. */
@JsonTypeName("docker")
public record DockerService(DockerContainer container, boolean wanted) implements Service {
  @Override
  public String name() {
    return container.name();
  }

  @Override
  public String describe() {
    String others =
        container
            .compose()
            .map(
                service -> ", with every service of project " + service.project() + " that it runs")
            .orElse("");
    return "container "
        + name()
        + container.unit().map(unit -> " (" + unit + others + ")").orElse("");
  }

  @Override
  public boolean hasOwnNetwork() {
    return !container.hostNetwork();
  }

  private Optional<SystemdService> unit() {
    return container.unit().map(unit -> new SystemdService(unit, Optional.empty(), wanted));
  }

  @Override
  public void stop(Machine machine) throws IOException, InterruptedException {
    DockerEngine engine = new DockerEngine(machine);
    engine.requireRunning();
    if (unit().isPresent()) {
      unit().get().stop(machine);
    }
    if (engine.inspect(name()).filter(InspectedContainer::isRunning).isPresent()) {
      engine.run("stop", "--", name());
    }
  }

  /**
   * Creates the container first if it was removed. A new volume adopts the files in its directory.
   */
  @Override
  public void start(Machine machine) throws IOException, InterruptedException {
    DockerEngine engine = new DockerEngine(machine);
    Optional<ContainerDefinition> definition = new ContainerFiles(machine, container).definition();
    if (definition.isPresent()) {
      create(engine, definition.get());
    }
    if (unit().isPresent()) {
      unit().get().start(machine);
      return;
    }
    engine.requireRunning();
    if (engine.inspect(name()).isEmpty() && container.compose().isPresent()) {
      createMountedFolders(machine);
      container.compose().get().create(engine, ContainerUnit.variables(machine, container));
    }
    requireSameMounts(engine);
    engine.run("start", "--", name());
  }

  private void create(DockerEngine engine, ContainerDefinition definition)
      throws IOException, InterruptedException {
    engine.requireRunning();
    if (engine.inspect(name()).isEmpty()) {
      new ImageSupply(new ContainerFiles(engine.machine(), container), engine).fetch();
      createMountedFolders(engine.machine());
      definition.create(engine, name());
    }
    Optional<InspectedContainer> created = engine.inspect(name()).filter(definition::isUnstarted);
    if (created.isPresent()) {
      definition.connect(engine, created.get());
    }
  }

  /**
   * Docker does so for {@code --volume}, but refuses a {@code --mount} or a subpath without one.
   */
  private void createMountedFolders(Machine machine) throws IOException {
    for (String source : container.ownSources()) {
      if (Files.notExists(machine.resolve(source), LinkOption.NOFOLLOW_LINKS)
          && !source.endsWith("/_data")) { // A new volume gets the owner and files of the image.
        RootFiles.createOpenDirectories(machine.resolve(source));
      }
    }
  }

  /** A compose file may depend on variables of the shell in which it was first used. */
  private void requireSameMounts(DockerEngine engine) throws IOException, InterruptedException {
    Optional<InspectedContainer> present = engine.inspect(name());
    List<DockerContainer.Mount> expected =
        container.mounts().stream()
            .filter(
                mount ->
                    mount
                        .source()
                        .filter(path -> !DockerContainer.isAnonymousVolume(path))
                        .isPresent())
            .toList();
    if (present.isEmpty() || !present.get().mounts(engine).containsAll(expected)) {
      throw new LodestoneException(
          describe() + " is missing or has other mounts than planned, so it was not started",
          "create it with "
              + expected.stream()
                  .map(mount -> mount.source().orElseThrow() + " at " + mount.target())
                  .collect(Collectors.joining(", "))
              + ", and run the command again to resume");
    }
  }

  @Override
  public String recentLog(Machine machine) throws IOException, InterruptedException {
    return unit().isPresent()
        ? unit().get().recentLog(machine)
        : new DockerEngine(machine).recentLog(name());
  }

  @Override
  public String logCommand() {
    return unit().map(Service::logCommand).orElse("docker logs " + name());
  }

  @Override
  public List<String> command(Machine machine) {
    return InstallationRecord.read(machine, name())
        .map(InstallationRecord::command)
        .orElse(List.of());
  }
}
