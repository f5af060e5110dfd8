package io.lodestone.restore.machine.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import com.google.common.hash.Hashing;
import com.google.common.net.InetAddresses;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A container as {@code docker inspect} has printed it. Immutable; prints without its secrets. */
public record InspectedContainer(JsonNode json) {
  private static final String SHARED_NETWORK = "container:";

  /** Success, SIGKILL and SIGTERM. */
  private static final Set<Integer> EXIT_CODES_OF_STOP = Set.of(0, 137, 143);

  public String name() {
    return text("/Name").replaceFirst("^/", "");
  }

  /**
   * Returns what the engine starts. A user's name is left out, since only the image knows its
   * number.
   */
  public EtcdLaunch launch() {
    return new EtcdLaunch(
            Stream.concat(Stream.of(text("/Path")), texts("/Args").stream()).toList(),
            EtcdProcess.variables(texts("/Config/Env")),
            Optional.of(user()).filter(user -> user.matches("[1-9][0-9]*")),
            text("/Config/WorkingDir"))
        .unwrapped();
  }

  public boolean hasNamedUser() {
    return !user().matches("root|[0-9]*");
  }

  private String user() {
    return text("/Config/User").replaceFirst(":.*", "");
  }

  /** Is the same for a container that is created again from the same image and settings. */
  public String launchDigest() {
    List<Object> parts =
        List.of(
            text("/Image"),
            user(),
            text("/Path"),
            texts("/Args"),
            new TreeSet<>(texts("/Config/Env")),
            text("/Config/WorkingDir"));
    return Hashing.sha256().hashString(parts.toString(), StandardCharsets.UTF_8).toString();
  }

  /** Returns the id of its first process on the machine; 0 if it has none. */
  public long pid() {
    return json.at("/State/Pid").asLong();
  }

  /** Also true while the engine waits to restart it. */
  public boolean isRunning() {
    return json.at("/State/Running").asBoolean();
  }

  /** Whether it is down because it failed, and not because somebody stopped it. */
  public boolean hasCrashed() {
    return !isRunning()
        && !EXIT_CODES_OF_STOP.contains(json.at("/State/ExitCode").asInt())
        && !restarts();
  }

  /** Whether the engine starts it again whenever it ends by itself. */
  public boolean restarts() {
    return text("/HostConfig/RestartPolicy/Name").matches("always|unless-stopped");
  }

  /** Whether it was created, and has never run. */
  public boolean isNew() {
    return text("/State/Status").equals("created");
  }

  public boolean isRemovedAtStop() {
    return json.at("/HostConfig/AutoRemove").asBoolean();
  }

  /** With userns-remap, the engine keeps its files in a directory named UID.GID. */
  public boolean hasRemappedUsers() {
    return text("/HostnamePath").matches(".*/[0-9]+\\.[0-9]+/containers/.*")
        && !text("/HostConfig/UsernsMode").equals("host");
  }

  public boolean usesHostNetwork() {
    return text("/HostConfig/NetworkMode").equals("host");
  }

  /** Returns the container whose network it has joined. */
  Optional<String> networkOwner() {
    return Optional.of(text("/HostConfig/NetworkMode"))
        .filter(mode -> mode.startsWith(SHARED_NETWORK))
        .map(mode -> mode.substring(SHARED_NETWORK.length()));
  }

  /** None while it is down, since its last address may be another container's by now. */
  List<InetAddress> addresses() {
    return Streams.stream(json.at("/NetworkSettings/Networks"))
        .flatMap(
            network ->
                Stream.of("IPAddress", "GlobalIPv6Address")
                    .map(field -> network.path(field).asText()))
        .filter(address -> pid() != 0 && InetAddresses.isInetAddress(address))
        .map(InetAddresses::forString)
        .toList();
  }

  public List<String> publishedPorts() {
    return json.at("/HostConfig/PortBindings").findValuesAsText("HostPort").stream()
        .sorted()
        .toList();
  }

  /** Returns the machine's ports that lead to one of its own. */
  public List<Integer> publishedPortsOf(int port) {
    return json.at("/NetworkSettings/Ports/" + port + "~1tcp").findValuesAsText("HostPort").stream()
        .map(Integer::valueOf)
        .distinct()
        .toList();
  }

  public List<DockerContainer.Mount> mounts(DockerEngine engine)
      throws IOException, InterruptedException {
    List<DockerContainer.Mount> mounts = new ArrayList<>();
    for (JsonNode mount : json.path("Mounts")) {
      Optional<String> source =
          switch (mount.path("Type").asText()) {
            case "bind" -> Optional.of(mount.path("Source").asText());
            case "volume" ->
                engine
                    .directoryOfVolume(mount.path("Name").asText())
                    .map(
                        folder ->
                            Path.of(folder, subpathAt(mount.path("Destination").asText()))
                                .normalize()
                                .toString());
            default -> Optional.empty();
          };
      mounts.add(new DockerContainer.Mount(mount.path("Destination").asText(), source));
    }
    mounts.sort(Comparator.comparing(DockerContainer.Mount::target));
    return mounts;
  }

  /** Returns the part of its volume that a mount shows; the empty string for all of it. */
  private String subpathAt(String target) {
    return Streams.stream(json.at("/HostConfig/Mounts"))
        .filter(mount -> Path.of(mount.path("Target").asText()).normalize().equals(Path.of(target)))
        .map(mount -> mount.at("/VolumeOptions/Subpath").asText())
        .findFirst()
        .orElse("");
  }

  public String composeService() {
    return composeLabel("service");
  }

  /** Empty unless Compose has created it from files. */
  public Optional<ComposeService> compose() {
    String directory = composeLabel("project.working_dir");
    List<String> files = composeFiles("project.config_files", directory);
    return directory.isEmpty() || files.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ComposeService(
                composeLabel("project"),
                composeService(),
                directory,
                files,
                composeFiles("project.environment_file", directory)));
  }

  private List<String> composeFiles(String label, String directory) {
    return Splitter.on(',').omitEmptyStrings().splitToList(composeLabel(label)).stream()
        .map(file -> Path.of(directory).resolve(file).normalize().toString())
        .toList();
  }

  private String composeLabel(String name) {
    return text("/Config/Labels/com.docker.compose." + name);
  }

  private String text(String pointer) {
    return Objects.requireNonNullElse(json.at(pointer).textValue(), "");
  }

  private List<String> texts(String pointer) {
    return Streams.stream(json.at(pointer)).map(JsonNode::asText).toList();
  }

  @Override
  public String toString() {
    return name();
  }
}
