package io.lodestone.revisions.files;

import io.lodestone.concurrent.Scheduler;
import io.lodestone.concurrent.Threads;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Makes work on a whole database give way to an etcd on the same machine. A program turns this on
 * with {@link #paceIf}. The choice holds for the whole process, since disk and processors are the
 * whole machine's.
 *
 * <ul>
 *   <li>Large files are synced and deleted in small steps, on any thread: see {@link BulkFiles}.
 *   <li>A <em>bulk thread</em> gets a low priority, and rests while etcd answers slowly: see {@link
 *       ThreadPace}. A thread that a bulk thread creates is one too. Nothing that follows a
 *       cluster's changes or serves clients may run on one.
 * </ul>
 *
 * <p>Thread-safe.
 */
@NullMarked
public final class BulkWork {
  private static final EtcdLatency LATENCY = new EtcdLatency(Scheduler.system());
  private static final ThreadLocal<ThreadPace> THREAD_PACE =
      ThreadLocal.withInitial(
          () -> new ThreadPace(Scheduler.system(), LATENCY, ThreadPriority::lower));
  private static final ThreadLocal<Boolean> IS_BULK_THREAD = new InheritableThreadLocal<>();
  private static final AtomicInteger URGENT_TASKS = new AtomicInteger();

  private static volatile BooleanSupplier condition = () -> false;

  private BulkWork() {}

  /** Paces bulk work while {@code besideEtcd} holds. By default nothing is paced. */
  public static void paceIf(BooleanSupplier besideEtcd) {
    condition = besideEtcd;
  }

  /** Whether bulk work is paced at this moment. */
  public static boolean isPaced() {
    return URGENT_TASKS.get() == 0 && condition.getAsBoolean();
  }

  /**
   * Suspends all pauses until the result is closed, also for files that are open. For a step that
   * etcd's clients wait for.
   */
  public static Suspension suspendPacing() {
    URGENT_TASKS.incrementAndGet();
    return URGENT_TASKS::decrementAndGet;
  }

  /** To be closed once. */
  public interface Suspension extends AutoCloseable {
    @Override
    void close();
  }

  /** Returns a bulk thread, which is a daemon and is not started. */
  public static Thread thread(String name, Runnable task) {
    return Threads.daemon(
        name,
        () -> {
          adoptCurrentThread();
          task.run();
        });
  }

  public static ThreadFactory threads(String name) {
    return task -> thread(name, task);
  }

  /** Makes the calling thread a bulk thread for the rest of its life. */
  public static void adoptCurrentThread() {
    IS_BULK_THREAD.set(true);
  }

  public static boolean isBulkThread() {
    return Boolean.TRUE.equals(IS_BULK_THREAD.get());
  }

  /** Counts bytes that the calling thread has read or written. A bulk thread may rest here. */
  public static void advance(long bytes) {
    if (isBulkThread() && isPaced()) {
      THREAD_PACE.get().advance(bytes);
    }
  }

  /** Returns a gauge for the response times of one connection to etcd. */
  public static EtcdLatency.Gauge newLatencyGauge() {
    return LATENCY.newGauge();
  }
}
