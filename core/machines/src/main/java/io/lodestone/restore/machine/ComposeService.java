package io.lodestone.restore.machine;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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

  /** Returns the existing files that Compose reads. It needs those of the other services too. */
  List<String> neededFiles(Machine machine) throws IOException {
    List<String> names = new ArrayList<>(files);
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

  /** Creates the container with its networks and volumes, and starts nothing. */
  void create(DockerEngine engine) throws IOException, InterruptedException {
    List<String> words =
        new ArrayList<>(List.of("--project-name", project, "--project-directory", directory));
    files.forEach(file -> words.addAll(List.of("--file", file)));
    environmentFiles.forEach(file -> words.addAll(List.of("--env-file", file)));
    words.addAll(List.of("up", "--no-start", "--no-deps", service));
    engine.compose(words);
  }
}
