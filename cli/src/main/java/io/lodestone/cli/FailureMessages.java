package io.lodestone.cli;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.process.StandardOutput;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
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
    if (failure instanceof LodestoneException known) {
      return print(known, err);
    }
    if (failure instanceof InterruptedException || failure instanceof ClosedByInterruptException) {
      err.println("error: interrupted");
      return ExitCodes.FAILED;
    }
    if (failure instanceof IOException ofFile) {
      err.println("error: " + spoken(ofFile));
      err.println("hint:  check the path, its permissions and the free space, then try again");
      return ExitCodes.FAILED;
    }
    throw failure;
  }

  /** Prints the failure and its hint, and returns the exit code. */
  static int print(LodestoneException failure, PrintWriter err) {
    if (failure instanceof StandardOutput.Failure lost && lost.isOfReader()) {
      return ExitCodes.NOBODY_READS;
    }
    err.println("error: " + withCauses(failure));
    err.println("hint:  " + Hints.of(failure));
    return ExitCodes.of(failure);
  }

  /** Says what is wrong with a file, since the JDK's message is often only its path. */
  private static String spoken(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "there is no file " + failure.getMessage();
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied: " + failure.getMessage();
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "there is something else at " + failure.getMessage();
    }
    return failure instanceof FileSystemException
        ? failure.getClass().getSimpleName() + ": " + withCauses(failure)
        : withCauses(failure);
  }

  private static String withCauses(Throwable failure) {
    StringBuilder text = new StringBuilder(String.valueOf(failure.getMessage()));
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (text.indexOf(message) < 0) {
        text.append(": ").append(message);
      }
    }
    return RedactedAddresses.text(text.toString())
        .lines()
        .map(KeyText::visible)
        .collect(Collectors.joining("\n"));
  }
}
