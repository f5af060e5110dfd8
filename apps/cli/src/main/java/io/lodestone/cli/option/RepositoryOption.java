package io.lodestone.cli.option;

import io.lodestone.api.Consent;
import io.lodestone.api.KeyText;
import io.lodestone.api.ShellWords;
import io.lodestone.backup.config.EncryptionSetting;
import io.lodestone.cli.process.Program;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.MachineKeysets;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.archive.BackupDestination;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --repository}, for commands that cannot do without a repository. */
public final class RepositoryOption implements AccessOptions {
  public static final String HELP =
      "where backups are stored: file:/path, s3://bucket/prefix?endpoint=URL&region=NAME&path-style=true, minio://host:port/bucket/prefix?tls=false, or azure://container/prefix?account=NAME; add cacert=FILE for a private CA; credentials are read from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or from AZURE_STORAGE_KEY";

  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = HELP)
  private Optional<String> given = Optional.empty();

  @Mixin private final KeysetOption keyset = new KeysetOption();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  /** Opens the repository. Fails with a hint if there is none, or a snapshot instead. */
  public Repository open() throws IOException {
    return opener().open().forCluster(cluster()).warningTo(warningsOf(command));
  }

  /** The cluster of the settings that have supplied the repository. */
  public Optional<ConfiguredCluster> cluster() {
    return CommandAccess.requireRepository(command).cluster();
  }

  private RepositoryOrSnapshot opener() throws IOException {
    return RepositoryOrSnapshot.at(CommandAccess.requireRepository(command))
        .withKeyset(keyset.cipher());
  }

  /** Prints a repository's warnings on the command's standard error. */
  public static Consumer<String> warningsOf(CommandSpec command) {
    PrintWriter err = command.commandLine().getErr();
    return warning -> {
      err.println("warning: " + KeyText.visible(warning));
      err.flush();
    };
  }

  /**
   * Returns the repository as one to write into. Without a keyset from the options, a new
   * repository gets that of the machine's settings.
   */
  public BackupDestination toWrite(NoEncryptionOption plain) throws IOException {
    ResolvedRepository resolved = CommandAccess.requireRepository(command);
    RepositoryOrSnapshot place = RepositoryOrSnapshot.at(resolved);
    if (plain.isGiven()) {
      if (command.commandLine().getParseResult().hasMatchedOption("--keyset")) {
        throw new ParameterException(
            command.commandLine(), "--keyset and --no-encryption cannot be used together");
      }
      return place.toWrite(EncryptionRule.EVERYWHERE);
    }
    ContentCipher named = keyset.cipher();
    if (named.newest().isPresent()) {
      return place.withKeyset(named).toWrite(EncryptionRule.EVERYWHERE);
    }
    MachineKeysets machine = MachineKeysets.find(Program.of(command).settingsLocation(), resolved);
    Optional<ContentCipher> found;
    try (ObjectStore store = place.openStore()) {
      found = machine.keysFor(store);
    }
    if (found.isPresent()) {
      PrintWriter err = command.commandLine().getErr();
      err.println(
          "encrypting with this machine's keyset; read the backup with --keyset "
              + KeyText.visible(ShellWords.quote(machine.keyset().orElseThrow())));
      err.flush();
    }
    return place.withKeyset(found.orElse(named)).toWrite(machine.rule());
  }

  /** Returns the harms that the options accept, and the settings that supply the repository. */
  public Consent consent(NoEncryptionOption plain) {
    return plain.isGiven()
        ? plain.consent()
        : CommandAccess.requireRepository(command)
            .saved()
            .map(cluster -> cluster.read(EncryptionSetting::consentOf))
            .orElse(Consent.NONE);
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
