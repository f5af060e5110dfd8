package io.lodestone.cli.process;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lodestone.api.DnsCacheSettings;
import io.lodestone.concurrent.Threads;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Sets up the process's DNS cache and its log, while the main thread builds the commands. Both make
 * the JDK open every jar, which takes a fifth of a short command's time.
 */
@NullMarked
public final class StartUp {
  private static final Thread THREAD = Threads.daemon("start-up", StartUp::setUp);

  private StartUp() {}

  /** For a main method, once. */
  public static void begin() {
    LoggingProvider.select();
    THREAD.start();
  }

  /** Returns when a command may resolve names and log; at once if the set-up has not begun. */
  public static void await() {
    Uninterruptibles.joinUninterruptibly(THREAD);
  }

  private static void setUp() {
    DnsCacheSettings.keepShortly();
    var unused = LoggerFactory.getILoggerFactory();
  }
}
