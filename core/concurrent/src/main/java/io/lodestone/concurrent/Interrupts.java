package io.lodestone.concurrent;

/** Gives an interrupt one form, whichever library has noticed it. */
public final class Interrupts {
  private Interrupts() {}

  /**
   * Throws if this thread is interrupted, and clears that status. File channels, gRPC and HTTP
   * clients each report an interrupt as a failure of their own, which becomes the cause.
   */
  public static void throwIfInterrupted(Exception failure) throws InterruptedException {
    if (Thread.interrupted()) {
      InterruptedException interrupted = new InterruptedException("the job was interrupted");
      interrupted.initCause(failure);
      throw interrupted;
    }
  }
}
