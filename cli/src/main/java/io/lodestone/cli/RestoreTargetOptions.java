package io.lodestone.cli;

import io.lodestone.api.ShellWords;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberDirectorySink;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.revisions.LeasePolicy;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.server.DataDirectorySink;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Numbers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The options for where a restore writes: data directories of a new cluster, the data directory of
 * a store, or a snapshot file.
 */
final class RestoreTargetOptions {

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "write every member's data directory to DIR/<name>; with --name, that member's to DIR itself")
  private Optional<Path> dataDir = Optional.empty();

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description =
          "write the members' logs to DIR/<name>, with --name to DIR itself: for members that run"
              + " with etcd's flag of this name")
  private Optional<Path> walDir = Optional.empty();

  @Option(names = "--name", paramLabel = "NAME", description = "write this member only")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--initial-cluster",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "NAME=URL",
      description =
          "every member of the new cluster and its peer URL, as etcd's flag; a member's further URLs under its name again")
  private List<String> initialCluster = List.of();

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TOKEN",
      defaultValue = "etcd-cluster",
      description = "as etcd's flag; default: etcd-cluster")
  private String token = "etcd-cluster";

  @Option(
      names = "--store-dir",
      paramLabel = "DIR",
      description = "write the data directory of `lodestone store`, to DIR itself")
  private Optional<Path> storeDir = Optional.empty();

  @Option(
      names = "--output-file",
      paramLabel = "FILE",
      description = "write a snapshot file, as etcd's snapshot tools take it")
  private Optional<Path> outputFile = Optional.empty();

  @Option(
      names = "--lease-ttl",
      defaultValue = "full",
      paramLabel = "HOW",
      description =
          "how long restored leases live: full (their granted TTL, from the start of the cluster; default), "
              + "remaining (what they had left when captured), or hold (until a client first keeps them "
              + "alive). The last two need etcd to be started with --experimental-enable-lease-checkpoint, "
              + "from 3.7 on --feature-gates=LeaseCheckpoint=true: without it, a renewed lease gets no more "
              + "than the same time again. A store needs no flag")
  private LeasePolicy leaseTtl = LeasePolicy.FULL;

  @Option(
      names = "--bump-revision",
      paramLabel = "N|auto",
      defaultValue = "0",
      converter = RevisionBump.Converter.class,
      description =
          "continue N revisions higher, and mark everything below as compacted; for clients of "
              + "the old cluster that live on and saw later revisions than the one restored. auto: a million"
              + " above the last revision that the repository knows of")
  private RevisionBump bump = new RevisionBump(false, 0);

  RevisionBump bump() {
    return bump;
  }

  /** What is wrong with the options, if anything. */
  Optional<String> misuse() {
    if (Stream.of(dataDir, storeDir, outputFile).filter(Optional::isPresent).count() != 1) {
      return Optional.of("a restore needs one target: --data-dir, --store-dir or --output-file");
    }
    if (dataDir.isPresent() && initialCluster.isEmpty()) {
      return Optional.of(
          "--data-dir needs the members of the new cluster: --initial-cluster m1=http://10.0.0.1:2380,m2=...");
    }
    if (walDir.isPresent() && dataDir.isEmpty()) {
      return Optional.of("--wal-dir goes with --data-dir");
    }
    Map<String, Path> unused = written(); // fails where members are wrong, before anything is read
    return Optional.empty();
  }

  /** Fails with a hint if there are already data at the target. */
  void requireFree() throws IOException {
    if (outputFile.isPresent()) {
      DurableFiles.requireAbsent(outputFile.get());
    } else if (storeDir.isPresent()) {
      InPlaceDirectory.requireFree(storeDir.get());
    } else {
      MemberDirectorySink.requireFree(written(), logs());
    }
  }

  /** Opens the target. Fails if it is not empty; {@code folders} makes the folders above it. */
  RevisionSink open(TargetParentFolders folders, long bumpRevisions) throws IOException {
    StoreImportOptions rules = new StoreImportOptions(leaseTtl, bumpRevisions);
    if (leaseTtl != LeasePolicy.FULL && storeDir.isEmpty()) {
      log()
          .atWarn()
          .addKeyValue(
              "hint",
              "start every member with --experimental-enable-lease-checkpoint, from 3.7 on"
                  + " --feature-gates=LeaseCheckpoint=true")
          .log(
              "without lease checkpointing, etcd never gives restored leases their granted TTL back");
    }
    if (outputFile.isPresent()) {
      folders.createFor(outputFile.get());
      return new SnapshotFileSink(outputFile.get(), rules);
    }
    Map<String, Path> directories = written();
    for (Path directory : directories.values()) {
      folders.createFor(directory);
    }
    if (storeDir.isPresent()) {
      return new DataDirectorySink(storeDir.get(), rules);
    }
    for (Path directory : logs().values()) {
      folders.createFor(directory);
    }
    return new MemberDirectorySink(cluster(), directories, logs(), rules);
  }

  /**
   * Where downloads for this target are kept until it is complete: in the target if that directory
   * exists, else next to it, as {@code .<name>.download}; {@code folders} makes the folders above
   * it.
   */
  Path downloads(TargetParentFolders folders) throws IOException {
    Path first = written().values().iterator().next().toAbsolutePath();
    folders.createFor(first);
    if (Files.isDirectory(first)) {
      return first.resolve(InPlaceDirectory.DOWNLOADS);
    }
    return first.resolveSibling("." + first.getFileName() + ".download");
  }

  /** Paths by member name; a store gets its name when it starts, a snapshot file has none. */
  Map<String, Path> written() {
    Optional<Path> nameless = outputFile.or(() -> storeDir);
    if (nameless.isPresent()) {
      return Map.of("-", nameless.get());
    }
    return ofMembers(dataDir.orElseThrow());
  }

  /** Lines that tell a person how to start a cluster from what was written. */
  List<String> nextSteps() {
    if (storeDir.isPresent()) {
      return List.of(
          "next:  start the store:", "  lodestone store --data-dir " + quoted(storeDir.get()));
    }
    if (outputFile.isPresent()) {
      return List.of(
          "next:  make the members' data directories of it:",
          "  lodestone restore --from-snapshot-file "
              + quoted(outputFile.get())
              + " --data-dir DIR --initial-cluster NAME=URL,...");
    }
    List<String> lines =
        new ArrayList<>(
            List.of(
                "next:  start each member on exactly this directory, with its usual client and TLS flags:"));
    Map<String, Path> directories = written();
    for (MemberSpec member : cluster().members()) {
      if (directories.containsKey(member.name())) {
        String urls = ShellWords.quote(String.join(",", member.peerUrls()));
        lines.add(
            "  etcd --name "
                + ShellWords.quote(member.name())
                + " --data-dir "
                + quoted(directories.get(member.name()))
                + Optional.ofNullable(logs().get(member.name()))
                    .map(log -> " --wal-dir " + quoted(log))
                    .orElse("")
                + " --initial-advertise-peer-urls "
                + urls
                + " --listen-peer-urls "
                + ShellWords.quote(listenUrls(member)));
      }
    }
    return lines;
  }

  /** etcd listens on addresses, not on names. */
  private static String listenUrls(MemberSpec member) {
    return member.peerUrls().stream()
        .map(url -> url.replaceFirst("://(?![0-9.]+:|\\[|localhost:)[^/:]+", "://0.0.0.0"))
        .distinct()
        .collect(Collectors.joining(","));
  }

  private static String quoted(Path path) {
    return ShellWords.quote(path.toAbsolutePath().normalize().toString());
  }

  /** Where the members' logs go, by name; empty if they go into their data directories. */
  private Map<String, Path> logs() {
    return walDir.map(this::ofMembers).orElse(Map.of());
  }

  private Map<String, Path> ofMembers(Path root) {
    Map<String, Path> directories = new LinkedHashMap<>();
    for (MemberSpec member : cluster().members()) {
      if (name.isEmpty()) {
        directories.put(member.name(), root.resolve(member.name()));
      } else if (name.get().equals(member.name())) {
        directories.put(member.name(), root);
      }
    }
    if (directories.isEmpty()) {
      throw new InvalidConfigException(
          "member " + name.orElse("") + " is not in --initial-cluster",
          "name one of its members, or leave --name out to write all");
    }
    return directories;
  }

  private ClusterSpec cluster() {
    return InitialCluster.parse(token, initialCluster);
  }

  /**
   * The number of revisions that a restored cluster skips. Clients may have seen revisions that are
   * newer than the restored one. If the cluster skips those, clients never see revisions go back.
   * Immutable.
   *
   * @param auto whether to skip all later revisions that the backup knows, and a margin for those
   *     that it does not know
   * @param fixed the number of revisions to skip if {@code auto} is false; at least 0
   */
  record RevisionBump(boolean auto, long fixed) {
    /** More revisions than a cluster makes in the seconds that an agent lags behind. */
    private static final long MARGIN = 1_000_000;

    /** Revisions above this limit are close to the largest possible number. */
    private static final long MOST = 1_000_000_000_000_000_000L;

    /**
     * @param leftOut revisions that the source has after the one that is restored
     */
    long revisions(long leftOut) {
      return auto ? Math.addExact(leftOut, MARGIN) : fixed;
    }

    /** Reads {@code auto} or a number. */
    static final class Converter implements ITypeConverter<RevisionBump> {
      @Override
      public RevisionBump convert(String text) {
        return text.strip().equalsIgnoreCase("auto")
            ? new RevisionBump(true, 0)
            : new RevisionBump(
                false,
                Numbers.parse(text)
                    .filter(revisions -> revisions >= 0 && revisions < MOST)
                    .orElseThrow(() -> refused(text)));
      }

      private static TypeConversionException refused(String text) {
        return new TypeConversionException(
            "'" + text + "' must be auto or a number from 0 on: time must not be turned back");
      }
    }
  }

  /** Not a field, since {@code --help} loads this class and should not start the logging. */
  private static Logger log() {
    return LoggerFactory.getLogger(RestoreTargetOptions.class);
  }
}
