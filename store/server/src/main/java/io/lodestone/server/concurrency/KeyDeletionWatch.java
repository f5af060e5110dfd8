package io.lodestone.server.concurrency;

import com.google.protobuf.ByteString;
import io.lodestone.mvcc.ChangeListener;
import io.lodestone.mvcc.log.Change;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/**
 * Notifies {@link LockWaiters} when a key is deleted, so that the next client can get a lock or win
 * an election. Thread-safe.
 */
public final class KeyDeletionWatch implements ChangeListener {
  private final Map<ByteString, List<CompletableFuture<Void>>> waiting = new ConcurrentHashMap<>();
  private final Executor executor;

  /** Waiters are notified on {@code executor}, which must take a task for each of them. */
  public KeyDeletionWatch(Executor executor) {
    this.executor = executor;
  }

  /**
   * Completes with the next deletion of {@code key} that becomes visible, or earlier if very many
   * keys have changed at once. So the caller must check whether the key still exists. A caller that
   * no longer waits cancels the future.
   */
  CompletableFuture<Void> of(ByteString key) {
    CompletableFuture<Void> deleted = new CompletableFuture<>();
    waiting.compute(
        key,
        (same, others) -> {
          List<CompletableFuture<Void>> all =
              others == null ? new CopyOnWriteArrayList<>() : others;
          all.add(deleted);
          return all;
        });
    var unused = deleted.whenComplete((done, failure) -> remove(key, deleted));
    return deleted;
  }

  @SuppressWarnings("ReferenceEquality") // Each waiter has a future of its own.
  private void remove(ByteString key, CompletableFuture<Void> deleted) {
    waiting.computeIfPresent(
        key,
        (same, all) -> {
          all.removeIf(other -> other == deleted);
          return all.isEmpty() ? null : all;
        });
  }

  @Override
  public boolean needsPrevious() {
    return false;
  }

  @Override
  public void changed(long head, List<Change> changes) {
    if (waiting.isEmpty()) {
      return;
    }
    for (Change change : changes) {
      if (change.record().tombstone()) {
        List<CompletableFuture<Void>> all = waiting.get(change.record().key());
        if (all != null) {
          all.forEach(deleted -> deleted.completeAsync(() -> null, executor));
        }
      }
    }
  }

  /** Notifies all waiters, because any key may be among the dropped changes. */
  @Override
  public void skipped(long head) {
    waiting
        .values()
        .forEach(all -> all.forEach(deleted -> deleted.completeAsync(() -> null, executor)));
  }
}
