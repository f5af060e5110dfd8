package io.lodestone.concurrent;

import java.util.concurrent.CompletableFuture;

/**
 * Waits for processes without {@link Process#onExit}, which needs a free thread in the common pool.
 */
public final class Processes {
  private Processes() {}

  /** Completes once the process has ended. */
  public static CompletableFuture<Process> onExit(Process process) {
    CompletableFuture<Process> ended = new CompletableFuture<>();
    Threads.daemon(
            "process-wait",
            () -> {
              try {
                process.waitFor();
                ended.complete(process);
              } catch (InterruptedException e) {
                ended.completeExceptionally(e);
              }
            })
        .start();
    return ended;
  }
}
