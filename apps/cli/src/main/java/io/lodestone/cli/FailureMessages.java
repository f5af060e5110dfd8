package io.lodestone.cli;

import io.lodestone.api.FailureText;
import io.lodestone.api.Harm;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.cli.hint.AcceptingCommand;
import io.lodestone.cli.hint.CandidateCommands;
import io.lodestone.cli.hint.FileHints;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.option.NoEncryptionOption;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.process.StandardOutput;
import io.lodestone.repository.deletions.AmbiguousDeletionException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/** Prints the error of a command that failed, and a hint what to do. */
final class FailureMessages implements IExecutionExceptionHandler {
  /** Prints the failure, and returns the exit code. An unexpected exception is thrown again. */
  @Override
  public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed)
      throws Exception {
    PrintWriter err = command.getErr();
    if (failure instanceof HarmNotAcceptedException refused
        && command.getCommandSpec().optionsMap().containsKey("--accept")) {
      int code = print(refused, Hints.of(refused, command.getCommandSpec()), err);
      err.println("To accept that instead, run:");
      err.println("  " + AcceptingCommand.of(parsed.originalArgs(), refused.harms()));
      return code;
    }
    if (failure instanceof HarmNotAcceptedException refused
        && command.getCommandSpec().optionsMap().containsKey(NoEncryptionOption.NAME)
        && refused.harms().stream().allMatch(harm -> harm.kind() == Harm.Kind.LOST_ENCRYPTION)) {
      int code = print(refused, Hints.of(refused, command.getCommandSpec()), err);
      err.println("To accept that instead, run:");
      err.println(
          "  "
              + AcceptingCommand.withOptions(
                  parsed.originalArgs(), List.of(NoEncryptionOption.NAME)));
      return code;
    }
    if (failure instanceof AmbiguousDeletionException several) {
      return print(
          several,
          CandidateCommands.of(
                  parsed.originalArgs(), command.getCommandSpec(), several.candidates())
              .orElseGet(() -> Hints.of(several)),
          err);
    }
    if (failure instanceof LodestoneException known) {
      return print(known, Hints.of(known, command.getCommandSpec()), err);
    }
    if (failure instanceof InterruptedException || failure instanceof ClosedByInterruptException) {
      err.println("error: interrupted");
      return ExitCodes.FAILED;
    }
    if (failure instanceof IOException || failure instanceof UncheckedIOException) {
      err.println("error: " + withCauses(failure));
      err.println("hint:  " + FileHints.of(failure, command.getCommandSpec()));
      return ExitCodes.FAILED;
    }
    throw failure;
  }

  /** Prints the failure and its hint, and returns the exit code. */
  static int print(LodestoneException failure, PrintWriter err) {
    return print(failure, Hints.of(failure), err);
  }

  private static int print(LodestoneException failure, String hint, PrintWriter err) {
    if (failure instanceof StandardOutput.Failure lost && lost.isOfReader()) {
      return ExitCodes.NOBODY_READS;
    }
    err.println("error: " + withCauses(failure));
    err.println("hint:  " + hint);
    return ExitCodes.of(failure);
  }

  private static String withCauses(Throwable failure) {
    return RedactedAddresses.text(FailureText.of(failure))
        .lines()
        .map(KeyText::visible)
        .collect(Collectors.joining("\n"));
  }
}
