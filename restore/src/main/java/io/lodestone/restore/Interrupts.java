package io.lodestone.restore;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Gives an interrupt one form. File channels and network clients each report it by an exception of
 * their own, and leave the thread's flag set, which would also break off the cleanup.
 */
@NullMarked
final class Interrupts {
  private Interrupts() {}

  @FunctionalInterface
  interface Step<T> {
    T run() throws IOException, InterruptedException;
  }

  /** Runs a step. If it fails on an interrupted thread, clears the flag and throws instead. */
  static <T> T checked(Step<T> step) throws IOException, InterruptedException {
    try {
      return step.run();
    } catch (IOException | RuntimeException e) {
      if (!Thread.interrupted()) {
        throw e;
      }
      InterruptedException interrupted = new InterruptedException("the restore was interrupted");
      interrupted.initCause(e);
      throw interrupted;
    }
  }
}
