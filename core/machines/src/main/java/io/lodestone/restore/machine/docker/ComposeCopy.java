package io.lodestone.restore.machine.docker;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.engine.ComposeService;
import io.lodestone.restore.machine.os.YamlNode;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.root.RootPrograms;
import io.lodestone.restore.root.Workspace;
import io.lodestone.settings.YamlFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Runs {@code compose config} on a private copy of a project, to learn which files it reads.
 *
 * <p>No version of Compose lists the files of {@code include} and {@code extends}, but each names a
 * file that it cannot open. So the copy starts almost empty, and gets each file that Compose
 * misses. Absolute paths in the copied files are moved below the copy, and Compose gets none of
 * this process's variables. Nothing outside the given machine's files can therefore satisfy it, and
 * the check needs no right to make a namespace. Confined to one thread.
 */
@NullMarked
final class ComposeCopy implements Closeable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int MAX_FILES = 200;
  private static final long MAX_FILE_BYTES = 1 << 20;

  /** The first slash of an absolute path. Moving a container's own path too does no harm here. */
  private static final Pattern ABSOLUTE = Pattern.compile("(?<=^|[\\s\"'\\[,=-])/(?=[\\w.$])");

  private static final Pattern END_OF_PATH = Pattern.compile("[\"':\\s]|$");

  private final Machine machine;
  private final List<String> program;
  private final Map<String, String> variables;
  private final Workspace workspace;
  private final Path root;
  private final Set<String> files = new TreeSet<>();

  /**
   * What Compose has said.
   *
   * @param model empty if it has failed
   * @param missing the file for whose lack it has failed
   * @param errors may have secrets
   */
  record Answer(Optional<YamlNode> model, Optional<String> missing, String errors) {}

  private ComposeCopy(
      Machine machine, List<String> program, Map<String, String> variables, Workspace workspace)
      throws IOException {
    this.machine = machine;
    this.program = program;
    this.variables = variables;
    this.workspace = workspace;
    this.root = workspace.path().toRealPath().resolve("root");
  }

  /**
   * @param program the words that start Compose
   * @param variables those that the project's unit gives it
   */
  static ComposeCopy open(
      Machine machine, List<String> program, Path scratch, Map<String, String> variables)
      throws IOException {
    return new ComposeCopy(machine, program, variables, Workspace.temporary(scratch, "compose"));
  }

  /** Returns the machine's paths of the files that were copied. */
  Set<String> files() {
    return Set.copyOf(files);
  }

  /** Copies a file if the machine has it. */
  void add(String path) throws IOException {
    Optional<Path> file = machine.find(path).filter(any -> StartFiles.isLasting(machine, path));
    if (file.isEmpty() || Files.size(file.get()) > MAX_FILE_BYTES || !files.add(path)) {
      return;
    }
    // Latin-1 keeps every byte as it is.
    String text = Files.readString(file.get(), StandardCharsets.ISO_8859_1);
    RootFiles.createDirectories(Machine.below(root, path + "/.."));
    RootFiles.append(Machine.below(root, path), moved(text).getBytes(StandardCharsets.ISO_8859_1));
    if (path.matches(".*\\.(ya?ml|json)")) {
      add(Path.of(path).resolveSibling(".env").toString()); // Compose would not miss it.
    }
  }

  private String moved(String text) {
    return ABSOLUTE.matcher(text).replaceAll(Matcher.quoteReplacement(root + "/"));
  }

  /** Returns what a path in Compose's output stands for; empty if it is no path of the copy. */
  Optional<String> pathOnMachine(String path) {
    return path.startsWith(root + "/")
        ? Optional.of(Path.of(path.substring(root.toString().length())).normalize().toString())
        : Optional.empty();
  }

  /** Repeats the command until it succeeds, or misses no further file that the machine has. */
  Answer config(ComposeService service, List<String> arguments)
      throws IOException, InterruptedException {
    while (true) {
      Answer answer = run(service, arguments);
      int before = files.size();
      if (answer.model().isEmpty() && before < MAX_FILES) {
        for (String path : pathsIn(answer.errors())) {
          add(path);
        }
      }
      if (files.size() == before) {
        return answer;
      }
    }
  }

  private Answer run(ComposeService service, List<String> arguments)
      throws IOException, InterruptedException {
    Path directory = RootFiles.createDirectories(Machine.below(root, service.directory()));
    List<String> command = new ArrayList<>(program);
    command.addAll(service.options(path -> Machine.below(root, path).toString()));
    command.add("config");
    command.addAll(arguments);
    Path output = workspace.path().resolve("output.yaml");
    Path errors = workspace.path().resolve("errors");
    ProcessBuilder builder =
        RootPrograms.isolated(command)
            .directory(directory.toFile())
            .redirectErrorStream(false)
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile());
    setVariables(builder.environment(), directory);
    if (awaitEnd(builder.start()) != 0) {
      String text = new String(Files.readAllBytes(errors), StandardCharsets.UTF_8);
      return new Answer(Optional.empty(), missingIn(text), text);
    }
    try {
      YamlNode model = new YamlNode(new YamlFile(output).values());
      return new Answer(Optional.of(model), Optional.empty(), "");
    } catch (LodestoneException e) {
      // The parser's message may quote a secret.
      return new Answer(Optional.empty(), Optional.empty(), "");
    }
  }

  private void setVariables(Map<String, String> environment, Path directory) {
    String home = System.getProperty("user.home");
    variables.forEach((name, value) -> environment.put(name, moved(value)));
    environment.put("PWD", directory.toString());
    environment.put("HOME", Machine.below(root, home).toString());
    // The plugin may be installed there.
    environment.put(
        "DOCKER_CONFIG", System.getenv().getOrDefault("DOCKER_CONFIG", home + "/.docker"));
    environment.put("DOCKER_HOST", "unix:///dev/null");
    environment.put("COMPOSE_EXPERIMENTAL_GIT_REMOTE", "false");
    environment.put("COMPOSE_EXPERIMENTAL_OCI_REMOTE", "false");
  }

  private static int awaitEnd(Process process) throws IOException, InterruptedException {
    try {
      process.getOutputStream().close();
      return process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) ? process.exitValue() : -1;
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /** A path may have spaces, so this returns each one with every end that it may have. */
  private List<String> pathsIn(String errors) {
    List<String> paths = new ArrayList<>();
    for (MatchResult rest :
        Pattern.compile(Pattern.quote(root.toString()) + "(?=(/.*))")
            .matcher(errors)
            .results()
            .toList()) {
      END_OF_PATH
          .matcher(rest.group(1))
          .results()
          .map(end -> rest.group(1).substring(0, end.start()))
          .filter(path -> !path.contains("\0"))
          .forEach(path -> paths.add(Path.of(path).normalize().toString()));
    }
    return paths;
  }

  private Optional<String> missingIn(String errors) {
    Pattern absent =
        Pattern.compile(
            Pattern.quote(root.toString()) + "(/[^:'\"\\n]*?)(?:: no such file|'|$)",
            Pattern.MULTILINE);
    List<String> paths =
        absent
            .matcher(errors)
            .results()
            .map(found -> Path.of(found.group(1)).normalize().toString())
            .filter(path -> machine.find(path).isEmpty())
            .toList();
    return paths.isEmpty() ? Optional.empty() : Optional.of(paths.get(paths.size() - 1));
  }

  @Override
  public void close() throws IOException {
    workspace.close();
  }
}
