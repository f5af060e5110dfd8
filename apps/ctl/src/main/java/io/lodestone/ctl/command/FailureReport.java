package io.lodestone.ctl.command;

import com.google.common.base.Throwables;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.StoreException;
import io.lodestone.ctl.connection.RpcFailure;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlOutput;
import io.lodestone.ctl.output.Presentation;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/**
 * Prints a failure as etcdctl does: the last line of standard error begins with {@code Error: }.
 */
public final class FailureReport {
  /** The exit codes of a program that SIGINT or SIGPIPE has ended. */
  private static final int INTERRUPTED = 130;

  private static final int NOBODY_READS = 141;

  private FailureReport() {}

  /** Work that may fail in the ways of a command. */
  @FunctionalInterface
  public interface Work {
    void run() throws IOException, InterruptedException;
  }

  /** Runs the work, prints its failure if there is one, and returns the exit code. */
  public static int exitCodeOf(Work work, CtlHost host) {
    try {
      work.run();
      return 0;
    } catch (InterruptedException | InterruptedIOException | ClosedByInterruptException e) {
      return INTERRUPTED;
    } catch (CtlFailure e) {
      return print(e, host);
    } catch (LodestoneException e) {
      return Thread.interrupted() ? INTERRUPTED : print(RpcFailure.of(e), host);
    } catch (UncheckedIOException e) {
      return print(e.getCause(), host);
    } catch (IOException e) {
      return print(e, host);
    } catch (IllegalArgumentException e) {
      // The JDK refuses a zero byte in a path or a variable.
      return print(new CtlFailure(CtlFailure.BAD_ARGUMENTS, e.getMessage(), e), host);
    }
  }

  private static int print(IOException failure, CtlHost host) {
    if (failure instanceof InterruptedIOException) {
      return INTERRUPTED;
    }
    if (String.valueOf(failure.getMessage()).contains("Broken pipe")) {
      return NOBODY_READS;
    }
    return print(new CtlFailure(CtlFailure.FAILED, describe(failure), failure), host);
  }

  /** Says what is wrong with a file, since the JDK's message is often only its path. */
  public static String describe(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return failure.getMessage() + ": no such file or directory";
    }
    return failure instanceof AccessDeniedException
        ? failure.getMessage() + ": permission denied"
        : String.valueOf(failure.getMessage());
  }

  private static int print(CtlFailure failure, CtlHost host) {
    boolean unused = Thread.interrupted(); // the command has ended, and its message is still wanted
    try {
      new CtlOutput(host.err(), Presentation.RAW)
          .atomically(
              err -> {
                cause(failure, host).ifPresent(err::line);
                if (!failure.getMessage().isEmpty()) {
                  err.line("Error: ", RedactedAddresses.text(failure.getMessage()));
                }
              });
    } catch (UncheckedIOException e) {
      // Standard error is lost too, so the exit code is all that can be told.
    }
    return failure.exitCode();
  }

  /**
   * A line with what our libraries know beyond etcdctl's message, such as why no member was
   * connected.
   */
  static Optional<String> cause(CtlFailure failure, CtlHost host) {
    return Throwables.getCausalChain(failure).stream()
        .filter(link -> link instanceof LodestoneException && !(link instanceof StoreException))
        .map(LodestoneException.class::cast)
        .findFirst()
        .map(
            known ->
                failure.getMessage().contains(known.getMessage())
                    ? host.hint(known)
                    : known.getMessage() + "; " + host.hint(known))
        .map(text -> "hint:  " + KeyText.visible(RedactedAddresses.text(text)));
  }
}
