package io.lodestone.migrate.cluster;

import com.google.common.base.Throwables;
import com.google.common.collect.Lists;
import io.lodestone.api.LeaseId;
import io.lodestone.concurrent.Threads;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;

/**
 * Runs blocking work for each of many leases, concurrently, so that round trips do not add up. To
 * read TTLs only, use {@link io.lodestone.client.LeaseReader}. Thread-safe.
 */
public final class LeaseBatch {
  private static final int CALLS_AT_ONCE = 64;

  /** A copy has a batch for each transaction, so threads are kept until they are idle a minute. */
  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Threads.daemons("migrate-lease-batch"));

  /** A thread-safe call about one lease. */
  public interface Query<T> {
    T ask(LeaseId lease) throws InterruptedException;
  }

  /** A thread-safe change of one lease. */
  public interface Change {
    void apply(LeaseId lease) throws InterruptedException;
  }

  private LeaseBatch() {}

  public static void forEach(Collection<LeaseId> leases, Change change)
      throws InterruptedException {
    Map<LeaseId, Boolean> unused =
        map(
            leases,
            lease -> {
              change.apply(lease);
              return true;
            });
  }

  /** Returns each lease's result. Fails as the first failed call has. */
  public static <T> Map<LeaseId, T> map(Collection<LeaseId> leases, Query<T> query)
      throws InterruptedException {
    List<LeaseId> all = List.copyOf(leases);
    if (all.size() <= 1) {
      return all.isEmpty() ? Map.of() : Map.of(all.get(0), query.ask(all.get(0)));
    }
    List<FutureTask<T>> calls =
        all.stream().map(lease -> new FutureTask<>(() -> query.ask(lease))).toList();
    Queue<Runnable> waiting = new ConcurrentLinkedQueue<>(calls);
    try {
      for (int i = 0; i < Math.min(CALLS_AT_ONCE, calls.size()); i++) {
        THREADS.execute(() -> runAll(waiting));
      }
      Map<LeaseId, T> results = new LinkedHashMap<>();
      for (int i = 0; i < all.size(); i++) {
        results.put(all.get(i), calls.get(i).get());
      }
      return results;
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
      throw new IllegalStateException("a call about a lease has failed", e);
    } finally {
      // The last ones first, so that no interrupted thread begins another call.
      Lists.reverse(calls).forEach(call -> call.cancel(true));
    }
  }

  private static void runAll(Queue<Runnable> calls) {
    for (Runnable call = calls.poll(); call != null; call = calls.poll()) {
      call.run();
    }
  }
}
