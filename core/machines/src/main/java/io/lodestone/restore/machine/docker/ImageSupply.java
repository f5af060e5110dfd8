package io.lodestone.restore.machine.docker;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.engine.ComposeService;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.util.Optional;

/**
 * Gives the engine the image of a container that is gone, so that its creation does not fail after
 * etcd's data were moved. Immutable.
 */
record ImageSupply(ContainerFiles files, DockerEngine engine) {
  static LodestoneException refusal(Machine machine, String image, String reason) {
    return new LodestoneException(
        machine.hostName() + " lacks the image " + image + ", and cannot get it: " + reason,
        "pull, load or build it there, and run the command again");
  }

  /** Creates no container, and may be repeated. Fails with a hint. */
  void fetch() throws IOException, InterruptedException {
    engine.requireRunning();
    if (engine.inspect(files.container().name()).isPresent()) {
      return;
    }
    Optional<ContainerImage> recorded = files.image();
    if (files.container().compose().isPresent()) {
      fetchForCompose(files.container().compose().get(), recorded);
    } else if (recorded.isPresent() && files.definition().isPresent()) {
      String unused = recorded.get().fetch(engine);
    } else if (recorded.isPresent() && unitNeeds(recorded.get().name())) {
      fetchByName(recorded.get().name(), recorded);
    }
  }

  /** A unit may name another image by now, or get it in a way of its own. */
  private boolean unitNeeds(String image) throws IOException {
    Optional<ContainerUnit> unit = ContainerUnit.of(files.machine(), files.container());
    return unit.isPresent()
        && (unit.get().line() + " ").contains(" " + image + " ")
        && UnitFile.option(files.machine(), unit.get().name(), "ExecStartPre").stream()
            .noneMatch(step -> step.matches(".*\\b(build|load|import|login)\\b.*"));
  }

  private void fetchForCompose(ComposeService service, Optional<ContainerImage> recorded)
      throws IOException, InterruptedException {
    Optional<ComposeProject> project = files.project();
    Optional<String> name =
        project.flatMap(ComposeProject::image).or(() -> recorded.map(ContainerImage::name));
    if (project.filter(ComposeProject::buildsImage).isEmpty()) {
      if (name.isPresent()) {
        fetchByName(name.get(), recorded);
      }
    } else if (name.isEmpty() || engine.find("image", name.get()).isEmpty()) {
      build(service, name.orElse("of service " + service.service()), recorded);
    }
  }

  /** A bare machine has no build context, but the image may have been pushed. */
  private void build(ComposeService service, String name, Optional<ContainerImage> recorded)
      throws IOException, InterruptedException {
    if (recorded.filter(image -> image.inRegistry() && image.name().equals(name)).isPresent()) {
      fetchByName(name, recorded);
      return;
    }
    try {
      service.build(engine, ContainerUnit.variables(files.machine(), files.container()));
    } catch (LodestoneException e) {
      // Compose's own message may quote a line of an environment file.
      throw refusal(files.machine(), name, "'docker compose build' fails");
    }
  }

  /** Prefers the image that ran, since the name may stand for another release by now. */
  private void fetchByName(String name, Optional<ContainerImage> recorded)
      throws IOException, InterruptedException {
    if (engine.find("image", name).isPresent()) {
      return;
    }
    if (recorded.filter(image -> image.name().equals(name)).isPresent()) {
      String reference = recorded.get().fetch(engine);
      if (!name.contains("@")) {
        engine.run("tag", "--", reference, name);
        return;
      }
    }
    Optional<String> failure = engine.pull(name);
    if (failure.isPresent()) {
      throw refusal(files.machine(), name, failure.get());
    }
  }
}
