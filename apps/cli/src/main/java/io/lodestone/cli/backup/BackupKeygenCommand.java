package io.lodestone.cli.backup;

import io.lodestone.api.LodestoneException;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.keys.Keysets;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code backup keygen}, which makes the keyset that encrypts backups, or adds a new key
 * to it.
 */
@Command(
    name = "keygen",
    mixinStandardHelpOptions = true,
    description = {
      "Writes a new keyset for --keyset, readable only by its owner.",
      "With --rotate, adds a key to an existing keyset and encrypts new data with it."
          + " Older keys are kept to",
      "decrypt older data.",
      "With --wrap, AWS KMS, Vault or OpenBao encrypts the file, and is called"
          + " whenever a command reads it.",
      "Keep a copy somewhere other than the repository: you cannot restore without it."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup keygen --file /etc/lodestone/keyset.json",
      "  lodestone backup keygen --rotate --file /etc/lodestone/keyset.json",
      "  lodestone backup keygen --file keyset.json --wrap hcvault://vault:8200/transit/keys/backup",
      "  lodestone backup keygen --from keyset.json --file wrapped.json \\",
      "      --wrap aws-kms://arn:aws:kms:eu-central-1:111122223333:alias/backup"
    })
public final class BackupKeygenCommand implements Callable<Ending> {
  private static final String OWNER_ONLY = "rw-------";
  private static final String NONE = "none";

  @Mixin private final OutputOption output = new OutputOption();

  @Option(names = "--file", required = true, paramLabel = "FILE", description = "the keyset file")
  private Path file = Path.of("");

  @Option(names = "--rotate", description = "add a key to the existing keyset")
  private boolean rotate;

  @Option(
      names = "--from",
      paramLabel = "ADDRESS",
      description =
          "copy the keys from this keyset instead of generating a new key; requires --wrap")
  private Optional<String> from = Optional.empty();

  @Option(
      names = "--wrap",
      paramLabel = "KEY",
      description =
          "the key that encrypts the file: aws-kms://ARN,"
              + " hcvault://HOST:PORT/MOUNT/keys/NAME, or none; default: with --rotate the"
              + " file's current one, else none")
  private Optional<String> wrap = Optional.empty();

  @Spec private CommandSpec command;

  @Override
  public Ending call() throws IOException {
    if (from.isPresent() && (rotate || wrap.isEmpty())) {
      throw new ParameterException(
          command.commandLine(),
          rotate
              ? "--from and --rotate cannot be used together"
              : "--from needs --wrap KEY, or --wrap none for an unencrypted copy");
    }
    if (!rotate && Files.exists(file)) {
      throw exists();
    }
    Optional<String> address = rotate ? Optional.of("file:" + file.toAbsolutePath()) : from;
    Keyset before =
        address.isPresent() ? Keysets.open(address.get(), System::getenv) : Keyset.generate();
    Keyset keyset = rotate ? before.rotated() : before;
    Optional<String> wrappedBy = wrap.or(before::wrappedBy).filter(key -> !key.equals(NONE));
    write(
        wrappedBy.map(key -> keyset.toWrappedJson(key, System::getenv)).orElseGet(keyset::toJson));
    output.print(
        new Report()
            .fact("file", file)
            .fact("newestKey", keyset.newest().orElseThrow().keyId())
            .fact("keys", keyset.keyIds().size())
            .fact("wrappedBy", wrappedBy.orElse(NONE)));
    return Ending.COMPLETE;
  }

  /** Writes a temporary file first, so that a crash leaves the existing keys intact. */
  private void write(String json) throws IOException {
    Path temporary = Path.of(file.toAbsolutePath() + ".new");
    Files.deleteIfExists(temporary);
    Files.createFile(
        temporary,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(OWNER_ONLY)));
    Files.writeString(temporary, json + "\n", StandardOpenOption.SYNC);
    if (rotate) {
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      return;
    }
    try {
      Files.createLink(file, temporary);
    } catch (FileAlreadyExistsException e) {
      throw exists();
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private LodestoneException exists() {
    return new LodestoneException(
        file + " already exists",
        "choose another name, or add a key to it with --rotate; if you lose a key, you"
            + " lose the data encrypted with it");
  }
}
