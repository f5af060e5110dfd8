package io.lodestone.cli.restore;

import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryAsOfOption;
import io.lodestone.cli.option.RepositoryOrSnapshotOption;
import io.lodestone.cli.option.RestorePointOptions;
import io.lodestone.cli.option.SecondRepositoryOption;
import io.lodestone.cli.option.SnapshotArchiveOptions;
import io.lodestone.replica.ReplicaDirectorySource;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.StoppedMember;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.server.DataDirectorySource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options for what to restore: the kind of source, and the revision or time in its history. */
public final class RestoreSourceOptions implements AccessOptions {
  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = RepositoryOrSnapshotOption.HELP)
  private Optional<String> given = Optional.empty();

  private Optional<ResolvedRepository> repository = Optional.empty();

  @Option(
      names = "--from-snapshot-file",
      paramLabel = "FILE",
      converter = Converters.Repository.class,
      description =
          "an etcd v3 snapshot or a member's db file, which may be"
              + " compressed (gzip, bzip2, zstd), in a zip or tar archive, or encrypted with age; a path, '-' for standard input, or s3://bucket/name")
  private Optional<String> snapshotFile = Optional.empty();

  @Option(
      names = "--skip-hash-check",
      description =
          "accept a snapshot file with a missing or wrong hash, like etcdctl's flag of the"
              + " same name")
  private boolean skipHashCheck;

  @Option(
      names = "--from-member-dir",
      paramLabel = "DIR",
      description =
          "a stopped etcd member's data directory; reads its database and the committed"
              + " entries of its WAL")
  private Optional<Path> memberDirectory = Optional.empty();

  @Option(
      names = "--from-wal-dir",
      paramLabel = "DIR",
      description = "that member's WAL directory, if it ran with --wal-dir")
  private Optional<Path> walDirectory = Optional.empty();

  @Option(
      names = "--include-uncommitted",
      description =
          "replay the member's WAL to its last entry; correct for a single-member cluster,"
              + " but otherwise may include writes that were never acknowledged")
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
          "backups from Gardener's etcd-backup-restore for a single cluster: the address"
              + " that contains v1 or v2")
  private Optional<String> gardener = Optional.empty();

  @ArgGroup(validate = false)
  private final SnapshotArchiveOptions archives = new SnapshotArchiveOptions();

  @ArgGroup(validate = false)
  private final RestorePointOptions point = new RestorePointOptions();

  @ArgGroup(validate = false)
  private final RepositoryAsOfOption asOf = new RepositoryAsOfOption();

  @ArgGroup(validate = false)
  private final SecondRepositoryOption second = new SecondRepositoryOption();

  @Option(
      names = "--parallel",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "repository objects to read in parallel, up to 32; more than 6 need a larger heap, by"
              + " LODESTONE_JAVA_OPTS=-Xmx512m; default: 4")
  private int parallel;

  /** What is wrong with the options, if anything. */
  public Optional<String> misuse() {
    List<Optional<?>> kinds =
        List.of(
            repository, snapshotFile, memberDirectory, storeDirectory, replicaDirectory, gardener);
    if (kinds.stream().filter(Optional::isPresent).count() != 1) {
      return Optional.of(
          "a restore needs one source: --repository, --from-snapshot-file, --from-member-dir,"
              + " --from-store-dir, --from-replica-dir or --from-gardener");
    }
    if (walDirectory.isPresent() && memberDirectory.isEmpty()) {
      return Optional.of("--from-wal-dir requires --from-member-dir");
    }
    if (parallel < 1 || parallel > RepositoryCopySettings.MAX_PARALLEL) {
      return Optional.of(
          "--parallel "
              + parallel
              + " is not between 1 and "
              + RepositoryCopySettings.MAX_PARALLEL);
    }
    if (point.isTime() && repository.isEmpty() && gardener.isEmpty()) {
      return Optional.of("restoring to a time requires --repository or --from-gardener");
    }
    return asOf.misuse(repository).or(point::misuse);
  }

  boolean canBeSalvaged() {
    return snapshotFile.isPresent() || memberDirectory.isPresent();
  }

  Optional<String> repository() {
    return repository.map(ResolvedRepository::address);
  }

  RestorePointOptions point() {
    return point;
  }

  /** Returns a restore of the chosen source and point. There must be no {@link #misuse}. */
  public Restore toRestore(LineageOption lineage, KeysetOption keyset) throws IOException {
    RestoreSource source =
        repository.isEmpty() ? otherSource() : repository(repository.get(), lineage, keyset);
    return Restore.from(source).at(point.target());
  }

  private BackupRepository repository(
      ResolvedRepository resolved, LineageOption lineage, KeysetOption keyset) throws IOException {
    BackupRepository backup =
        lineage
            .in(RestoreSource.repository(asOf.applyTo(resolved)).withKeyset(keyset.cipher()))
            .withArchives(archives::applyTo)
            .readingAhead(parallel);
    BackupRepository checked = skipHashCheck ? backup.withoutSnapshotHashCheck() : backup;
    return second.address().map(checked::withSecondRepository).orElse(checked);
  }

  private RestoreSource otherSource() {
    return snapshotFile
        .map(archives::at)
        .map(skipHashCheck ? RestoreSource::snapshotWithoutHashCheck : RestoreSource::snapshot)
        .or(() -> memberDirectory.map(this::member))
        .or(
            () ->
                storeDirectory.map(
                    dir -> RestoreSource.of(dir.toString(), new DataDirectorySource(dir))))
        .or(() -> replicaDirectory.map(RestoreSourceOptions::replica))
        .or(
            () ->
                gardener.map(
                    address -> RestoreSource.gardener(address, archives.unpackDirectory())))
        .orElseThrow();
  }

  public static RestoreSource replica(Path directory) {
    return RestoreSource.of(directory.toString(), new ReplicaDirectorySource(directory));
  }

  private RestoreSource member(Path directory) {
    StoppedMember member =
        RestoreSource.memberDirectory(directory).spillingTo(archives.unpackDirectory());
    StoppedMember withLog = walDirectory.map(member::withWalDirectory).orElse(member);
    return includeUncommitted ? withLog.includingUncommitted() : withLog;
  }

  @Override
  public RepositoryRequest repositoryRequest() {
    RepositoryRequest request = RepositoryRequest.required(given);
    return Stream.of(
                snapshotFile,
                memberDirectory,
                walDirectory,
                storeDirectory,
                replicaDirectory,
                gardener)
            .anyMatch(Optional::isPresent)
        ? request.withoutSettings()
        : request;
  }

  @Override
  public void complete(AccessResolver access) {
    repository = access.repository();
  }
}
