package io.lodestone.mvcc.compaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.concurrent.Threads;
import io.lodestone.mvcc.rocks.DiskFullException;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.mvcc.rocks.RocksView;
import io.lodestone.mvcc.rocks.Rows;
import io.lodestone.mvcc.rocks.WriteBatchBuilder;
import io.lodestone.mvcc.size.DatabaseSize;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out accepted compactions, one after another, on a thread of its own. Thread-safe.
 *
 * <p>Nobody else needs the rows that it removes, and nobody else removes rows, so it writes
 * concurrently with the apply thread. An unfinished compaction continues after the next start.
 */
public final class Compactor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
  private static final long POLL_FREE_SPACE_MILLIS = 1000;

  /**
   * A compaction to carry out. {@code remembered} says whether its hash is kept for later requests.
   */
  private record Task(AcceptedCompaction compaction, boolean remembered) {}

  private final RocksStore store;
  private final DatabaseSize size;
  private final BetweenBatches betweenBatches;
  private final Runnable removed;
  private final Supplier<CompactionObserver> observer;
  private final int rowsInBatch;
  private final CompactionHashCache hashes = new CompactionHashCache();
  private final LinkedBlockingQueue<Task> tasks = new LinkedBlockingQueue<>();
  private final ConcurrentSkipListMap<Long, CompletableFuture<Void>> waiting =
      new ConcurrentSkipListMap<>();
  private final Thread thread =
      Threads.named("compaction", Threads.reportingFailure(this::run, this::fail));
  private volatile long finished;

  /** The rows at the start, if they have to be counted. */
  private Optional<RocksView> uncounted = Optional.empty();

  private volatile Optional<Throwable> failure = Optional.empty();
  private volatile boolean stopping;

  /**
   * Removes nothing before {@link #start}.
   *
   * @param removed run after each compaction, so that old rows can be released
   * @param observer receives counts, at the time of the call
   */
  public Compactor(
      RocksStore store,
      DatabaseSize size,
      BetweenBatches betweenBatches,
      Runnable removed,
      Supplier<CompactionObserver> observer) {
    this(store, size, betweenBatches, removed, observer, CompactionDeleter.ROWS_IN_BATCH);
  }

  Compactor(
      RocksStore store,
      DatabaseSize size,
      BetweenBatches betweenBatches,
      Runnable removed,
      Supplier<CompactionObserver> observer,
      int rowsInBatch) {
    this.store = store;
    this.size = size;
    this.removed = removed;
    this.observer = observer;
    this.betweenBatches = betweenBatches;
    this.rowsInBatch = rowsInBatch;
    this.finished = FinishedCompactionMark.read(store.latest());
  }

  /**
   * Starts the thread, which first completes an unfinished compaction of an earlier run. If the
   * store's size is not known, it is counted before anything is removed.
   */
  public void start(long compactRevision) {
    if (!size.isCounted()) {
      uncounted = Optional.of(store.view());
    }
    if (compactRevision > finished) {
      tasks.add(new Task(new AcceptedCompaction(finished, compactRevision), false));
    }
    thread.start();
  }

  /** Carries out a compaction on this thread, in a store that no engine has opened. */
  public static void compactOffline(RocksStore store, long revision) throws IOException {
    DatabaseSize size = new DatabaseSize(store, () -> 0);
    CompactionDeleter deleter =
        new CompactionDeleter(
            store,
            size,
            FinishedCompactionMark.read(store.latest()),
            revision,
            CompactionDeleter.ROWS_IN_BATCH);
    while (deleter.step()) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("the compaction was interrupted");
      }
    }
    WriteBatchBuilder mark = store.newMutations();
    FinishedCompactionMark.write(mark, revision);
    store.write(mark);
    size.defragment();
  }

  /** Adds a compaction to the queue. */
  public void accept(AcceptedCompaction compaction) {
    tasks.add(new Task(compaction, finished == compaction.before()));
  }

  /** Completes once all rows that a compaction at {@code revision} supersedes are deleted. */
  public CompletableFuture<Void> whenDone(long revision) {
    CompletableFuture<Void> done =
        waiting.computeIfAbsent(revision, key -> new CompletableFuture<>());
    completeUpTo(finished);
    failure.ifPresent(done::completeExceptionally);
    return done;
  }

  /** The revision up to which superseded rows are deleted; -1 for none. */
  public long finished() {
    return finished;
  }

  /** The hashes of the last compactions, the newest first. */
  public List<HashKv> remembered() {
    return hashes.all();
  }

  /** The hash that was remembered at the compaction at exactly {@code revision}. */
  public Optional<HashKv> remembered(long revision) {
    return hashes.at(revision);
  }

  /** HashKV over rows that do not change; see {@link StoredHash}. */
  public HashKv hash(Rows rows, long compact, long revision, long current) {
    return new StoredHash(rows, SupersededVersions.MOST_BITMAPS).asked(compact, revision, current);
  }

  private void run() {
    try {
      count();
      while (!stopping) {
        carryOut(nextTask());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      fail(e);
    }
  }

  private void fail(Throwable cause) {
    LOG.atError().setCause(cause).log("compaction stopped; it resumes after the next start");
    failure = Optional.of(cause);
    waiting.values().forEach(done -> done.completeExceptionally(cause));
  }

  /** Leaves out compactions that a later one includes, since each of them scans the index. */
  private Task nextTask() throws InterruptedException {
    Task task = tasks.take();
    while (!task.remembered && !tasks.isEmpty()) {
      task = tasks.remove();
    }
    return task;
  }

  private void count() {
    uncounted.ifPresent(
        rows -> {
          try {
            size.count(rows, () -> stopping);
          } finally {
            rows.release();
          }
        });
    uncounted = Optional.empty();
  }

  /**
   * Carries out a compaction. Repeats it after a full disk; rows that are already deleted do no
   * harm.
   */
  private void carryOut(Task task) throws IOException, InterruptedException {
    boolean reported = false;
    while (!stopping) {
      try {
        compact(task);
        return;
      } catch (DiskFullException e) {
        if (!reported) {
          LOG.atWarn().setCause(e).log("compaction is waiting for free disk space");
          reported = true;
        }
        Thread.sleep(POLL_FREE_SPACE_MILLIS);
      }
    }
  }

  private void compact(Task task) throws IOException, InterruptedException {
    long began = System.nanoTime();
    long revision = task.compaction.revision();
    Optional<HashKv> hash = task.remembered ? Optional.of(hash(task.compaction)) : Optional.empty();
    CompactionDeleter deleter = new CompactionDeleter(store, size, finished, revision, rowsInBatch);
    while (stepObserved(deleter)) {
      betweenBatches.rest();
      if (stopping) {
        return;
      }
    }
    WriteBatchBuilder mark = store.newMutations();
    FinishedCompactionMark.write(mark, revision);
    store.write(mark);
    hash.ifPresent(hashes::add);
    removed.run();
    finished = revision;
    long took = System.nanoTime() - began;
    observer.get().compacted(deleter.removed(), took);
    completeUpTo(revision);
    LOG.atInfo()
        .addKeyValue("revision", revision)
        .addKeyValue("removedRows", deleter.removed())
        .addKeyValue("tookMillis", took / 1_000_000)
        .log("compacted history");
  }

  private boolean stepObserved(CompactionDeleter deleter) throws IOException {
    long began = System.nanoTime();
    boolean more = deleter.step();
    observer.get().compactedPart(System.nanoTime() - began);
    return more;
  }

  private HashKv hash(AcceptedCompaction compaction) {
    RocksView rows = store.view();
    try {
      return new StoredHash(rows, SupersededVersions.MOST_BITMAPS)
          .compacted(compaction.before(), compaction.revision());
    } finally {
      rows.release();
    }
  }

  private void completeUpTo(long revision) {
    Entry<Long, CompletableFuture<Void>> done = waiting.firstEntry();
    while (done != null && done.getKey() <= revision) {
      waiting.remove(done.getKey(), done.getValue());
      done.getValue().complete(null);
      done = waiting.firstEntry();
    }
  }

  /** Stops after the batch that is being removed. */
  @Override
  public void close() {
    stopping = true;
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The pause between two batches. */
  @FunctionalInterface
  public interface BetweenBatches {
    /** Waits, so that other writes can run. */
    void rest() throws InterruptedException;
  }

  /**
   * Keeps the {@code HashKV} of the last ten compactions, by their revisions, as etcd does. The
   * leader compares them with those of the other members, to find damaged data. Thread-safe.
   */
  private static final class CompactionHashCache {
    private static final int MOST = 10;

    private final Object lock = new Object();

    @GuardedBy("lock")
    private final TreeMap<Long, HashKv> hashes = new TreeMap<>();

    void add(HashKv hash) {
      synchronized (lock) {
        hashes.put(hash.revision(), hash);
        while (hashes.size() > MOST) {
          Entry<Long, HashKv> oldest = hashes.firstEntry();
          hashes.remove(oldest.getKey());
        }
      }
    }

    /** All hashes, the newest first. */
    List<HashKv> all() {
      synchronized (lock) {
        return List.copyOf(hashes.descendingMap().values());
      }
    }

    Optional<HashKv> at(long revision) {
      synchronized (lock) {
        return Optional.ofNullable(hashes.get(revision));
      }
    }
  }
}
