package io.lodestone.cli.process;

import io.lodestone.concurrent.Threads;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jline.utils.Signals;

/**
 * Ends the program on SIGTERM and SIGINT. The running command is asked to stop and gets time to
 * flush its data. Its exit code becomes that of the process. A command without a stop action is
 * terminated; it leaves nothing partial behind. Thread-safe.
 */
public final class Shutdown {
  private static final long TIMEOUT_SECONDS = 30;

  /** The JVM's own exit code after SIGHUP. */
  private static final int HUNG_UP = 129;

  private final AtomicReference<Optional<Runnable>> stop = new AtomicReference<>(Optional.empty());
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile int exitCode;
  private volatile boolean listening;

  /** Listens for signals from now on. */
  public void listen() {
    listening = true;
    Runtime.getRuntime().addShutdownHook(Threads.named("shutdown", this::onSignalOrExit));
  }

  /** Sets the action that asks the running command to stop. {@code action} must return at once. */
  public void onStop(Runnable action) {
    stop.set(Optional.of(action));
  }

  /**
   * Lets the running command outlive a SIGHUP for which {@code goesOn} returns true. Otherwise that
   * signal acts like SIGTERM, as it does by default. Does nothing before {@link #listen}.
   */
  public void outliveHangupIf(BooleanSupplier goesOn) {
    if (listening) {
      Signals.register(
          "HUP",
          () -> {
            if (!goesOn.getAsBoolean()) {
              System.exit(HUNG_UP);
            }
          });
    }
  }

  /** Asks the running command to stop, as a signal does, if it has set an action for that. */
  public void ask() {
    stop.get().ifPresent(Runnable::run);
  }

  /** Ends the process. */
  public void exit(int code) {
    exitCode = code;
    ended.countDown();
    System.exit(code);
  }

  /**
   * Asks the running command to stop. Also runs on an ordinary exit, after the command has ended.
   */
  private void onSignalOrExit() {
    stop.get().ifPresent(this::askAndWait);
  }

  private void askAndWait(Runnable action) {
    action.run();
    try {
      if (ended.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        Runtime.getRuntime().halt(exitCode);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
