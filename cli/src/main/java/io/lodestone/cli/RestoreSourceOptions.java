package io.lodestone.cli;

import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.LogEnd;
import io.lodestone.etcdfile.member.MemberDirectorySource;
import io.lodestone.replica.ReplicaDirectorySource;
import io.lodestone.repository.DownloadCache;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositoryCopySettings;
import io.lodestone.repository.RepositorySource;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.ReadCountingStore;
import io.lodestone.restore.gardener.GardenerSource;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.server.DataDirectorySource;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options for what to restore: the kind of source, and the revision or time in its history. */
final class RestoreSourceOptions {
  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = RepositoryOption.HELP)
  private Optional<String> repository = Optional.empty();

  @Option(
      names = "--from-snapshot-file",
      paramLabel = "FILE",
      description = "a snapshot of any etcd v3, or a member's db file")
  private Optional<Path> snapshotFile = Optional.empty();

  @Option(
      names = "--skip-hash-check",
      description =
          "take a snapshot file without a trailer, or with a wrong one, as etcdctl's option of that name does")
  private boolean skipHashCheck;

  @Option(
      names = "--from-member-dir",
      paramLabel = "DIR",
      description =
          "a stopped etcd member's data directory: its database and the committed entries of its log")
  private Optional<Path> memberDirectory = Optional.empty();

  @Option(
      names = "--from-wal-dir",
      paramLabel = "DIR",
      description = "where that member had its log, if it ran with --wal-dir")
  private Optional<Path> walDirectory = Optional.empty();

  @Option(
      names = "--include-uncommitted",
      description =
          "take the member's log to its last entry: right for the only member of a cluster, "
              + "which commits them all when it starts; else entries may be among them that no client "
              + "was told of")
  private boolean includeUncommitted;

  @Option(
      names = "--from-store-dir",
      paramLabel = "DIR",
      description = "the data directory of a stopped `lodestone store`")
  private Optional<Path> storeDirectory = Optional.empty();

  @Option(
      names = "--from-replica-dir",
      paramLabel = "DIR",
      description = "the data directory of a stopped `lodestone replica`")
  private Optional<Path> replicaDirectory = Optional.empty();

  @Option(
      names = "--from-gardener",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description =
          "backups of Gardener's etcd-backup-restore, the address above v1 or v2; one cluster's only")
  private Optional<String> gardener = Optional.empty();

  @Option(
      names = "--unpack-dir",
      paramLabel = "DIR",
      description =
          "where objects of --from-gardener are unpacked, and keys wait that the log of "
              + "--from-member-dir changes and that do not fit into memory; default: the system's "
              + "temporary directory")
  private Path unpackDirectory = Path.of(System.getProperty("java.io.tmpdir"));

  @ArgGroup(validate = false)
  private final RestorePointOptions point = new RestorePointOptions();

  @ArgGroup(validate = false)
  private final SecondRepositoryOption second = new SecondRepositoryOption();

  @Option(
      names = "--parallel",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "objects of the repository that are read and checked at a time, up to 32, 8 MiB of memory each; default: 4")
  private int parallel;

  /** What is wrong with the options, if anything. */
  Optional<String> misuse() {
    List<Optional<?>> kinds =
        List.of(
            repository, snapshotFile, memberDirectory, storeDirectory, replicaDirectory, gardener);
    if (kinds.stream().filter(Optional::isPresent).count() != 1) {
      return Optional.of(
          "a restore needs one source: --repository, --from-snapshot-file, --from-member-dir,"
              + " --from-store-dir, --from-replica-dir or --from-gardener");
    }
    if (walDirectory.isPresent() && memberDirectory.isEmpty()) {
      return Optional.of("--from-wal-dir goes with --from-member-dir");
    }
    if (parallel < 1 || parallel > RepositoryCopySettings.MAX_PARALLEL) {
      return Optional.of(
          "--parallel "
              + parallel
              + " is not between 1 and "
              + RepositoryCopySettings.MAX_PARALLEL);
    }
    if (point.isTime() && repository.isEmpty() && gardener.isEmpty()) {
      return Optional.of("--to-time goes with --repository or --from-gardener");
    }
    return point.misuse();
  }

  /** The source and the point in its history, as a person named them. */
  String describe() {
    String what =
        Stream.of(
                repository,
                snapshotFile.map(Path::toString),
                memberDirectory.map(Path::toString),
                storeDirectory.map(Path::toString),
                replicaDirectory.map(Path::toString),
                gardener)
            .flatMap(Optional::stream)
            .findFirst()
            .orElse("");
    return what + point.describe();
  }

  boolean isRepository() {
    return repository.isPresent();
  }

  /**
   * The data to restore.
   *
   * @param stream up to the requested point
   * @param loss what is missing after that point, if known
   * @param volume how much is to be read, for a progress display, if known
   * @param kept where downloaded files stay for the next attempt
   * @param onClusterMade to be run before the stream is closed, once a cluster was made of it
   */
  record Opened(
      RevisionStream stream,
      Optional<MissingRevisions> loss,
      Optional<Volume> volume,
      Optional<DownloadCache> kept,
      Runnable onClusterMade) {

    /** Revisions that the source has after that point; 0 if unknown. */
    long leftOut() {
      return loss.map(MissingRevisions::leftOutRevisions).orElse(0L);
    }
  }

  /**
   * The amount of data to read from a repository.
   *
   * @param totalBytes about how much there is to read
   * @param readBytes how much has been read
   */
  record Volume(long totalBytes, LongSupplier readBytes) {}

  /** Whether the source is a repository on the other side of a network. */
  boolean isRemote() {
    return repository.filter(ObjectStores::isRemote).isPresent();
  }

  Opened open(CommandSpec command, LineageOption lineage, KeysetOption keyset)
      throws IOException, InterruptedException {
    return open(command, lineage, keyset, Optional.empty());
  }

  /**
   * @param downloads the folder that keeps downloaded files until the restore is complete; none if
   *     empty
   */
  Opened open(
      CommandSpec command, LineageOption lineage, KeysetOption keyset, Optional<Path> downloads)
      throws IOException, InterruptedException {
    if (repository.isPresent()) {
      return openRepository(
          repository.get(), lineage, keyset, downloads, RepositoryOption.warningsOf(command));
    }
    RevisionStream stream = gardener.isPresent() ? openGardener(gardener.get()) : openFile();
    return new Opened(stream, Optional.empty(), Optional.empty(), Optional.empty(), () -> {});
  }

  private Opened openRepository(
      String uri,
      LineageOption lineage,
      KeysetOption keyset,
      Optional<Path> downloads,
      Consumer<String> warnings)
      throws IOException {
    ObjectStore store = ObjectStores.open(uri);
    Optional<DownloadCache> kept =
        downloads.isPresent() ? Optional.of(keep(downloads.get(), store)) : Optional.empty();
    ReadCountingStore reads =
        new ReadCountingStore(kept.map(ObjectStore.class::cast).orElse(store));
    try {
      Repository opened = Repository.open(reads, keyset.cipher()).warningTo(warnings);
      second.addTo(opened);
      RepositorySource history =
          lineage.in(opened).toRestore(point.target()).readingAhead(parallel);
      Optional<MissingRevisions> loss = loss(opened, history);
      RevisionStream stream = history.openAtBase(Reason.INITIAL);
      Optional<Volume> volume =
          ProgressDisplay.isShown()
              ? Optional.of(new Volume(history.plan().bytes(), reads::bytes))
              : Optional.empty();
      Runnable record =
          () ->
              loss.filter(later -> later.leftOutRevisions() > 0)
                  .ifPresent(
                      later ->
                          opened.recordRestore(
                              history.lineage(), later.revision(), Clock.systemUTC()));
      return new Opened(new SourceOwningStream(stream, opened::close), loss, volume, kept, record);
    } catch (IOException | RuntimeException e) {
      reads.close();
      throw e;
    }
  }

  private static DownloadCache keep(Path downloads, ObjectStore store) throws IOException {
    try {
      return DownloadCache.in(downloads, store);
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private RevisionStream openGardener(String uri) throws IOException, InterruptedException {
    ObjectStore store = ObjectStores.open(uri);
    try {
      GardenerSource chain = point.cut(new GardenerSource(store, unpackDirectory));
      return new SourceOwningStream(chain.openAtBase(Reason.INITIAL), store::close);
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static Optional<MissingRevisions> loss(Repository opened, RepositorySource history)
      throws IOException {
    return opened
        .tail(history.lineage())
        .map(
            newest ->
                new MissingRevisions(
                    history.until().orElse(newest.revision()),
                    Math.max(newest.revision(), history.until().orElse(0)),
                    newest.at()));
  }

  private RevisionStream openFile() throws IOException, InterruptedException {
    return point.cut(atRest().openAtBase(Reason.INITIAL));
  }

  private RevisionSource atRest() {
    Stream<Optional<RevisionSource>> kinds =
        Stream.of(
            snapshotFile.map(this::snapshot),
            memberDirectory.map(this::memberDirectory),
            storeDirectory.map(DataDirectorySource::new),
            replicaDirectory.map(ReplicaDirectorySource::new));
    return kinds.flatMap(Optional::stream).findFirst().orElseThrow();
  }

  private MemberDirectorySource memberDirectory(Path directory) {
    LogEnd end = includeUncommitted ? LogEnd.LAST_ENTRY : LogEnd.COMMITTED;
    return walDirectory
        .map(log -> new MemberDirectorySource(directory, log, end))
        .orElseGet(() -> new MemberDirectorySource(directory, end))
        .spillingTo(unpackDirectory);
  }

  private SnapshotFileSource snapshot(Path file) {
    if (Files.isDirectory(file)) {
      throw new InvalidConfigException(
          file + " is a directory, and no snapshot file",
          "name the file in it; a member's data directory goes with --from-member-dir");
    }
    return skipHashCheck ? new SnapshotFileSource(file) : SnapshotFileSource.verified(file);
  }

  /**
   * A stream from a source that was opened for it alone, and is closed with it.
   *
   * @param closing closes the source
   */
  private record SourceOwningStream(RevisionStream stream, Runnable closing)
      implements RevisionStream {
    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
      return stream.poll(maxWait);
    }

    @Override
    public void close() throws IOException {
      try {
        stream.close();
      } finally {
        closing.run();
      }
    }
  }
}
