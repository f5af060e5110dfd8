package io.lodestone.migrate.cluster;

import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Scheduler.BlockingTask;

/** Reports an interrupt as a connection does: by a failure, with the flag restored. Stateless. */
final class Interrupts {
  interface BlockingCall<T> {
    T call() throws InterruptedException;
  }

  private Interrupts() {}

  static <T> T call(BlockingCall<T> call) {
    try {
      return call.call();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LodestoneException(
          "the request to the cluster was interrupted",
          "the program is stopping; start it again",
          e);
    }
  }

  static void run(BlockingTask task) {
    boolean unused =
        call(
            () -> {
              task.run();
              return true;
            });
  }
}
