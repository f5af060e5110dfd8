package io.lodestone.restore.machine.docker.engine;

import com.google.common.base.Splitter;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.units.StartFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The service of a Compose project that a container was created from. Paths are absolute.
 * Immutable.
 *
 * @param environmentFiles those that Compose was given for the variables in its files
 */
public record ComposeService(
    String project,
    String service,
    String directory,
    List<String> files,
    List<String> environmentFiles) {
  /** Matches the key with its value, in any of the forms that Compose accepts. */
  private static final Pattern ENV_FILE =
      Pattern.compile("env_file:(.*+(?:\\s++(?:-|required:).*+)*+)");

  public ComposeService {
    Stream.of(project, service, directory).forEach(Objects::requireNonNull);
    files = List.copyOf(files);
    environmentFiles = List.copyOf(environmentFiles);
  }

  /**
   * Returns the existing files that are known without asking Compose, which may not be installed.
   * {@code ComposeProject} has all.
   */
  public List<String> namedFiles(Machine machine) throws IOException {
    List<String> names = new ArrayList<>(withOverride(machine).files());
    names.addAll(environmentFiles);
    names.add(".env");
    for (String file : files) {
      ENV_FILE
          .matcher(machine.text(file).orElse(""))
          .results()
          .forEach(
              value ->
                  names.addAll(
                      Splitter.onPattern("[\\s\\x00\\[\\],\"']+").splitToList(value.group(1))));
    }
    return names.stream()
        .map(name -> Path.of(directory).resolve(name).normalize().toString())
        .filter(path -> StartFiles.isLasting(machine, path))
        .distinct()
        .toList();
  }

  /** Adds an override file that came after the container, and that a plain {@code up} reads. */
  public ComposeService withOverride(Machine machine) {
    Stream<String> overrides =
        files.size() == 1 && files.get(0).matches(".*/(docker-)?compose\\.ya?ml")
            ? Stream.of("compose", "docker-compose")
                .flatMap(name -> Stream.of(name + ".override.yml", name + ".override.yaml"))
                .map(name -> Path.of(files.get(0)).resolveSibling(name).toString())
                .filter(path -> StartFiles.isLasting(machine, path))
                .limit(1)
            : Stream.empty();
    List<String> all = Stream.concat(files.stream(), overrides).toList();
    return new ComposeService(project, service, directory, all, environmentFiles);
  }

  /** Returns the options that select the project, with its paths mapped. */
  public List<String> options(UnaryOperator<String> paths) {
    List<String> words =
        new ArrayList<>(
            List.of("--project-name", project, "--project-directory", paths.apply(directory)));
    files.forEach(file -> words.addAll(List.of("--file", paths.apply(file))));
    environmentFiles.forEach(file -> words.addAll(List.of("--env-file", paths.apply(file))));
    return words;
  }

  /** Creates the container with its networks and volumes, and starts nothing. */
  public void create(DockerEngine engine, Map<String, String> variables)
      throws IOException, InterruptedException {
    run(engine, variables, "up", "--no-start", "--no-deps", service);
  }

  public void build(DockerEngine engine, Map<String, String> variables)
      throws IOException, InterruptedException {
    run(engine, variables, "build", service);
  }

  private void run(DockerEngine engine, Map<String, String> variables, String... arguments)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(options(UnaryOperator.identity()));
    words.addAll(List.of(arguments));
    Map<String, String> all = new HashMap<>(variables);
    all.put("PWD", directory);
    engine.compose(words, all);
  }
}
