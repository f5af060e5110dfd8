package io.lodestone.client.spool;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Queues changes between the thread that watches a cluster and the reader of the stream. The
 * watching thread must never wait; the reader may. What does not fit in memory goes to disk, in
 * order. Items become readable in groups: {@link #publish} makes the appended items readable, and
 * {@link #rollback} removes them instead. So the reader never gets an incomplete revision.
 *
 * <p>One thread appends, and one polls; {@link #fail} and {@link #end} may be called from any
 * thread.
 */
public final class Spool implements AutoCloseable {
  private static final long ENTRY_OVERHEAD = 96;

  private final long memoryLimit;
  private final DiskSpool disk;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Deque<SpooledItem> memory = new ArrayDeque<>();

  @GuardedBy("lock")
  private final Deque<PendingSnapshot> basesOnDisk = new ArrayDeque<>();

  @GuardedBy("lock")
  private long memoryBytes;

  /** How many entries at the end of {@link #memory} are not yet published. */
  @GuardedBy("lock")
  private int unpublished;

  /** Counts of items; while any is on disk, new ones go there as well, to keep the order. */
  @GuardedBy("lock")
  private long onDiskAppended;

  @GuardedBy("lock")
  private long onDiskPublished;

  @GuardedBy("lock")
  private long onDiskRead;

  @GuardedBy("lock")
  private Optional<RuntimeException> failure = Optional.empty();

  @GuardedBy("lock")
  private boolean ended;

  private volatile long newestRevision;

  public Spool(ScratchDirectory directory, long memoryLimit, long diskLimit) {
    this.memoryLimit = memoryLimit;
    this.disk = new DiskSpool(directory, diskLimit);
  }

  /** Adds an item, invisible until {@link #publish}. Fails when the disk limit is reached. */
  public void append(StreamItem item) throws IOException {
    if (!fitsInMemory(new SpooledItem.Item(item))) {
      disk.append(SpoolFrame.encode(item));
    }
    if (item instanceof StreamItem.Complete mark) {
      newestRevision = mark.revision();
    }
  }

  /** Marks the position of a base, and publishes that. */
  public void appendBase(PendingSnapshot base) throws IOException {
    if (!fitsInMemory(new SpooledItem.Base(base))) {
      disk.append(SpoolFrame.baseMark());
      synchronized (lock) {
        basesOnDisk.addLast(base);
      }
    }
    publish();
  }

  private boolean fitsInMemory(SpooledItem entry) {
    long size = sizeOf(entry);
    synchronized (lock) {
      boolean spilling = onDiskAppended > onDiskRead;
      if (spilling
          || memoryBytes + size > Math.min(memoryLimit, HeapShares.PROCESS.bufferBytes())) {
        onDiskAppended++;
        return false;
      }
      memory.addLast(entry);
      memoryBytes += size;
      unpublished++;
      return true;
    }
  }

  public void publish() throws IOException {
    disk.publish();
    synchronized (lock) {
      unpublished = 0;
      onDiskPublished = onDiskAppended;
      lock.notifyAll();
    }
  }

  public void rollback() throws IOException {
    disk.rollback();
    synchronized (lock) {
      for (; unpublished > 0; unpublished--) {
        memoryBytes -= sizeOf(memory.removeLast());
      }
      onDiskAppended = onDiskPublished;
    }
  }

  /**
   * Makes the reader fail with {@code cause} after everything published so far. Later failures are
   * ignored.
   */
  public void fail(RuntimeException cause) {
    synchronized (lock) {
      failure = failure.or(() -> Optional.of(cause));
      lock.notifyAll();
    }
  }

  /** The cause that {@link #fail} was given first. */
  public Optional<RuntimeException> failure() {
    synchronized (lock) {
      return failure;
    }
  }

  /** The last complete revision that was appended; 0 for none. */
  public long newestRevision() {
    return newestRevision;
  }

  /** Makes the present call and all later calls of {@link #poll} return nothing. */
  public void end() {
    synchronized (lock) {
      ended = true;
      lock.notifyAll();
    }
  }

  /** Bytes of changes that wait on disk, for tests and metrics. */
  public long diskBytes() {
    return disk.waitingBytes();
  }

  /** The next published entry; empty if none came within {@code maxWait} or after {@link #end}. */
  public Optional<SpooledItem> poll(Duration maxWait) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + maxWait.toNanos();
    synchronized (lock) {
      while (!ended && !readable()) {
        failure.ifPresent(
            cause -> {
              throw cause;
            });
        long remaining = deadline - System.nanoTime();
        if (remaining <= 0) {
          return Optional.empty();
        }
        lock.wait(remaining / 1_000_000, (int) (remaining % 1_000_000));
      }
      if (ended) {
        return Optional.empty();
      }
      if (memory.size() > unpublished) {
        SpooledItem first = memory.removeFirst();
        memoryBytes -= sizeOf(first);
        return Optional.of(first);
      }
    }
    return Optional.of(readFromDisk());
  }

  private SpooledItem readFromDisk() throws IOException {
    ByteBuffer body = disk.read();
    boolean base = SpoolFrame.isBaseMark(body);
    SpooledItem entry = base ? takeBase() : new SpooledItem.Item(SpoolFrame.decode(body));
    synchronized (lock) {
      onDiskRead++;
    }
    return entry;
  }

  private SpooledItem takeBase() {
    synchronized (lock) {
      return new SpooledItem.Base(basesOnDisk.removeFirst());
    }
  }

  @GuardedBy("lock")
  private boolean readable() {
    return memory.size() > unpublished || onDiskPublished > onDiskRead;
  }

  private static long sizeOf(SpooledItem entry) {
    if (entry instanceof SpooledItem.Item waiting && waiting.item() instanceof RevisionRecord row) {
      return ENTRY_OVERHEAD + row.value().size();
    }
    return ENTRY_OVERHEAD;
  }

  @Override
  public void close() throws IOException {
    end();
    disk.close();
  }

  /**
   * Converts a stream item to and from the body of one frame in a spool file: a kind (1 byte), then
   * the fields of the item, big-endian. Only the process that wrote a file reads it, so the format
   * may change at will.
   */
  private static final class SpoolFrame {
    private static final byte BASE = 0;
    private static final byte PUT = 1;
    private static final byte DELETE = 2;
    private static final byte COMPLETE = 3;
    private static final byte COMPACTION = 4;
    private static final byte LEASE = 5;
    private static final byte LEASE_GONE = 6;
    private static final int FIXED = 1 + 3 * Long.BYTES;

    private SpoolFrame() {}

    /** Encodes the position of a base; the base itself stays in memory. */
    static ByteBuffer baseMark() {
      return ByteBuffer.allocate(1).put(BASE).flip();
    }

    static boolean isBaseMark(ByteBuffer body) {
      return body.get(body.position()) == BASE;
    }

    static ByteBuffer encode(StreamItem item) {
      if (item instanceof RevisionRecord row) {
        return record(row);
      }
      ByteBuffer body = ByteBuffer.allocate(FIXED);
      if (item instanceof Complete mark) {
        body.put(COMPLETE).putLong(mark.revision()).putLong(mark.at().getEpochSecond());
        body.putLong(mark.at().getLong(ChronoField.NANO_OF_SECOND));
      } else if (item instanceof Compaction compaction) {
        body.put(COMPACTION).putLong(compaction.scheduled()).putLong(compaction.finished());
      } else if (item instanceof LeaseState lease) {
        body.put(LEASE).putLong(lease.id().value()).putLong(lease.grantedTtlSeconds());
        body.putLong(lease.remainingTtlSeconds());
      } else if (item instanceof LeaseGone gone) {
        body.put(LEASE_GONE).putLong(gone.id().value());
      } else {
        throw new IllegalArgumentException("no item of a living tail: " + item);
      }
      return body.flip();
    }

    private static ByteBuffer record(RevisionRecord row) {
      ByteBuffer body = ByteBuffer.allocate(1 + 2 * Long.BYTES + row.value().size());
      body.put(row.tombstone() ? DELETE : PUT);
      body.putLong(row.revision().main()).putLong(row.revision().sub());
      row.value().copyTo(body);
      return body.flip();
    }

    static StreamItem decode(ByteBuffer body) {
      byte kind = body.get();
      return switch (kind) {
        case PUT, DELETE ->
            new RevisionRecord(
                new Revision(body.getLong(), body.getLong()),
                kind == DELETE,
                ByteString.copyFrom(body));
        case COMPLETE ->
            new Complete(body.getLong(), Instant.ofEpochSecond(body.getLong(), body.getLong()));
        case COMPACTION -> new Compaction(body.getLong(), body.getLong());
        case LEASE -> new LeaseState(new LeaseId(body.getLong()), body.getLong(), body.getLong());
        case LEASE_GONE -> new LeaseGone(new LeaseId(body.getLong()));
        default ->
            throw new CorruptDataException(
                "a spool file holds a frame of kind " + kind, DiskSpool.DAMAGE_HINT);
      };
    }
  }
}
