package io.lodestone.restore.machine.docker;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.engine.ComposeService;
import io.lodestone.restore.machine.docker.engine.DockerContainer;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.os.YamlNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A project as {@code compose config} resolves it from one machine's files. Immutable.
 *
 * @param files the existing ones that Compose reads, or that a service mounts singly
 * @param missing the file for whose lack Compose refuses the project
 * @param missingMounts the secrets and configs that a service uses, and the machine lacks
 * @param refusal why else Compose refuses the project; quotes none of its files
 * @param services empty if Compose refuses the project
 * @param others describes the folders, volumes and builds that the other services use
 * @param emptyVariables those of etcd's service that have no value
 * @param image the one that etcd's service names
 * @param buildsImage whether etcd's service has a build section
 */
@NullMarked
record ComposeProject(
    Set<String> files,
    Optional<String> missing,
    List<String> missingMounts,
    Optional<String> refusal,
    List<String> services,
    Set<String> others,
    Set<String> emptyVariables,
    Optional<String> image,
    boolean buildsImage) {
  private static final Pattern UNSET = Pattern.compile("required variable (\\w+) is missing");

  /**
   * Changes nothing, and does not call the engine. Empty if Compose is not installed.
   *
   * @param tools the machine whose Compose is asked
   * @param scratch where a private copy of the files lies for a moment
   */
  static Optional<ComposeProject> resolve(
      Machine machine, Machine tools, Path scratch, DockerContainer container)
      throws IOException, InterruptedException {
    Optional<List<String>> program =
        container.compose().isPresent() ? new DockerEngine(tools).findCompose() : Optional.empty();
    if (program.isEmpty()) {
      return Optional.empty();
    }
    ComposeService service = container.compose().orElseThrow();
    try (ComposeCopy copy =
        ComposeCopy.open(
            machine,
            tools.commandOf(program.get()),
            scratch,
            ContainerUnit.variables(machine, container))) {
      for (String file : service.namedFiles(machine)) {
        copy.add(file);
      }
      return Optional.of(resolve(machine, copy, service));
    }
  }

  private static ComposeProject resolve(Machine machine, ComposeCopy copy, ComposeService service)
      throws IOException, InterruptedException {
    ComposeCopy.Answer answer = copy.config(service, List.of());
    if (answer
        .model()
        .filter(model -> !servicesIn(model).contains(service.service()))
        .isPresent()) {
      // Naming a service turns its profile on.
      ComposeCopy.Answer named = copy.config(service, List.of(service.service()));
      answer = named.model().isPresent() || named.missing().isPresent() ? named : answer;
    }
    YamlNode model = answer.model().orElse(new YamlNode(Map.of()));
    List<String> missingMounts =
        secretsAndConfigs(model)
            .flatMap(path -> copy.pathOnMachine(path).stream())
            .filter(path -> !path.matches("(/var)?/run/.*") && machine.find(path).isEmpty())
            .distinct()
            .toList();

    List<YamlNode> models = new ArrayList<>(List.of(model));
    ComposeService overridden = service.withOverride(machine);
    if (!overridden.equals(service)) {
      copy.config(overridden, List.of()).model().ifPresent(models::add);
    }
    // Only these forms show optional environment files. The first fails on a variable in the path
    // of an included file, and older versions lack the second.
    for (String form : List.of("--no-interpolate", "--no-env-resolution")) {
      copy.config(overridden, List.of(form)).model().ifPresent(models::add);
    }
    Set<String> files = new TreeSet<>(copy.files());
    models.stream()
        .flatMap(one -> Stream.concat(secretsAndConfigs(one), pathsOfServices(one)))
        .flatMap(path -> copy.pathOnMachine(path).stream())
        .filter(path -> DockerContainer.isKeptWhenMounted(machine, path))
        .forEach(files::add);
    YamlNode own = model.get("services").get(service.service());
    YamlNode environment = own.get("environment");
    return new ComposeProject(
        files,
        answer.missing(),
        missingMounts,
        answer.model().isEmpty() && answer.missing().isEmpty()
            ? Optional.of(reason(answer.errors()))
            : Optional.empty(),
        servicesIn(model),
        others(model, service, copy, files),
        Set.copyOf(
            environment.names().stream()
                .filter(name -> environment.get(name).text().isEmpty())
                .toList()),
        Optional.of(own.get("image").text()).filter(image -> !image.isEmpty()),
        own.names().contains("build"));
  }

  /** Compose's own message may quote a line of an environment file. */
  private static String reason(String errors) {
    Matcher unset = UNSET.matcher(errors);
    if (unset.find()) {
      return "no file sets the variable " + unset.group(1);
    }
    return errors.contains("remote resource")
        ? "it includes a remote file, which is not kept"
        : "'docker compose config' fails on it";
  }

  private static List<String> servicesIn(YamlNode model) {
    return model.get("services").names();
  }

  /** Compose accepts a project without these, and then fails to create the container. */
  private static Stream<String> secretsAndConfigs(YamlNode model) {
    return Stream.of("secrets", "configs")
        .flatMap(
            kind ->
                servicesIn(model).stream()
                    .flatMap(name -> entries(model.get("services").get(name), kind, "source"))
                    .map(used -> model.get(kind).get(used).get("file").text()));
  }

  private static Stream<String> pathsOfServices(YamlNode model) {
    return servicesIn(model).stream()
        .map(model.get("services")::get)
        .flatMap(
            service ->
                Stream.concat(
                    Stream.of("env_file", "label_file")
                        .flatMap(key -> entries(service, key, "path")),
                    mountSources(service)));
  }

  private static Stream<String> mountSources(YamlNode service) {
    return entries(service, "volumes", "source").map(mount -> mount.replaceFirst(":.*", ""));
  }

  /** Returns a list's entries in the short syntax, and one field of those in the long syntax. */
  private static Stream<String> entries(YamlNode service, String list, String field) {
    return service.get(list).items().stream().map(item -> item.text() + item.get(field).text());
  }

  private static Set<String> others(
      YamlNode model, ComposeService own, ComposeCopy copy, Set<String> files) {
    Set<String> others = new TreeSet<>();
    for (String name : servicesIn(model)) {
      YamlNode service = model.get("services").get(name);
      copy.pathOnMachine(service.get("build").get("context").text())
          .ifPresent(context -> others.add("the build context " + context));
      if (!name.equals(own.service())) {
        for (String source : mountSources(service).toList()) {
          if (model.get("volumes").names().contains(source)) {
            others.add("the volume " + source);
          }
          copy.pathOnMachine(source)
              .filter(path -> !files.contains(path) && !DockerContainer.isOfSystem(path))
              .ifPresent(others::add);
        }
      }
    }
    return others;
  }
}
