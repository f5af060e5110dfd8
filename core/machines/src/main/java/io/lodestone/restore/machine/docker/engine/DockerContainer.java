package io.lodestone.restore.machine.docker.engine;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.units.StartFiles;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What journals and records keep of etcd's container, so that it is known after its removal.
 * Immutable.
 *
 * @param launchDigest identifies its image, command and variables
 * @param publishedPorts those of the machine
 * @param unit the systemd unit that runs it in the foreground, and is stopped and started for it
 */
public record DockerContainer(
    String name,
    String launchDigest,
    List<Mount> mounts,
    boolean hostNetwork,
    List<String> publishedPorts,
    Optional<ComposeService> compose,
    Optional<String> unit) {
  private static final long MAX_KEPT_BYTES = 256 << 10;

  /** Containers often mount these, but they are the system's and must not be put back. */
  private static final Pattern OF_SYSTEM =
      Pattern.compile(
          "/etc/(localtime|timezone|hosts|hostname|machine-id|os-release|resolv\\.conf|passwd|group|g?shadow|ssl/certs/.*)|(/var)?/(run|proc|sys|dev)(/.*)?|/usr/share/zoneinfo/.*");

  /**
   * A volume or a bind mount.
   *
   * @param source where the machine has its files; empty if only while the container runs
   */
  public record Mount(String target, Optional<String> source) {
    public Mount {
      Objects.requireNonNull(target);
    }
  }

  public DockerContainer {
    Objects.requireNonNull(name);
    Objects.requireNonNull(launchDigest);
    mounts = List.copyOf(mounts);
    publishedPorts = List.copyOf(publishedPorts);
  }

  /** Returns where the machine has an absolute path of the container. */
  public Optional<String> hostPath(String path) {
    Path inside = Path.of(path).normalize();
    return mounts.stream()
        .filter(mount -> inside.startsWith(mount.target()))
        .max(Comparator.comparing(mount -> mount.target().length()))
        .flatMap(
            mount ->
                mount
                    .source()
                    .map(
                        source ->
                            Path.of(source)
                                .resolve(Path.of(mount.target()).relativize(inside))
                                .toString()));
  }

  /** Returns the mounts that are single small files, and the start script if it is on any mount. */
  public List<String> mountedFiles(Machine machine, List<String> command) {
    return Stream.concat(
            mounts.stream().map(Mount::source), command.stream().limit(2).map(this::hostPath))
        .flatMap(Optional::stream)
        .filter(path -> isKeptWhenMounted(machine, path))
        .distinct()
        .toList();
  }

  /** Returns the machine's paths of its mounts, except those that every system has. */
  public List<String> ownSources() {
    return mounts.stream()
        .flatMap(mount -> mount.source().stream())
        .filter(path -> !isOfSystem(path))
        .toList();
  }

  public static boolean isKeptWhenMounted(Machine machine, String path) {
    return !isOfSystem(path)
        && StartFiles.isLasting(machine, path)
        && machine.find(path).orElseThrow().toFile().length() <= MAX_KEPT_BYTES;
  }

  public static boolean isOfSystem(String path) {
    return OF_SYSTEM.matcher(path).matches();
  }

  public static boolean isAnonymousVolume(String path) {
    return path.matches(".*/volumes/[0-9a-f]{64}/.*");
  }
}
