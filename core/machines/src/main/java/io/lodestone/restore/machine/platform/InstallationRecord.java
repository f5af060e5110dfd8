package io.lodestone.restore.machine.platform;

import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import io.lodestone.json.RecordCodec;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.engine.DockerContainer;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdProcess;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A backed-up member as it last ran. The record is a file of the machine, and so one of the kept
 * files; see docs/formats/installation-record.md. Immutable; prints without its secrets.
 *
 * @param clusterId in hex
 * @param variables etcd's own, as {@code NAME=VALUE}
 */
public record InstallationRecord(
    String name,
    Installation.Kind kind,
    String host,
    String clusterId,
    boolean observed,
    String dataDirectory,
    Optional<String> walDirectory,
    List<String> command,
    List<String> variables,
    Optional<String> user,
    String workingDirectory,
    List<StartFile> startFiles,
    Optional<DockerContainer> container) {
  public static final String FOLDER = "/var/lib/lodestone-recover/installations-1";

  private static final RecordCodec CODEC = new RecordCodec(Map.of(), Map.of());
  private static final int MAX_BYTES = 1 << 20;

  /** A file that decides the member's launch, as it was then. */
  public record StartFile(String path, String sha256) {
    public StartFile {
      Objects.requireNonNull(path);
      Objects.requireNonNull(sha256);
    }
  }

  public InstallationRecord {
    Stream.of(name, kind, host, clusterId, dataDirectory, workingDirectory)
        .forEach(Objects::requireNonNull);
    command = List.copyOf(command);
    variables = List.copyOf(variables);
    startFiles = List.copyOf(startFiles);
  }

  /** Whether this path is a record, or their folder. */
  public static boolean includes(String path) {
    return Path.of(path).startsWith(FOLDER);
  }

  public static String pathOf(String name) {
    return FOLDER + "/" + name.replaceAll("[^\\w@.-]", "_") + ".json";
  }

  /** Writes only if something has changed. The folder must exist. */
  public void write(Machine machine) throws IOException {
    if (!read(machine, name).equals(Optional.of(this))) {
      RootFiles.write(
          machine.resolve(pathOf(name)),
          new String(CODEC.write(this), StandardCharsets.UTF_8) + "\n",
          RootFiles.PRIVATE);
    }
  }

  /**
   * Empty if there is none. A damaged record is logged and ignored, since it must not block a
   * recovery.
   */
  public static Optional<InstallationRecord> read(Machine machine, String name) {
    Optional<Path> file = machine.find(pathOf(name));
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file.get())) {
      byte[] json = in.readNBytes(MAX_BYTES);
      return Optional.of(CODEC.read(InstallationRecord.class, json, 0, json.length));
    } catch (IOException e) {
      // The parser's message may quote a secret.
      LoggerFactory.getLogger(InstallationRecord.class)
          .atWarn()
          .addKeyValue("file", pathOf(name))
          .log("ignoring an unreadable installation record");
      return Optional.empty();
    }
  }

  /** Returns the machine's readable records. */
  public static List<InstallationRecord> all(Machine machine) throws IOException {
    return machine.list(FOLDER).stream()
        .filter(file -> file.endsWith(".json"))
        .flatMap(file -> read(machine, file.replaceFirst("\\.json$", "")).stream())
        .toList();
  }

  public EtcdLaunch launch() {
    return new EtcdLaunch(command, EtcdProcess.variables(variables), user, workingDirectory);
  }

  /** Returns the start files that were changed, added or deleted since. */
  public List<String> changedFiles(Machine machine, List<String> present) throws IOException {
    return Sets.symmetricDifference(Set.copyOf(startFiles), Set.copyOf(digests(machine, present)))
        .stream()
        .map(StartFile::path)
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns those of these files that exist, as they are now. */
  public static List<StartFile> digests(Machine machine, List<String> paths) throws IOException {
    List<StartFile> digests = new ArrayList<>();
    for (String path : paths) {
      Optional<Path> file = machine.find(path);
      if (file.isPresent()) {
        digests.add(
            new StartFile(
                path, Hashing.sha256().hashBytes(Files.readAllBytes(file.get())).toString()));
      }
    }
    return digests;
  }

  @Override
  public String toString() {
    return name;
  }
}
