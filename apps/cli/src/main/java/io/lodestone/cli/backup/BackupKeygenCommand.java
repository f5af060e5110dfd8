package io.lodestone.cli.backup;

import io.lodestone.api.Outcome;
import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.keys.KeysetChange;
import java.io.IOException;
import java.nio.file.Path;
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
      "With --rotate, adds a key to an existing keyset (exit code 3). Save the file, and run that again",
      "with --accept unsaved-key: only then does the key encrypt. Older keys are kept for older data.",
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
  @Mixin private final AcceptOption accept = new AcceptOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(names = "--file", required = true, paramLabel = "FILE", description = "the keyset file")
  private Path file = Path.of("");

  @Option(
      names = "--rotate",
      description = "add a key to the existing keyset, or begin to use the one that was added")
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
  public Ending call() throws IOException, InterruptedException {
    if (from.isPresent() && (rotate || wrap.isEmpty())) {
      throw new ParameterException(
          command.commandLine(),
          rotate
              ? "--from and --rotate cannot be used together"
              : "--from needs --wrap KEY, or --wrap none for an unencrypted copy");
    }
    return Runner.of(command)
        .accepting(accept.consent())
        .run(
            rotate ? KeysetChange.rotating(file, wrap) : KeysetChange.creating(file, from, wrap),
            (step, outcome) -> print(outcome));
  }

  private void print(Outcome<KeysetChange.Written> outcome) {
    KeysetChange.Written written = outcome.result();
    output.print(
        new Report()
            .fact("file", file)
            .fact("newestKey", written.waitingKey().orElse(written.usedKey()))
            .fact("usedKey", written.usedKey())
            .fact("keys", written.keys())
            .fact("wrappedBy", written.wrappedBy().orElse(KeysetChange.UNWRAPPED))
            .shortfalls(outcome.shortfalls()));
  }
}
