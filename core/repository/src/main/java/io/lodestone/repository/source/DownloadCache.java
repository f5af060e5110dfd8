package io.lodestone.repository.source;

import com.google.common.io.Closer;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.objects.BoundedStream;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the objects that a restore reads in a local directory, so that an interrupted restore does
 * not fetch them again. Each file is checked against its hash before it is used. If the hash does
 * not match, the object is fetched again. If the directory is full or fails, reads continue without
 * it.
 *
 * <p>One cache at a time uses a directory. Nothing is synced to disk, since the hash shows what a
 * power loss has damaged. Thread-safe. Several threads may read one object: each writes a file of
 * its own, and the last one to finish replaces the others.
 */
public final class DownloadCache extends ForwardingStore {
  private static final Logger LOG = LoggerFactory.getLogger(DownloadCache.class);
  private static final String SUFFIX = ".object";
  private static final String STORE = "store";
  private static final String PART_SUFFIX = ".part";
  private static final String LOCK = "lock";
  private static final int PIECE_BYTES = 1 << 18;

  /** The directories that this process has locked. A second channel would release the lock. */
  private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Closeable lock;

  /** Files are created and renamed only while this is true, and under this object's monitor. */
  private boolean keeping = true;

  private boolean closed;
  private long parts;

  private DownloadCache(ObjectStore store, Path directory, Closeable lock) {
    super(store);
    this.directory = directory;
    this.lock = lock;
  }

