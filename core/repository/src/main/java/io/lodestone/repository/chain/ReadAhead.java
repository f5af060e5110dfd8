package io.lodestone.repository.chain;

import com.google.common.primitives.Longs;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.ReadAheadStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Fetches the entries that a reader of a log will ask for next, so that a distant store costs one
 * round trip for dozens of them. The window doubles with each entry, so a search that ends early
 * wastes little. It shrinks for large entries. A folder is read directly.
 *
 * <p>A failure is thrown only when its entry is asked for. Asking for an entry again reads it
 * again. Confined to one reader. The threads belong to the repository's {@link ReadAheadStore},
 * which ends them when it is closed.
 *
 * @param <T> an entry or its header
 */
@NullMarked
public final class ReadAhead<T> {
  private static final int WIDEST = ReadAheadStore.WIDEST;
  private static final long WINDOW_BYTES = 8 << 20;

  /** How far it looks for entries that the reader will not skip. */
  private static final int MOST_SKIPPED = 256;

  /** A request to the store. */
  public interface Request<K, T> {
    T send(K key) throws IOException;
  }

  private record Pending<T>(long seq, FutureTask<T> result) {}

  private final EntryLog log;
  private final Request<Long, T> request;
  private final ToLongFunction<T> sizeBytes;
  private final Deque<Pending<T>> pending = new ArrayDeque<>();
  private final boolean remote;
  private Request<Long, Boolean> isSkipped = seq -> false;
  private long window = 1;

  private ReadAhead(EntryLog log, Request<Long, T> request, ToLongFunction<T> sizeBytes) {
    this.log = log;
    this.request = request;
    this.sizeBytes = sizeBytes;
    this.remote = isRemote(log);
  }

  /** Reads as {@link EntryLog#read(long)} does. */
  public static ReadAhead<OpenedObject<EntryHeader>> entries(EntryLog log) {
    return new ReadAhead<>(log, seq -> log.read(seq), OpenedObject::sizeBytes);
  }

  /** The same for a reader that skips entries. */
  public static ReadAhead<OpenedObject<EntryHeader>> entries(EntryLog log, LogIndexes indexes) {
    ReadAhead<OpenedObject<EntryHeader>> entries = entries(log);
    entries.isSkipped = seq -> indexes.skipped(seq).isPresent();
    return entries;
  }

  /** Reads as {@link EntryLog#readableHeader} does. */
  public static ReadAhead<Optional<EntryHeader>> headers(EntryLog log) {
    return new ReadAhead<>(log, log::readableHeader, header -> 1);
  }

  /** Whether requests to this log cross a network. */
  public static boolean isRemote(EntryLog log) {
    return ObjectStores.isRemote(log.store().location());
  }

  /** Reads entry {@code seq} or its span, for a reader that goes on up to {@code last}. */
  public T forward(long seq, long last) throws IOException {
    return read(seq, Math.max(seq, last), 1);
  }

  /** The same for a reader that goes back to {@code first}. */
  public T backward(long seq, long first) throws IOException {
    return read(seq, Math.min(seq, first), -1);
  }

  private T read(long seq, long end, int direction) throws IOException {
    if (!remote) {
      return request.send(seq);
    }
    while (!pending.isEmpty() && pending.element().seq() != seq) {
      pending.remove().result().cancel(false);
    }
    if (pending.isEmpty()) {
      pending.add(new Pending<>(seq, new FutureTask<>(() -> request.send(seq))));
    }
    long skipped = 0;
    for (long next = following(pending.getLast().seq(), direction);
        pending.size() < window && (end - next) * direction >= 0 && skipped < MOST_SKIPPED;
        next = following(next, direction)) {
      if (isSkipped.send(next)) {
        skipped += 1;
      } else {
        pending.add(new Pending<>(next, start(log, request, next)));
      }
    }
    T result = await(pending.remove().result());
    long windowBytes = Math.min(WINDOW_BYTES, HeapShares.PROCESS.bufferBytes());
    window =
        Math.max(1, Longs.min(2 * window, WIDEST, windowBytes / sizeBytes.applyAsLong(result)));
    return result;
  }

  private long following(long seq, int direction) throws IOException {
    return log.spanOver(seq)
            .map(span -> direction > 0 ? span.lastSeq() : span.firstSeq())
            .orElse(seq)
        + direction;
  }

  /** Forgets what was fetched, for example because entries were merged. */
  public void discard() {
    pending.forEach(one -> one.result().cancel(false));
    pending.clear();
  }

  /**
   * Sends independent requests with small results, many at a time. Returns the results in order.
   */
  public static <K, T> List<T> all(EntryLog log, Collection<K> keys, Request<K, T> request)
      throws IOException {
    List<T> results = new ArrayList<>();
    Deque<FutureTask<T>> running = new ArrayDeque<>();
    boolean parallel = keys.size() > 1 && isRemote(log);
    for (K key : keys) {
      if (parallel) {
        running.add(start(log, request, key));
      } else {
        results.add(request.send(key));
      }
      if (running.size() == WIDEST) {
        results.add(await(running.remove()));
      }
    }
    for (FutureTask<T> task : running) {
      results.add(await(task));
    }
    return results;
  }

  private static <K, T> FutureTask<T> start(EntryLog log, Request<K, T> request, K key) {
    FutureTask<T> task = new FutureTask<>(() -> request.send(key));
    ReadAheadStore.offer(log.store(), task);
    return task;
  }

  private static <T> T await(FutureTask<T> task) throws IOException {
    task.run(); // does nothing if another thread has begun it
    return ObjectPrefetcher.result(task);
  }
}
