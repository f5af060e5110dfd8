package io.lodestone.restore.machine.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ObjectArrays;
import io.lodestone.api.LodestoneException;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Calls the system's Docker engine through its command line. It is never a remote or rootless one,
 * whose paths and users are not this machine's. Immutable.
 */
public record DockerEngine(Machine machine) {
  private static final String PROGRAM = "docker";
  private static final String SOCKET = "/run/docker.sock";
  private static final String AS_JSON = "--format={{json .}}";
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

  /** Compose may have to pull the image. */
  private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(15);

  /** Does not connect, since that makes systemd start an engine that was stopped. */
  public boolean isRunning() throws IOException {
    boolean usesOther =
        machine.root().equals(Path.of("/"))
            && !System.getenv().getOrDefault("DOCKER_HOST", "").matches("|unix://(/var)?" + SOCKET);
    return !usesOther
        && Files.exists(machine.resolve(SOCKET))
        && machine.hasProgram(PROGRAM)
        && hasDaemon();
  }

  /** An engine inside a container has a second process id, and does not count. */
  private boolean hasDaemon() throws IOException {
    for (long id : machine.processes("dockerd", List.of())) {
      if (machine
          .text("/proc/" + id + "/status")
          .filter(status -> !status.matches("(?s).*NSpid:\t\\d+\t.*"))
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  public void requireRunning() throws IOException {
    if (!isRunning()) {
      throw new LodestoneException(
          "Docker does not run on " + machine.hostName() + ", or DOCKER_HOST names another engine",
          "install Docker with Compose, start it, and run the command again without DOCKER_HOST");
    }
  }

  /**
   * Returns the containers that no orchestrator manages, also stopped ones; none unless this user
   * may ask.
   */
  public List<InspectedContainer> containers(String... filters)
      throws IOException, InterruptedException {
    if (!Files.isWritable(machine.resolve(SOCKET)) || !isRunning()) {
      return List.of();
    }
    String[] listing = {
      "ps",
      "--all",
      "--format={{.ID}} {{.Label \"io.kubernetes.pod.name\"}} {{.Label \"com.docker.swarm.task.id\"}}"
    };
    List<String> ids =
        query(ObjectArrays.concat(listing, filters, String.class))
            .lines()
            .map(String::strip)
            .filter(line -> line.matches("[0-9a-f]+"))
            .toList();
    return ids.isEmpty() ? List.of() : inspectAll(ids);
  }

  /** Empty if there is no such container, or no engine. */
  public Optional<InspectedContainer> inspect(String name)
      throws IOException, InterruptedException {
    return isRunning() ? inspectAll(List.of(name)).stream().findFirst() : Optional.empty();
  }

  private List<InspectedContainer> inspectAll(List<String> names)
      throws IOException, InterruptedException {
    Machine.Outcome outcome =
        call(QUERY_TIMEOUT, List.of(PROGRAM, "container", "inspect", AS_JSON, "--"), names);
    // The other lines have the containers' variables, which may be secret.
    String errors =
        outcome
            .output()
            .lines()
            .filter(line -> !line.startsWith("{"))
            .collect(Collectors.joining("\n"));
    if (!errors.contains("No such container")) {
      new Machine.Outcome(outcome.command(), outcome.exitCode(), errors).requireSuccess();
    }
    return documents(outcome.output()).stream().map(InspectedContainer::new).toList();
  }

  /**
   * Returns where a volume's files are while no container uses it; empty if it is not mounted then.
   */
  Optional<String> directoryOfVolume(String name) throws IOException, InterruptedException {
    JsonNode volume = documents(query("volume", "inspect", AS_JSON, "--", name)).get(0);
    JsonNode options = volume.path("Options");
    if (!volume.path("Driver").asText().equals("local")) {
      return Optional.empty();
    }
    return options.has("device")
        ? Optional.of(options.path("device").asText())
            .filter(any -> options.path("o").asText().contains("bind"))
        : Optional.of(volume.path("Mountpoint").asText());
  }

  /** Returns the containers of the project's other services, also stopped ones. */
  public List<InspectedContainer> otherServices(ComposeService own)
      throws IOException, InterruptedException {
    return containers("--filter=label=com.docker.compose.project=" + own.project()).stream()
        .filter(other -> !other.composeService().equals(own.service()))
        .toList();
  }

  /** Inspects an image, a network or a volume; empty if there is none of that name. */
  public Optional<JsonNode> find(String kind, String name)
      throws IOException, InterruptedException {
    Machine.Outcome outcome =
        call(QUERY_TIMEOUT, List.of(PROGRAM, kind, "inspect", AS_JSON, "--"), List.of(name));
    if (outcome.exitCode() != 0 && outcome.output().matches("(?is).*(no such|not found).*")) {
      return Optional.empty();
    }
    outcome.requireSuccess();
    return documents(outcome.output()).stream().findFirst();
  }

  /**
   * Sends a request to the engine's API. Unlike the command line, that takes every setting as
   * {@code inspect} has printed it, and shows no secret in the list of processes.
   */
  public void post(String path, JsonNode body) throws IOException {
    String json = body.toString();
    String request =
        "POST %s HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s"
            .formatted(path, json.getBytes(StandardCharsets.UTF_8).length, json);
    String response;
    try (SocketChannel socket =
        SocketChannel.open(UnixDomainSocketAddress.of(machine.resolve(SOCKET)))) {
      Channels.newOutputStream(socket).write(request.getBytes(StandardCharsets.UTF_8));
      response = new String(Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8);
    }
    if (!response.matches("(?s)HTTP/\\S+ 2.*")) {
      throw new LodestoneException(
          "Docker refused " + path + ": " + response.replaceFirst("(?s).*?\r\n\r\n", "").strip(),
          "fix the cause, or create the container with 'docker create'; then run the command again to resume");
    }
  }

  /** Returns the words that start Compose; empty if it is not installed. Does not connect. */
  public Optional<List<String>> findCompose() throws IOException, InterruptedException {
    List<String> plugin = List.of(PROGRAM, "compose");
    if (machine.hasProgram(PROGRAM)
        && call(QUERY_TIMEOUT, plugin, List.of("version")).exitCode() == 0) {
      return Optional.of(plugin);
    }
    return Optional.of(List.of("docker-compose")).filter(words -> machine.hasProgram(words.get(0)));
  }

  /** The same, but fails with a hint. */
  public List<String> requireCompose() throws IOException, InterruptedException {
    return findCompose()
        .orElseThrow(
            () ->
                new LodestoneException(
                    machine.hostName() + " has no Docker Compose to create etcd's container",
                    "install it, and run the command again"));
  }

  void compose(List<String> arguments, Map<String, String> variables)
      throws IOException, InterruptedException {
    call(CHANGE_TIMEOUT, variables, requireCompose(), arguments).requireSuccess();
  }

  public void run(String... arguments) throws IOException, InterruptedException {
    call(CHANGE_TIMEOUT, List.of(PROGRAM), List.of(arguments)).requireSuccess();
  }

  /** Returns why the pull has failed; empty if the engine now has the image. */
  public Optional<String> pull(String image) throws IOException, InterruptedException {
    Machine.Outcome outcome = pull(CHANGE_TIMEOUT, image);
    return outcome.exitCode() == 0
        ? Optional.empty()
        : Optional.of(
            outcome.output().strip().lines().reduce((first, last) -> last).orElse("timed out"));
  }

  /** Asks the registry as a recovery would. The engine has the image, so it loads no layers. */
  public boolean canPull(String digest) throws IOException, InterruptedException {
    return pull(QUERY_TIMEOUT, digest).exitCode() == 0;
  }

  private Machine.Outcome pull(Duration timeout, String image)
      throws IOException, InterruptedException {
    return call(timeout, List.of(PROGRAM, "pull", "--quiet", "--"), List.of(image));
  }

  /** Returns the last lines of a container's log, or why there are none. */
  public String recentLog(String name) throws IOException, InterruptedException {
    return call(QUERY_TIMEOUT, List.of(PROGRAM, "logs", "--tail=15", "--"), List.of(name))
        .output()
        .strip();
  }

  private String query(String... arguments) throws IOException, InterruptedException {
    Machine.Outcome outcome = call(QUERY_TIMEOUT, List.of(PROGRAM), List.of(arguments));
    outcome.requireSuccess();
    return outcome.output();
  }

  private Machine.Outcome call(Duration timeout, List<String> command, List<String> arguments)
      throws IOException, InterruptedException {
    return call(timeout, Map.of(), command, arguments);
  }

  private Machine.Outcome call(
      Duration timeout, Map<String, String> variables, List<String> command, List<String> arguments)
      throws IOException, InterruptedException {
    Map<String, String> all = new HashMap<>(variables);
    all.put("DOCKER_HOST", "unix://" + machine.resolve(SOCKET));
    all.put("DOCKER_CONTEXT", "");
    return machine.run(
        Optional.of(timeout),
        all,
        command.get(0),
        Stream.concat(command.stream().skip(1), arguments.stream()).toArray(String[]::new));
  }

  private static List<JsonNode> documents(String output) throws IOException {
    List<JsonNode> documents = new ArrayList<>();
    for (String line : output.lines().filter(one -> one.startsWith("{")).toList()) {
      documents.add(JsonMappers.plain().readTree(line));
    }
    return documents;
  }
}
