package io.lodestone.cli.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.RepositoryAsOfOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.SnapshotArchiveOptions;
import io.lodestone.cli.process.Program;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.recover.RecoverySource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options for where {@code recover} takes data and kept files from. */
final class SourceOptions {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @UsedBy({
    RecoverMode.RECOVER,
    RecoverMode.UNDO,
    RecoverMode.REJOIN,
    RecoverMode.IF_NEEDED,
    RecoverMode.REHEARSE,
    RecoverMode.STATEFUL_SET
  })
  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = RepositoryOption.HELP)
  private Optional<String> given = Optional.empty();

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO})
  @Option(
      names = "--from-snapshot-file",
      paramLabel = "FILE",
      description = "a snapshot on disk or in a bucket, which may be compressed or in an archive")
  private Optional<String> snapshot = Optional.empty();

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO})
  @Option(
      names = "--from-survivor",
      description =
          "use the surviving member's data, and the repository only for missing files; the default if no repository is configured")
  private boolean survivor;

  @UsedBy({
    RecoverMode.RECOVER,
    RecoverMode.UNDO,
    RecoverMode.REJOIN,
    RecoverMode.IF_NEEDED,
    RecoverMode.REHEARSE,
    RecoverMode.STATEFUL_SET
  })
  @Option(
      names = "--lineage",
      paramLabel = "ID",
      description =
          "the lineage to use, as shown by 'backup list'; default: the one that contains"
              + " the point")
  private Optional<String> lineage = Optional.empty();

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO, RecoverMode.REJOIN, RecoverMode.REHEARSE})
  @Mixin
  private final RepositoryAsOfOption asOf = new RepositoryAsOfOption();

  @UsedBy({
    RecoverMode.RECOVER,
    RecoverMode.UNDO,
    RecoverMode.REJOIN,
    RecoverMode.IF_NEEDED,
    RecoverMode.REHEARSE,
    RecoverMode.STATEFUL_SET
  })
  @Mixin
  private final KeysetOption keyset = new KeysetOption();

  @Mixin private final SnapshotArchiveOptions archives = new SnapshotArchiveOptions();

  RepositoryRequest repositoryRequest() {
    RepositoryRequest request = RepositoryRequest.required(given);
    return snapshot.isPresent() ? request.withoutSettings() : request;
  }

  Optional<ResolvedRepository> repository() {
    return Program.of(command).access().repository();
  }

  Optional<String> lineage() {
    return lineage;
  }

  KeysetOption keyset() {
    return keyset;
  }

  Path scratch() {
    return archives.unpackDirectory();
  }

  boolean isSurvivor() {
    return survivor;
  }

  boolean readsStandardInput() {
    return snapshot.equals(Optional.of("-"));
  }

  /**
   * Opens the source. An undo, a rejoin and a survivor must also work when the key cannot be read.
   */
  RecoverySource openIfReadable(RecoveryDisplay display) {
    try {
      return survivor && repository().isPresent() ? RecoverySource.survivor(open()) : open();
    } catch (IOException | LodestoneException e) {
      display.warning("continuing without the backup: " + e.getMessage());
      return RecoverySource.survivor();
    }
  }

  RecoverySource open() throws IOException {
    Optional<ResolvedRepository> repository = repository();
    if (snapshot.isPresent() && (repository.isPresent() || survivor)) {
      throw new ParameterException(
          command.commandLine(),
          "--from-snapshot-file cannot be used together with --repository or --from-survivor");
    }
    Optional<String> misuse = asOf.misuse(repository);
    if (misuse.isPresent()) {
      throw new ParameterException(command.commandLine(), misuse.get());
    }
    if (repository.isPresent()) {
      ResolvedRepository from = asOf.applyTo(repository.get());
      String address = from.address();
      return ObjectStores.folder(address).filter(Files::isRegularFile).isPresent()
          ? RecoverySource.snapshot(archives.at(address))
          : RecoverySource.repository(
              address, from.credentials(), keyset.cipher(), lineage, from.cluster());
    }
    return snapshot
        .map(archives::at)
        .map(RecoverySource::snapshot)
        .orElseGet(RecoverySource::survivor);
  }

  /** Opens the repository itself. The caller closes it. */
  Repository openRepository(ResolvedRepository from) throws IOException {

    ContentCipher cipher = keyset.cipher();
    ObjectStore store = asOf.applyTo(from).openStore();
    try {
      return Repository.open(store, cipher)
          .forCluster(from.cluster())
          .warningTo(RepositoryOption.warningsOf(command));
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }
}