  /**
   * Makes a cache for {@code store}, which is closed with the cache. Creates {@code directory} if
   * it is missing, but its parent must exist. Fails with a LodestoneException if another cache uses
   * the directory.
   */
  public static DownloadCache in(Path directory, ObjectStore store) throws IOException {
    if (Files.notExists(directory)) {
      PrivateFiles.createDirectory(directory);
    }
    Closeable lock =
        tryLock(directory)
            .orElseThrow(
                () ->
                    new LodestoneException(
                        "another restore is running in " + directory,
                        "wait for it to finish, or choose another target"));
    try {
      DownloadCache kept = new DownloadCache(store, directory, lock);
      kept.dropWhatIsNotOurs();
      return kept;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Deletes the directory of a cache, unless it is missing or in use. */
  public static void deleteIfUnused(Path directory) throws IOException {
    Optional<Closeable> lock = Files.isDirectory(directory) ? tryLock(directory) : Optional.empty();
    if (lock.isPresent()) {
      Closeable held = lock.get();
      try (held) {
        delete(directory);
      }
    }
  }

  private static Optional<Closeable> tryLock(Path directory) throws IOException {
    Path real = directory.toRealPath();
    if (!IN_USE.add(real)) {
      return Optional.empty();
    }
    Closer held = Closer.create();
    held.<Closeable>register(() -> IN_USE.remove(real));
    boolean locked = false;
    try {
      FileChannel channel =
          held.register(
              PrivateFiles.open(
                  directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE));
      locked = channel.tryLock() != null;
      return locked ? Optional.of(held) : Optional.empty();
    } finally {
      if (!locked) {
        held.close();
      }
    }
  }

  /** Deletes files that are incomplete, and all files of another store. */
  private void dropWhatIsNotOurs() throws IOException {
    Path named = directory.resolve(STORE);
    boolean same = Files.exists(named) && Files.readString(named).equals(location());
    for (Path file : files(directory)) {
      String name = file.getFileName().toString();
      boolean complete = name.endsWith(SUFFIX);
      if (!name.equals(LOCK) && !(same && (complete || name.equals(STORE)))) {
        Files.delete(file);
      }
    }
    Files.writeString(named, location());
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.toList();
    }
  }

  @Override
  public InputStream read(String name, long offset, long length) throws IOException {
    boolean complete = offset == 0 && length > SealedObject.MAX_BYTES;
    return complete ? kept(name, length) : super.read(name, offset, length);
  }

  private InputStream kept(String name, long length) throws IOException {
    Path file = directory.resolve(name.replace('/', '+') + SUFFIX);
    try {
      if (Files.exists(file)) {
        if (endsWithItsHash(file)) {
          return new BoundedStream(Files.newInputStream(file), length);
        }
        LOG.atWarn()
            .addKeyValue("object", name)
            .log("the part in the cache is damaged; fetching it again");
        Files.delete(file);
      }
    } catch (NoSuchFileException e) {
      // Another thread has just deleted it, so it is fetched.
    }
    return caching(super.read(name, 0, length), file);
  }

  private synchronized InputStream caching(InputStream in, Path file) {
    try {
      return keeping ? new CachingStream(in, file) : in;
    } catch (IOException e) {
      stopKeeping(e);
      return in;
    }
  }

  private synchronized void keep(Path part, Path file) throws IOException {
    if (keeping) {
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private synchronized void stopKeeping(IOException failure) {
    if (keeping) {
      keeping = false;
      LOG.atWarn()
          .setCause(failure)
          .addKeyValue("directory", directory)
          .log("cannot cache downloads; continuing without the cache");
    }
  }

  /**
   * Copies an object into a file while its reader takes it, and keeps the file if the reader gets
   * to the end. That reader checks the hash itself.
   */
  private final class CachingStream extends InputStream {
    private final InputStream in;
    private final Path file;
    private final Path part;
    private final FileChannel out;

    CachingStream(InputStream in, Path file) throws IOException {
      this.in = in;
      this.file = file;
      this.part = directory.resolve(++parts + PART_SUFFIX);
      this.out = BulkFiles.open(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return readNBytes(one, 0, 1) == 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      int count = in.readNBytes(target, offset, Math.min(length, PIECE_BYTES));
      if (count > 0) {
        append(ByteBuffer.wrap(target, offset, count));
        return count;
      }
      if (out.isOpen()) {
        try {
          out.close();
          keep(part, file);
        } catch (IOException e) {
          stopKeeping(e);
        }
      }
      return -1;
    }

    private void append(ByteBuffer piece) throws IOException {
      try {
        while (out.isOpen() && piece.hasRemaining()) {
          int unused = out.write(piece);
        }
      } catch (ClosedByInterruptException e) {
        throw e; // This reader was stopped, and the directory is fine.
      } catch (IOException e) {
        stopKeeping(e);
        out.close();
      }
    }

    @Override
    public void close() throws IOException {
      try {
        out.close();
        Files.deleteIfExists(part);
      } catch (IOException e) {
        stopKeeping(e);
      }
      in.close();
    }
  }

  private static boolean endsWithItsHash(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return SealedObject.endsWithItsHash(in, Files.size(file));
    }
  }

  /**
   * Deletes all objects, which are not needed any more once the restore is complete. Later reads
   * are not kept. A failure is only logged.
   */
  public synchronized void drop() throws IOException {
    keeping = false;
    try {
      deleteContent(directory);
    } catch (IOException | UncheckedIOException e) {
      warnOfLeftovers(e);
    }
  }

  private static void deleteContent(Path directory) throws IOException {
    for (Path file : files(directory)) {
      if (!file.getFileName().toString().equals(LOCK)) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static void delete(Path directory) throws IOException {
    deleteContent(directory);
    Files.delete(directory.resolve(LOCK));
    Files.delete(directory);
  }

  private void warnOfLeftovers(Exception failure) {
    LOG.atWarn()
        .addKeyValue("directory", directory)
        .addKeyValue("reason", FailureText.of(failure))
        .log("cannot delete the downloads");
  }

  /**
   * Leaves the objects that were kept for the next restore. If there are none, deletes the
   * directory.
   */
  @Override
  public void close() {
    release();
    super.close();
  }

  private synchronized void release() {
    if (closed) {
      return;
    }
    closed = true;
    keeping = false;
    try (lock) {
      if (files(directory).stream().noneMatch(file -> file.toString().endsWith(SUFFIX))) {
        delete(directory);
      }
    } catch (IOException | UncheckedIOException e) {
      warnOfLeftovers(e);
    }
  }
}
