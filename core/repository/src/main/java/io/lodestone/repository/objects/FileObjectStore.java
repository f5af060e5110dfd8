package io.lodestone.repository.objects;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipal;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores objects as files below a directory. It writes an object to a temporary file and syncs
 * that. Then it gives the file its name by a hard link (create) or by renaming it (overwrite), and
 * syncs the directory. So a crash leaves the complete object or none. Temporary files lie in
 * {@value #TEMPORARY} and are never listed. Thread-safe, also between processes, on one file system
 * with hard links.
 */
public final class FileObjectStore implements ObjectStore {
  static final String TEMPORARY = ".tmp";

  private static final Logger LOG = LoggerFactory.getLogger(FileObjectStore.class);
  private static final Pattern LOG_CONTENT = Pattern.compile("/(log|parts)/");
  private static final int LARGEST_RECORD_BYTES = 64 << 10;

  private final Path root;

  /** Names at the top level whose permissions were checked. */
  private final Set<String> closed = ConcurrentHashMap.newKeySet();

  /** Directories that this store has written to. */
  private final Set<Path> known = ConcurrentHashMap.newKeySet();

  /** The directory is created with the first object. */
  public FileObjectStore(Path root) {
    this.root = root.toAbsolutePath().normalize();
  }

  @Override
  public String location() {
    return "file:" + root;
  }

  @Override
  public boolean create(String name, ByteString bytes) throws IOException {
    Path target = path(name);
    if (Files.exists(target)) {
      return false;
    }
    Path temporary = writeTemporary(target, bytes);
    try {
      makeDirectory(target.getParent());
      DurableFiles.link(temporary, target);
      sync(target.getParent());
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  @Override
  public void overwrite(String name, ByteString bytes) throws IOException {
    Path target = path(name);
    Path temporary = writeTemporary(target, bytes);
    try {
      makeDirectory(target.getParent());
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      sync(target.getParent());
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  @Override
  public InputStream read(String name, long offset, long length) throws IOException {
    FileChannel channel = null;
    try {
      channel = FileChannel.open(path(name), StandardOpenOption.READ);
      channel.position(offset);
      return new BoundedStream(Channels.newInputStream(channel), length);
    } catch (NoSuchFileException e) {
      throw new MissingObjectException(location(), name);
    } catch (IOException | RuntimeException e) {
      if (channel != null) {
        channel.close();
      }
      throw e;
    }
  }

  @Override
  public OptionalLong size(String name) throws IOException {
    try {
      return OptionalLong.of(Files.size(path(name)));
    } catch (NoSuchFileException e) {
      return OptionalLong.empty();
    }
  }

  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
    return new FileListing(root, prefix, startAfter);
  }

  @Override
  public void delete(String name) throws IOException {
    Path target = path(name);
    if (Files.deleteIfExists(target)) {
      sync(target.getParent());
    }
  }

  @Override
  public void close() {
    // holds nothing open
  }

  private Path path(String name) {
    return root.resolve(ObjectNames.checked(name));
  }

  /** Writes a temporary file that will become {@code target}. */
  private Path writeTemporary(Path target, ByteString bytes) throws IOException {
    Path directory = root.resolve(TEMPORARY);
    makeDirectory(directory);
    closeAround(TEMPORARY);
    closeAround(root.relativize(target).toString());
    if (!isBookkeeping(root.relativize(target).toString(), bytes)) {
      DiskReserve.requireRoomForObject(root, bytes.size());
    }
    Path temporary = directory.resolve(UUID.randomUUID().toString());
    try (FileChannel channel =
        BulkFiles.openUnchecked(
            temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (ByteBuffer buffer : bytes.asReadOnlyByteBufferList()) {
        write(buffer, channel);
      }
      channel.force(true);
      giveToOwner(temporary);
      return temporary;
    } catch (IOException e) {
      Files.deleteIfExists(temporary);
      throw new IOException("cannot write " + target + ": " + e.getMessage(), e);
    }
  }

  /**
   * Small records outside of the log may use the {@link DiskReserve}. Expiry needs them to free
   * room, and a mark to keep a revision from that expiry.
   */
  private static boolean isBookkeeping(String name, ByteString bytes) {
    return bytes.size() <= LARGEST_RECORD_BYTES && !LOG_CONTENT.matcher(name).find();
  }

  /** For one large write, the JDK would keep as much memory outside the heap for this thread. */
  private static void write(ByteBuffer bytes, FileChannel channel) throws IOException {
    int end = bytes.limit();
    while (bytes.position() < end) {
      channel.write(bytes.limit(Math.min(end, bytes.position() + BoundedStream.PIECE_BYTES)));
    }
  }

  /**
   * Makes the top directory of {@code name} private, since earlier builds left it open to all
   * users. The root itself may be shared with others and stays as it is.
   */
  private void closeAround(String name) throws IOException {
    String top = name.contains("/") ? name.substring(0, name.indexOf('/')) : name;
    if (closed.add(top) && Files.exists(root.resolve(top))) {
      PrivateFiles.close(root.resolve(top));
    }
  }

  /**
   * Gives {@code created} to the owner of the repository's directory, also if the user root has
   * written it.
   */
  private void giveToOwner(Path created) throws IOException {
    UserPrincipal owner = Files.getOwner(root);
    if (!owner.equals(Files.getOwner(created))) {
      try {
        Files.setOwner(created, owner);
      } catch (FileSystemException e) {
        LOG.atDebug().addKeyValue("path", created).setCause(e).log("stays with its writer");
      }
    }
  }

  /**
   * Makes the directory if it is missing. Fails if this store has written to it before: then it was
   * deleted or unmounted, and a writer that went on in a new one would report as stored what nobody
   * finds.
   */
  private void makeDirectory(Path directory) throws IOException {
    // Read first: another thread may make the directory after it was found missing.
    boolean wasThere = known.contains(directory);
    if (Files.isDirectory(directory)) {
      known.add(directory);
      return;
    }
    boolean temporary = directory.endsWith(TEMPORARY);
    if (wasThere && (!temporary || isEmptied())) {
      throw new LodestoneException(
          (temporary ? root : directory)
              + " is gone: the repository was deleted, moved or unmounted",
          "put it back, or start a new backup there");
    }
    Path parent = directory.getParent();
    if (parent != null) {
      makeDirectory(parent);
    }
    try {
      PrivateFiles.createDirectory(directory);
      known.add(directory);
      if (directory.startsWith(root) && !directory.equals(root)) {
        giveToOwner(directory);
      }
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory)) {
        throw new LodestoneException(
            directory + " is not a directory", "choose another location for the repository", e);
      }
    }
    if (parent != null) {
      sync(parent);
    }
  }

  /** Whether all directories with objects of this store are gone, as below a bare mount point. */
  private boolean isEmptied() {
    List<Path> used =
        known.stream()
            .filter(one -> one.startsWith(root) && !one.equals(root) && !one.endsWith(TEMPORARY))
            .toList();
    return !used.isEmpty() && used.stream().noneMatch(Files::isDirectory);
  }

  private static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (FileSystemException e) {
      throw new IOException("cannot sync directory " + directory, e);
    }
  }
}
