package io.lodestone.repository.state;

import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.json.RecordCodec;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.Sha256;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in which a machine keeps one {@link SeenEntry} for each repository and cluster. So
 * nothing is remembered of a repository that the user has just changed to. Thread-safe.
 */
public final class SeenEntries {
  private static final Logger LOG = LoggerFactory.getLogger(SeenEntries.class);
  private static final int MAX_BYTES = 16 << 10;
  private static final RecordCodec CODEC =
      new RecordCodec(
          Map.of(
              Instant.class,
              Instant::parse,
              Lineage.class,
              name -> Lineage.parse(name).orElseThrow(() -> new IllegalArgumentException(name))),
          Map.of());

  private final List<Path> folders;

  private SeenEntries(List<Path> folders) {
    this.folders = folders;
  }

  /** For an agent, which has one {@link StateFolder}. */
  public static SeenEntries in(Path folder) {
    return new SeenEntries(List.of(folder));
  }

  /**
   * For a command, which looks wherever an agent of the machine may have its state.
   *
   * @param root where the machine's {@code /} is seen
   */
  public static SeenEntries on(Path root, Map<String, String> environment) throws IOException {
    return new SeenEntries(new StateFolder(root, environment).toRead());
  }

  /** The same for this machine and this process. */
  public static SeenEntries here() throws IOException {
    return on(Path.of("/"), System.getenv());
  }

  /**
   * Empty if there is none. A damaged file is logged and ignored, since it must not block a repair.
   *
   * @param cluster its name; without one, the machine must know only one cluster in the repository
   */
  public Optional<SeenEntry> find(String repository, Optional<String> cluster) throws IOException {
    List<SeenEntry> found = all(repository);
    found.removeIf(entry -> !entry.cluster().equals(cluster.orElse(entry.cluster())));
    return found.stream().map(SeenEntry::cluster).distinct().count() > 1
        ? Optional.empty()
        : found.stream().max(Comparator.comparing(SeenEntry::at));
  }

  /** Finds the entry by the cluster's name, or else by the history that a lineage belongs to. */
  public Optional<SeenEntry> find(String repository, Optional<String> cluster, Lineage lineage)
      throws IOException {
    List<SeenEntry> all = all(repository);
    Comparator<SeenEntry> byTime = Comparator.comparing(SeenEntry::at);
    return all.stream()
        .filter(entry -> cluster.equals(Optional.of(entry.cluster())))
        .max(byTime)
        .or(
            () ->
                all.stream()
                    .filter(entry -> entry.lineage().clusterId() == lineage.clusterId())
                    .max(byTime));
  }

  private List<SeenEntry> all(String repository) throws IOException {
    List<SeenEntry> found = new ArrayList<>();
    for (Path folder : folders) {
      if (Files.isDirectory(folder) && Files.isReadable(folder)) {
        try (DirectoryStream<Path> files =
            Files.newDirectoryStream(folder, prefix(repository) + "*.json")) {
          files.forEach(file -> read(file).ifPresent(found::add));
        }
      }
    }
    return found;
  }

  private static Optional<SeenEntry> read(Path file) {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      byte[] json = in.readNBytes(MAX_BYTES);
      return Optional.of(CODEC.read(SeenEntry.class, json, 0, json.length));
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("reason", FailureText.reason(e))
          .log("ignoring an unreadable record, so a rollback of the backup may go unnoticed");
      return Optional.empty();
    }
  }

  /** Replaces the entry of the same repository and cluster. It is on disk when this returns. */
  public void save(SeenEntry entry) throws IOException {
    DurableFiles.replace(
        PrivateFiles.createDirectories(folders.get(0)).resolve(fileName(entry)),
        new String(CODEC.write(entry), StandardCharsets.UTF_8) + "\n",
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  /** Forgets the entry of that repository and cluster, since a person accepts its loss. */
  public void forget(SeenEntry entry) throws IOException {
    for (Path folder : folders) {
      Path file = folder.resolve(fileName(entry));
      if (Files.exists(file) && Files.deleteIfExists(file)) {
        DurableFiles.syncDirectory(folder);
      }
    }
  }

  private static String fileName(SeenEntry entry) {
    return prefix(entry.repository()) + entry.cluster().replaceAll("[^\\w.-]", "_") + ".json";
  }

  private static String prefix(String repository) {
    return "seen-1." + Sha256.of(ByteString.copyFromUtf8(repository)).hex().substring(0, 16) + ".";
  }
}
