package io.lodestone.repository.journal;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lookup.LiveRows.Cursor;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a stream on, and keeps its items until the reader {@linkplain #acknowledge acknowledges}
 * them. They normally stay in memory. If the reader is stuck, a thread of this stream moves them to
 * a {@link Journal}, and reads on in the reader's place. The reader later takes what it has missed
 * from there, and the journal is deleted once all of it is acknowledged.
 *
 * <p>Items are numbered in order. Those from {@code firstInMemory} on are in memory, and the
 * unacknowledged ones before are in the journal. A base is never kept: the journal ends before it.
 * While the journal cannot be written, changes wait in the source.
 *
 * <p>Confined to the reader's thread, also for {@link #close}.
 */
@NullMarked
public final class JournaledStream implements RevisionStream {
  /** The memory that a kept item takes in addition to its value. */
  public static final int ITEM_OVERHEAD_BYTES = 96;

  private static final Logger LOG = LoggerFactory.getLogger(JournaledStream.class);
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final RevisionStream source;
  private final JournalFolder folder;
  private final Supplier<Lineage> currentLineage;
  private final Limits limits;
  private final Thread thread = Threads.daemon("agent-journal", this::run);
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Items that the reader gets next. */
  private final Deque<StreamItem> ready = new ArrayDeque<>();

  private long delivered;
  private long deliveredComplete;
  private long acknowledged;

  /** The state within a base, from its first item until it is acknowledged. */
  private Optional<Checkpoint> base = Optional.empty();

  private volatile long lastPollNanos = System.nanoTime();
  private volatile boolean readsJournal;

  /** Guards the source and the fields below. Fair, so that the two threads take turns. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private final PendingItems memory = new PendingItems();
  private long firstInMemory;
  private Checkpoint beforeMemory;
  private Lineage lineage;
  private Optional<OpenJournal> journal = Optional.empty();

  /** The start of a base or the end of the stream, which follows the items in memory. */
  private Optional<StreamItem> barrier = Optional.empty();

  private Optional<Exception> sourceFailure = Optional.empty();

  /** Whether unacknowledged items were dropped, so that no later one may be journaled. */
  private boolean hasGap;

  private boolean writeFailed;
  private long writeFailedNanos;

  /**
   * Decides when items go to the journal.
   *
   * @param stall how long the reader may stay away before it counts as stuck
   * @param memoryBytes how much may be kept in memory
   */
  public record Limits(Duration stall, LongSupplier memoryBytes) {}

  private record OpenJournal(Journal files, Journal.Cursor cursor) {}

  private JournaledStream(
      RevisionStream source,
      Checkpoint start,
      Supplier<Lineage> lineage,
      JournalFolder folder,
      Limits limits) {
    this.source = source;
    this.beforeMemory = start;
    this.currentLineage = lineage;
    this.lineage = lineage.get();
    this.folder = folder;
    this.limits = limits;
  }

  /**
   * Wraps a stream, and starts the thread.
   *
   * @param source closed with the result
   * @param lineage asked again after each base
   */
  public static RevisionStream start(
      RevisionStream source,
      Checkpoint start,
      Supplier<Lineage> lineage,
      JournalFolder folder,
      Limits limits) {
    JournaledStream stream = new JournaledStream(source, start, lineage, folder, limits);
    stream.thread.start();
    return stream;
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    if (base.isPresent()) {
      return source.poll(maxWait).map(this::passThrough); // The barrier keeps the other thread out.
    }
    if (ready.isEmpty()) {
      lock.lockInterruptibly();
      try {
        refill(maxWait);
        if (ready.isEmpty()) {
          return barrier.map(this::passThrough);
        }
      } finally {
        lastPollNanos = System.nanoTime();
        lock.unlock();
      }
    }
    StreamItem item = ready.remove();
    delivered++;
    deliveredComplete = item instanceof Complete ? delivered : deliveredComplete;
    return Optional.of(item);
  }

  private StreamItem passThrough(StreamItem item) {
    if (item instanceof BaseStart) {
      base = Optional.of(beforeMemory.emptied());
    }
    base.ifPresent(state -> state.advance(item));
    return item;
  }

  private void refill(Duration maxWait) throws IOException, InterruptedException {
    readsJournal = delivered < firstInMemory;
    if (readsJournal) {
      ready.addAll(journal.orElseThrow().cursor().readFrom(delivered));
      return;
    }
    if (delivered == firstInMemory + memory.size() && barrier.isEmpty()) {
      if (sourceFailure.isPresent()) {
        Throwables.throwIfUnchecked(sourceFailure.get());
        throw (IOException) sourceFailure.get();
      }
      if (memory.bytes() > limits.memoryBytes().getAsLong() && !tryWrite()) {
        forgetBefore(delivered);
        hasGap = true;
      }
      source.poll(maxWait).ifPresent(this::keep);
    }
    ready.addAll(memory.slice((int) (delivered - firstInMemory), memory.size()));
  }

  private void keep(StreamItem item) {
    if (item instanceof BaseStart || item instanceof StreamItem.End) {
      barrier = Optional.of(item);
    } else {
      memory.add(item);
    }
  }

  private void forgetBefore(long item) {
    int count = (int) (item - firstInMemory);
    memory.slice(0, count).forEach(beforeMemory::advance);
    memory.removeFirst(count);
    firstInMemory = item;
  }

  @Override
  public void acknowledge() {
    lock.lock();
    try {
      acknowledged = base.isPresent() ? delivered : deliveredComplete;
      if (acknowledged >= firstInMemory) {
        forgetBefore(acknowledged);
        hasGap = false;
        base.ifPresent(this::continueAfterBase);
        deleteJournal();
      } else if (journal.isPresent()) {
        journal.get().files().releaseBefore(acknowledged);
      }
    } catch (IOException e) {
      folder.warn(e, "cannot delete stored changes from the journal");
    } finally {
      lastPollNanos = System.nanoTime();
      lock.unlock();
    }
  }

  private void continueAfterBase(Checkpoint end) {
    beforeMemory = end;
    deliveredComplete = delivered;
    lineage = currentLineage.get();
    base = Optional.empty();
    barrier = Optional.empty();
  }

  private void deleteJournal() throws IOException {
    if (journal.isPresent()) {
      Journal stored = journal.get().files();
      journal = Optional.empty();
      readsJournal = false;
      stored.close();
      folder.clear();
    }
  }

  private void run() {
    try {
      boolean hasMore = false;
      while (!closed.await(hasMore ? 0 : TICK.toMillis(), TimeUnit.MILLISECONDS)) {
        hasMore = isReaderBehind() && readAheadIfBehind();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isReaderBehind() {
    return readsJournal || System.nanoTime() - lastPollNanos > limits.stall().toNanos();
  }

  private boolean readAheadIfBehind() throws InterruptedException {
    lock.lock();
    try {
      return isReaderBehind() && readAhead();
    } finally {
      lock.unlock();
    }
  }

  /** Moves up to a block from the source to the journal. Returns whether more may be waiting. */
  private boolean readAhead() throws InterruptedException {
    try {
      while (!memory.fillsBlock() && barrier.isEmpty() && sourceFailure.isEmpty()) {
        Optional<StreamItem> item = source.poll(Duration.ZERO);
        if (item.isEmpty()) {
          break;
        }
        keep(item.get());
      }
      if (barrier.isEmpty() && sourceFailure.isEmpty()) {
        requireRoom();
      }
    } catch (IOException | RuntimeException e) {
      sourceFailure = Optional.of(e);
      folder.warn(e, "no longer reading changes until the waiting ones are stored");
    }
    return memory.isDue() && tryWrite();
  }

  /** Closes the source at the limit, since it would go on to fill its own spool. */
  private void requireRoom() throws IOException {
    if (journal.isPresent() && journal.get().files().isFull()) {
      source.close();
      throw new LodestoneException(
          "the repository fell behind: "
              + Quantities.bytes(folder.limitBytes())
              + " of changes were buffered in "
              + folder.path(),
          "repair the repository; the backup continues after these changes");
    }
  }

  /** Moves all items from memory to the journal. A failure never reaches the reader. */
  private boolean tryWrite() {
    if (hasGap
        || (writeFailed && System.nanoTime() - writeFailedNanos < limits.stall().toNanos())) {
      return false;
    }
    int before = memory.size();
    try {
      openJournal().append(memory);
      writeFailed = false;
    } catch (IOException | RuntimeException e) {
      if (!writeFailed) {
        folder.warn(e, "cannot write the journal; waiting changes would not survive a restart");
      }
      writeFailed = true;
      writeFailedNanos = System.nanoTime();
    }
    firstInMemory += before - memory.size();
    return !writeFailed;
  }

  private Journal openJournal() throws IOException {
    if (journal.isEmpty()) {
      Journal created = Journal.create(folder, lineage, beforeMemory, firstInMemory);
      journal = Optional.of(new OpenJournal(created, created.new Cursor()));
      LOG.atDebug().addKeyValue("journal", folder.path()).log("keeping waiting changes on disk");
    }
    return journal.get().files();
  }

  @Override
  public void trackLeases(Collection<LeaseId> leases) {
    lock.lock();
    try {
      beforeMemory.trackLeases(leases);
      source.trackLeases(leases);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long waitingBytes() {
    lock.lock();
    try {
      return source.waitingBytes()
          + (delivered < firstInMemory ? journal.orElseThrow().files().sizeBytes() : 0);
    } finally {
      lock.unlock();
    }
  }

  /** Leaves a journal if the reader is behind, or could not store what it has read. */
  @Override
  public void close() throws IOException {
    if (closed.getCount() == 0) {
      return;
    }
    closed.countDown();
    Uninterruptibles.joinUninterruptibly(thread);
    try (source) {
      if (journal.isPresent() || acknowledged < deliveredComplete) {
        saveRest();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (journal.isPresent()) {
        journal.get().files().close();
      }
    }
  }

  private void saveRest() throws InterruptedException {
    long deadline = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
    boolean hasMore = true;
    while (hasMore && System.nanoTime() - deadline < 0) {
      hasMore = readAhead();
    }
    if (tryWrite()) {
      LOG.atInfo()
          .addKeyValue("journal", folder.path())
          .addKeyValue("revision", beforeMemory.mark().revision())
          .log("kept the changes that are not stored yet");
    }
  }
}
