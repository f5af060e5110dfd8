package io.lodestone.restore.machine.docker;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.docker.engine.ComposeService;
import io.lodestone.restore.machine.docker.engine.DockerContainer;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.docker.engine.InspectedContainer;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.UnitNeeds;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the files from which etcd's container is created again, and judges whether they suffice.
 * They are its Compose project, its unit, or else its {@link ContainerDefinition}. Immutable.
 */
@NullMarked
record ContainerFiles(Machine machine, DockerContainer container) {
  private static final Path SCRATCH = Path.of(System.getProperty("java.io.tmpdir"));

  /** Returns those that are found without asking Compose. */
  List<String> named(InspectedContainer found, Optional<ContainerUnit> unit) throws IOException {
    Set<String> files =
        new LinkedHashSet<>(container.mountedFiles(machine, found.launch().command()));
    if (container.compose().isPresent()) {
      files.addAll(container.compose().get().namedFiles(machine));
    }
    if (unit.isPresent()) {
      files.addAll(StartFiles.of(machine, unit.get().file()));
      files.addAll(UnitNeeds.files(machine, unit.get().name()));
    }
    return List.copyOf(files);
  }

  /**
   * Returns all of them, and writes the definition if no other file creates the container.
   *
   * @param known the result while the engine or Compose cannot tell
   */
  List<String> record(List<String> known) throws IOException, InterruptedException {
    DockerEngine engine = new DockerEngine(machine);
    Optional<InspectedContainer> found = engine.inspect(container.name());
    if (found.isEmpty()) {
      return known;
    }
    ContainerImage.record(found.get(), engine);
    Optional<ContainerUnit> unit = ContainerUnit.of(machine, container);
    Set<String> files = new LinkedHashSet<>(named(found.get(), unit));
    String definition = ContainerDefinition.pathOf(container.name());
    if (container.compose().isEmpty() && unit.filter(ContainerUnit::creates).isEmpty()) {
      ContainerDefinition.of(found.get(), engine).save(machine, container.name());
      files.add(definition);
      return List.copyOf(files);
    }
    RootFiles.deleteIfExists(machine.resolve(definition));
    if (container.compose().isPresent()) {
      Optional<ComposeProject> project = project();
      project.ifPresent(resolved -> files.addAll(resolved.files()));
      if (project.filter(resolved -> !resolved.services().isEmpty()).isEmpty()) {
        files.addAll(known);
      }
    }
    return List.copyOf(files);
  }

  /** Empty unless the container has one, and Compose is installed. */
  Optional<ComposeProject> project() throws IOException, InterruptedException {
    return ComposeProject.resolve(machine, machine, SCRATCH, container);
  }

  /** Whether they create it on the same directory. Compose gives an anonymous volume a new name. */
  boolean canCreate(String dataDirectory) throws IOException {
    Optional<ContainerDefinition> definition = definition();
    if (definition.isPresent()) {
      return !definition.get().needsOtherContainer();
    }
    return !DockerContainer.isAnonymousVolume(dataDirectory)
        && (ContainerUnit.of(machine, container).filter(ContainerUnit::creates).isPresent()
            || container
                .compose()
                .filter(
                    service ->
                        service.files().stream().allMatch(file -> machine.find(file).isPresent()))
                .isPresent());
  }

  Optional<ContainerDefinition> definition() throws IOException {
    return container.compose().isPresent()
        ? Optional.empty()
        : ContainerDefinition.read(machine, container.name());
  }

  /** Backups of earlier builds have only the definition. */
  Optional<ContainerImage> image() throws IOException {
    Optional<ContainerImage> recorded = ContainerImage.read(machine, container.name());
    return recorded.isPresent() ? recorded : definition().map(ContainerDefinition::image);
  }

  /** Returns why the running engine could not create the container now. */
  List<StartProblem> problemsOfCreation() throws IOException, InterruptedException {
    DockerEngine engine = new DockerEngine(machine);
    Optional<ContainerImage> image =
        definition().map(ContainerDefinition::image).filter(one -> one.digest().isEmpty());
    if (image.isPresent()
        && image.get().findIn(engine).isEmpty()
        && engine.find("image", image.get().name()).isEmpty()) {
      return List.of(
          new StartProblem(
              machine.hostName()
                  + " lacks the image "
                  + image.get().name()
                  + ", which came from no registry",
              "build it or load it, and run the command again"));
    }
    // Other refusals may be due to variables that this command has, and the check has not.
    return project().flatMap(ComposeProject::missing).map(this::lackOf).stream().toList();
  }

  /** Asks Compose whether the machine's files alone give it the project. */
  List<StartProblem> verify(Machine tools) throws IOException, InterruptedException {
    Optional<ComposeProject> project =
        ComposeProject.resolve(machine, tools, machine.root(), container);
    if (project.isEmpty()) {
      return List.of();
    }
    ComposeService service = container.compose().orElseThrow();
    List<StartProblem> problems = new ArrayList<>();
    project.get().missing().ifPresent(path -> problems.add(lackOf(path)));
    project.get().missingMounts().forEach(path -> problems.add(lackOf(path)));
    Optional<String> refusal = project.get().refusal().or(() -> difference(project.get(), service));
    if (refusal.isPresent()) {
      problems.add(
          new StartProblem(
              "Compose cannot create container "
                  + container.name()
                  + " from the kept files of "
                  + machine.hostName()
                  + ": "
                  + refusal.get(),
              "put the project's variables into "
                  + service.directory()
                  + "/.env, keep all its files on the machine, and check it there with 'sudo docker compose config --quiet'"));
    }
    return problems;
  }

  /** A variable of the shell that first ran Compose is in no file. */
  private Optional<String> difference(ComposeProject project, ComposeService service) {
    if (!project.services().isEmpty() && !project.services().contains(service.service())) {
      return Optional.of("the project no longer has the service " + service.service());
    }
    // A start script may give an empty variable a default, which the record then has.
    return InstallationRecord.read(machine, container.name())
        .filter(record -> !record.observed())
        .stream()
        .flatMap(record -> record.launch().variables().entrySet().stream())
        .filter(set -> !set.getValue().isEmpty() && project.emptyVariables().contains(set.getKey()))
        .map(set -> "no file has the value of " + set.getKey())
        .sorted()
        .findFirst();
  }

  private StartProblem lackOf(String path) {
    return new StartProblem(
        "the Compose project of container "
            + container.name()
            + " on "
            + machine.hostName()
            + " needs "
            + path
            + ", which is not among the kept files",
        "put that file in place, or remove it from the project");
  }
}
