package io.lodestone.cli.process;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lodestone.api.DnsCacheSettings;
import io.lodestone.concurrent.Threads;
import org.jspecify.annotations.NullMarked;

/**
 * Sets up the process while the main thread builds the commands. The DNS settings make the JDK open
 * every jar in search of a logger, which takes a tenth of a short command's time.
 *
 * <p>SLF4J is left to the main thread: a logger that one thread gets while another starts SLF4J can
 * stay silent for good.
 */
@NullMarked
public final class StartUp {
  // No lambda: the thread could not start until the JVM has linked its first one, which takes long.
  private static final Thread THREAD =
      Threads.daemon(
          "start-up",
          new Runnable() {
            @Override
            public void run() {
              DnsCacheSettings.keepShortly();
            }
          });

  private StartUp() {}

  /** For a main method, once. */
  public static void begin() {
    LoggingProvider.select();
    THREAD.start();
  }

  /** Returns when a command may resolve names; at once if the set-up has not begun. */
  public static void await() {
    Uninterruptibles.joinUninterruptibly(THREAD);
  }
}
