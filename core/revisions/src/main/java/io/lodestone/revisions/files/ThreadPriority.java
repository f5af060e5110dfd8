package io.lodestone.revisions.files;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of one thread on Linux. Java 17 has no call for that, so it runs {@code
 * renice}. Threads and programs that the thread starts later inherit the priority.
 */
@NullMarked
final class ThreadPriority {
  /**
   * A tenth of the normal share. With less, a busy machine would delay all threads of this process,
   * since each garbage collection waits for this one to stop.
   */
  static final int LOW_NICENESS = 10;

  private static final Logger LOG = LoggerFactory.getLogger(ThreadPriority.class);
  private static final Path THREAD = Path.of("/proc/thread-self");

  /** The place of the niceness among the fields that follow the name: see proc_pid_stat(5). */
  private static final int NICENESS_FIELD = 16;

  private static final long TIMEOUT_SECONDS = 5;

  private ThreadPriority() {}

  /** Lowers the calling thread's priority for good, where the system allows it. */
  static void lower() {
    try {
      if (niceness() < LOW_NICENESS) {
        renice(String.valueOf(Files.readSymbolicLink(THREAD).getFileName()));
      }
    } catch (IOException e) {
      LOG.atDebug().setCause(e).log("bulk work keeps its normal priority");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The niceness of the calling thread. */
  static int niceness() throws IOException {
    String stat = Files.readString(THREAD.resolve("stat"), StandardCharsets.ISO_8859_1);
    return Integer.parseInt(
        stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICENESS_FIELD]);
  }

  private static void renice(String threadId) throws IOException, InterruptedException {
    Process renice =
        new ProcessBuilder("renice", Integer.toString(LOW_NICENESS), "-p", threadId)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.DISCARD)
            .start();
    try {
      if (!renice.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || renice.exitValue() != 0) {
        throw new IOException("renice has failed");
      }
    } finally {
      renice.destroyForcibly();
    }
  }
}
