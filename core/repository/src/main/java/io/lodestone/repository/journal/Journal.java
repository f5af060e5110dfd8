package io.lodestone.repository.journal;

import com.google.common.collect.Lists;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.journal.JournalFile.Block;
import io.lodestone.repository.journal.JournalFile.Label;
import io.lodestone.repository.journal.JournalFile.Offset;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An unbroken run of changes on disk. Each file begins with a {@link Checkpoint}, so the files
 * before it can be deleted once the repository has their changes. Items are numbered in order; the
 * numbers hold until the journal is closed. Holds the folder's lock. Thread-safe.
 */
@NullMarked
public final class Journal implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
  private static final long FILE_BYTES = 8 << 20;

  private final JournalFolder folder;
  private final Closeable lock;
  private final Label label;
  private final Checkpoint end;
  private final NavigableMap<Integer, Extent> files = new TreeMap<>();

  /** The last file, without the rows of an incomplete revision. */
  private Extent complete;

  private boolean endsWithMark = true;
  private volatile long markedEndItem;

  /** The valid part of a file, which has the items [firstItem, endItem). */
  private record Extent(int file, long firstItem, long endItem, Offset end) {}

  private Journal(
      JournalFolder folder, Closeable lock, Label label, Checkpoint start, Extent first) {
    this.folder = folder;
    this.lock = lock;
    this.label = label;
    this.end = start;
    this.complete = first;
    files.put(first.file(), first);
  }

  /**
   * Begins a journal in place of the folder's present one.
   *
   * @param start advanced by each item that is appended
   */
  public static Journal create(
      JournalFolder folder, Lineage lineage, Checkpoint start, long firstItem) throws IOException {
    Closeable lock =
        folder.tryLock().orElseThrow(() -> new IOException("another agent is using it"));
    try {
      folder.delete(folder.list());
      folder.requireFreeSpace();
      Label label = new Label(lineage, UUID.randomUUID().toString());
      Offset offset = folder.file(0).write(Offset.START, label, start.toItems());
      DurableFiles.syncDirectory(folder.path());
      DurableFiles.syncDirectory(DurableFiles.parent(folder.path()));
      return new Journal(folder, lock, label, start, new Extent(0, firstItem, firstItem, offset));
    } catch (IOException | RuntimeException e) {
      try (lock) {
        throw e;
      }
    }
  }

  /**
   * Reads and checks the journal that an earlier run has left. It ends with the last complete
   * revision before any damage. Empty if there is none, or if another agent is using it.
   */
  public static Optional<Journal> open(JournalFolder folder) throws IOException {
    Optional<Closeable> locked = folder.list().isEmpty() ? Optional.empty() : folder.tryLock();
    Optional<Journal> opened = Optional.empty();
    try {
      if (locked.isPresent() && !folder.list().isEmpty()) {
        opened = Optional.of(recover(folder, locked.get()));
      }
      return opened;
    } finally {
      if (locked.isPresent() && opened.isEmpty()) {
        locked.get().close();
      }
    }
  }

  /**
   * Reads a private copy of consecutive files of a journal, which needs no lock. One file is
   * enough, since each begins with a checkpoint.
   */
  public static Journal openCopy(Path directory, ContentCipher cipher) throws IOException {
    return recover(new JournalFolder(directory, cipher, Long.MAX_VALUE), () -> {});
  }

  private static Journal recover(JournalFolder folder, Closeable lock) throws IOException {
    List<Integer> numbers = folder.list();
    Block first = folder.file(numbers.get(0)).read(Offset.START);
    Journal journal =
        new Journal(
            folder,
            lock,
            first.label(),
            Checkpoint.fromItems(first.items()),
            new Extent(numbers.get(0), 0, 0, first.end()));
    try {
      for (int number : numbers) {
        journal.scan(number);
      }
    } catch (CorruptDataException | UnsupportedFormatException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .addKeyValue("revision", journal.revision())
          .log("the journal is torn or damaged; later changes must come from the cluster");
    }
    journal.discardOpenRevision();
    folder.delete(Lists.reverse(numbers.subList(journal.files.size(), numbers.size())));
    return journal;
  }

  private void scan(int number) throws IOException {
    if (number != last().file()) {
      Block first = read(number, Offset.START);
      if (number != last().file() + 1
          || !endsWithMark
          || !Checkpoint.fromItems(first.items()).mark().equals(end.mark())) {
        throw JournalFile.damaged("changes are missing before " + folder.file(number).path());
      }
      addFile(first.end());
    }
    long size = Files.size(folder.file(number).path());
    while (last().end().bytes() < size) {
      Block block = read(number, last().end());
      addBlock(block.items(), block.end());
    }
  }

  private Block read(int number, Offset offset) throws IOException {
    Block block = folder.file(number).read(offset);
    if (!block.label().equals(label) || block.items().isEmpty()) {
      throw JournalFile.damaged(folder.file(number).path() + " has a block of another journal");
    }
    return block;
  }

  /** Damage here is not the repository's, so it must not be thrown as such. */
  private Block readAgain(int number, Offset offset) throws IOException {
    try {
      return read(number, offset);
    } catch (LodestoneException e) {
      throw new IOException("cannot read the journal: " + e.getMessage());
    }
  }

  private Extent last() {
    return files.lastEntry().getValue();
  }

  private void addFile(Offset afterCheckpoint) {
    complete = new Extent(last().file() + 1, endItem(), endItem(), afterCheckpoint);
    files.put(complete.file(), complete);
  }

  private void addBlock(List<StreamItem> items, Offset after) {
    long next = endItem();
    for (StreamItem item : items) {
      end.advance(item);
      next++;
      endsWithMark = item instanceof Complete;
      if (endsWithMark) {
        markedEndItem = next;
      }
    }
    Extent longer = new Extent(last().file(), last().firstItem(), next, after);
    files.put(longer.file(), longer);
    complete = end.isWithinRevision() ? complete : longer;
  }

  /** Moves the items to disk. After a failure, {@code pending} has those that are not there. */
  public synchronized void append(PendingItems pending) throws IOException {
    while (pending.size() > 0) {
      folder.requireFreeSpace();
      if (endsWithMark && last().end().bytes() >= FILE_BYTES) {
        beginFile();
      }
      List<StreamItem> block = pending.firstBlock();
      addBlock(block, folder.file(last().file()).write(last().end(), label, block));
      pending.removeFirst(block.size());
    }
  }

  private void beginFile() throws IOException {
    Offset offset = folder.file(last().file() + 1).write(Offset.START, label, end.toItems());
    DurableFiles.syncDirectory(folder.path());
    addFile(offset);
  }

  /** Drops an incomplete revision. The next block overwrites it, and any torn bytes. */
  public synchronized void discardOpenRevision() {
    files.put(complete.file(), complete);
    end.discardOpenRevision();
    endsWithMark = false;
  }

  /** Deletes the files that have only items before this one, except for the last file. */
  synchronized void releaseBefore(long item) throws IOException {
    while (files.size() > 1 && files.firstEntry().getValue().endItem() <= item) {
      folder.delete(List.of(files.firstKey()));
      files.remove(files.firstKey());
    }
  }

  public Lineage lineage() {
    return label.lineage();
  }

  /** The last complete revision. */
  public synchronized long revision() {
    return end.mark().revision();
  }

  /** The state before {@link #firstItem}. */
  synchronized Checkpoint start() throws IOException {
    return Checkpoint.fromItems(readAgain(files.firstKey(), Offset.START).items());
  }

  /** A copy of the state after the last complete revision. */
  public synchronized Checkpoint end() {
    return Checkpoint.fromItems(end.toItems());
  }

  synchronized long firstItem() {
    return files.firstEntry().getValue().firstItem();
  }

  synchronized long endItem() {
    return last().endItem();
  }

  /** The number of the item after the last {@link Complete}. */
  long markedEndItem() {
    return markedEndItem;
  }

  synchronized long sizeBytes() {
    return files.values().stream().mapToLong(file -> file.end().bytes()).sum();
  }

  boolean isFull() {
    return sizeBytes() >= folder.limitBytes();
  }

  /** Fails if the journal or its disk is full. */
  public void requireRoom() throws IOException {
    folder.requireFreeSpace();
    if (isFull()) {
      throw new IOException("the journal has reached its size limit");
    }
  }

  private synchronized Extent fileWith(long item) {
    return files.values().stream().filter(file -> item < file.endItem()).findFirst().orElseThrow();
  }

  /** Reads forward. Confined to one thread. */
  final class Cursor {
    private int file = -1;
    private Offset offset = Offset.START;
    private long nextItem;

    /** Returns the rest of the block with this item, which must follow those read before. */
    List<StreamItem> readFrom(long item) throws IOException {
      Extent extent = fileWith(item);
      if (extent.file() != file) {
        offset = readAgain(extent.file(), Offset.START).end();
        file = extent.file();
        nextItem = extent.firstItem();
      }
      while (true) {
        Block block = readAgain(file, offset);
        long skipped = item - nextItem;
        offset = block.end();
        nextItem += block.items().size();
        if (item < nextItem) {
          return block.items().subList((int) skipped, block.items().size());
        }
      }
    }
  }

  /** Releases the folder, and keeps the files. */
  @Override
  public synchronized void close() throws IOException {
    lock.close();
  }
}
