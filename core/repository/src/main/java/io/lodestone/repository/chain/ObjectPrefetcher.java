package io.lodestone.repository.chain;

import io.lodestone.concurrent.Threads;
import io.lodestone.repository.format.ObjectBuffer;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartMemory;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.ReadAheadStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Reads the next parts of an entry in advance. Each one is read on a thread of its own, which also
 * checks its hash. Entries are left to {@link ReadAhead}. Confined to one reader.
 */
public final class ObjectPrefetcher implements AutoCloseable {
  private final EntryLog log;
  private final int count;
  private final ExecutorService executor;

  private record PartReading(ObjectBuffer buffer, Future<OpenedObject<PartHeader>> object) {}

  /**
   * @param count objects in progress at a time, above 0; each is held in memory, so a small heap
   *     lowers it
   */
  public ObjectPrefetcher(EntryLog log, int count) {
    this.log = log;
    this.count = PartMemory.fitting(count);
    this.executor = Executors.newFixedThreadPool(this.count, Threads.daemons("repository-ahead"));
  }

  /** Runs work on one of the threads that read ahead. */
  public <T> Future<T> submit(Callable<T> work) {
    return executor.submit(work);
  }

  /** The parts of one entry, in order. */
  Parts parts(List<PartReference> parts) {
    return new Parts(parts);
  }

  /** Parts that are read ahead. Confined to the reader. */
  final class Parts {
    private final Deque<PartReference> waiting;
    private final Deque<PartReading> underWay = new ArrayDeque<>();
    private Optional<ObjectBuffer> inUse = Optional.empty();

    private Parts(List<PartReference> parts) {
      this.waiting = new ArrayDeque<>(parts);
    }

    boolean hasNext() {
      return !waiting.isEmpty() || !underWay.isEmpty();
    }

    /** Returns the next part. The one before is overwritten, and must no longer be read. */
    OpenedObject<PartHeader> next() throws IOException {
      while (underWay.size() < count && !waiting.isEmpty()) {
        PartReference part = waiting.remove();
        ObjectBuffer buffer = inUse.orElseGet(ObjectBuffer::new);
        inUse = Optional.empty();
        underWay.add(new PartReading(buffer, executor.submit(() -> log.read(part, buffer))));
      }
      inUse = Optional.empty();
      PartReading oldest = underWay.remove();
      OpenedObject<PartHeader> part = result(oldest.object);
      inUse = Optional.of(oldest.buffer);
      return part;
    }

    void discard() {
      new ArrayList<>(underWay).forEach(reading -> reading.object.cancel(false));
      underWay.clear();
    }
  }

  /** Waits for the result of work on another thread. If the work has failed, throws its failure. */
  public static <T> T result(Future<T> work) throws IOException {
    try {
      return work.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      InterruptedIOException stopped = new InterruptedIOException("stopped while reading ahead");
      stopped.initCause(e);
      throw stopped;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      if (e.getCause() instanceof IOException failure) {
        throw new IOException(failure.getMessage(), failure);
      }
      throw new IllegalStateException("reading ahead failed", e.getCause());
    }
  }

  /** Ends all work in progress, and waits for it. */
  @Override
  public void close() {
    ReadAheadStore.stopAndAwait(executor);
  }
}
