package io.lodestone.cli.option;

import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option {@code --repository} of commands that only read, and so also take a snapshot. */
@NullMarked
public final class RepositoryOrSnapshotOption implements AccessOptions {
  public static final String HELP =
      RepositoryOption.HELP
          + "; or a snapshot, which may be compressed (gzip, bzip2, zstd), in a zip or tar archive, or encrypted with age";

  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = HELP)
  private Optional<String> given = Optional.empty();

  @Mixin private final RepositoryAsOfOption asOf = new RepositoryAsOfOption();
  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final SnapshotArchiveOptions archives = new SnapshotArchiveOptions();

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli sets it
  private CommandSpec command;

  /** Opens the repository or the snapshot. Fails with a hint if there is neither. */
  public Repository open() throws IOException {
    ResolvedRepository repository = repository();
    return RepositoryOrSnapshot.at(repository)
        .withArchives(archives::applyTo)
        .withKeyset(keyset.cipher())
        .openToRead()
        .forCluster(repository.cluster())
        .warningTo(RepositoryOption.warningsOf(command));
  }

  /** Opens another snapshot with the same options. */
  Repository openSnapshot(String other) throws IOException {
    return RepositoryOrSnapshot.at(other)
        .withArchives(archives::applyTo)
        .openSnapshot()
        .warningTo(RepositoryOption.warningsOf(command));
  }

  /** Returns the source of a restore, which opens it. */
  BackupRepository toSource() throws IOException {
    return RestoreSource.repository(repository())
        .withKeyset(keyset.cipher())
        .withArchives(archives::applyTo);
  }

  private ResolvedRepository repository() {
    return asOf.applyTo(CommandAccess.requireRepository(command));
  }

  @Override
  public RepositoryRequest repositoryRequest() {
    return RepositoryRequest.required(given);
  }

  @Override
  public void complete(AccessResolver access) {
    ResolvedRepository unused = CommandAccess.requireRepository(command);
  }
}
