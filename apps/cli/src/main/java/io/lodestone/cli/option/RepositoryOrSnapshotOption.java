package io.lodestone.cli.option;

import io.lodestone.backup.access.AccessRequest;
import io.lodestone.backup.access.AccessResolver;
import io.lodestone.cli.process.Program;
import io.lodestone.repository.Repository;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.RestoreSource;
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

  private String address = "";

  @Mixin private final RepositoryAsOfOption asOf = new RepositoryAsOfOption();
  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final SnapshotArchiveOptions archives = new SnapshotArchiveOptions();

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli sets it
  private CommandSpec command;

  /** Opens the repository or the snapshot. Fails with a hint if there is neither. */
  public Repository open() throws IOException {
    RepositoryOrSnapshot opener = opener(asOf.applyTo(address));
    return credentials()
        .map(opener::withCredentials)
        .orElse(opener)
        .withKeyset(keyset.cipher())
        .openToRead()
        .forCluster(Program.of(command).clusterFor(address))
        .warningTo(RepositoryOption.warningsOf(command));
  }

  /** Opens another snapshot with the same options. */
  Repository openSnapshot(String other) throws IOException {
    return opener(other).openSnapshot().warningTo(RepositoryOption.warningsOf(command));
  }

  private RepositoryOrSnapshot opener(String at) {
    return RepositoryOrSnapshot.at(at).withArchives(archives::applyTo);
  }

  /** Returns the source of a restore, which opens it. */
  BackupRepository toSource() throws IOException {
    BackupRepository source =
        RestoreSource.repository(asOf.applyTo(address))
            .forCluster(Program.of(command).clusterFor(address))
            .withKeyset(keyset.cipher())
            .withArchives(archives::applyTo);
    return credentials().map(source::withCredentials).orElse(source);
  }

  private Optional<ObjectStoreCredentials> credentials() {
    return Program.of(command).credentialsFor(address);
  }

  @Override
  public AccessRequest.RepositoryNeed repositoryNeed() {
    return given.isPresent()
        ? AccessRequest.RepositoryNeed.OPTIONAL
        : AccessRequest.RepositoryNeed.REQUIRED;
  }

  @Override
  public boolean namesTarget() {
    return given.isPresent();
  }

  @Override
  public void complete(AccessResolver access) {
    address = CommandAccess.requireRepository(command, access, given);
  }
}
