package io.lodestone.migrate.cutover;

import com.google.common.base.Throwables;
import io.lodestone.concurrent.PreparedTask;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.fence.Fence;
import io.lodestone.migrate.follow.CatchUpReplication;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Stops writes on the source, then replicates its last revisions to the destination. If anything
 * fails, the caller allows writes again at once.
 */
public final class FenceAndDrain {
  /** The longest time that writers wait for a side that cannot be reached. */
  public static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final Duration STEP = Duration.ofMillis(1);

  private final List<PreparedTask<?>> afterFence = new ArrayList<>();
  private final Callable<Long> raiseCall =
      this::raise; // linked in advance, so that the lag does not grow

  private final Fence fence;
  private final CatchUpReplication replication;

  public FenceAndDrain(Fence fence, CatchUpReplication replication) {
    this.fence = fence;
    this.replication = replication;
  }

  /** Replicates the revisions up to the source's last. */
  public void drain(long last) throws IOException, InterruptedException {
    replication.drainTo(last, TIMEOUT);
  }

  /** Makes {@code call} as soon as the source refuses writes; never if that fails. */
  <T> PreparedTask<T> onceFenced(String threadName, Callable<T> call) {
    PreparedTask<T> task = new PreparedTask<>(threadName, call);
    afterFence.add(task);
    return task;
  }

  /**
   * Replication continues while the fence is being raised, so that little is left to do afterwards.
   */
  public long fence() throws IOException, InterruptedException {
    FutureTask<Long> raising = new FutureTask<>(raiseCall);
    Thread thread = Threads.named("migrate-fence", raising);
    thread.start();
    try {
      while (!raising.isDone()) {
        replication.carry(STEP);
      }
    } finally {
      thread.join(); // a fence that is still on its way up could not be lowered
    }
    return outcome(raising);
  }

  private long raise() throws IOException, InterruptedException {
    long last = fence.raise();
    for (PreparedTask<?> task : afterFence) {
      task.release();
    }
    return last;
  }

  private static long outcome(Future<Long> raised) throws IOException, InterruptedException {
    try {
      return raised.get();
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      Throwables.throwIfInstanceOf(cause, IOException.class);
      Throwables.throwIfInstanceOf(cause, InterruptedException.class);
      Throwables.throwIfUnchecked(cause);
      throw new IllegalStateException("could not fence the cluster", cause);
    }
  }
}
