package io.lodestone.testkit.simulation;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Translates the calls of {@link Files} into steps of a process and changes of a {@link FileTree}.
 */
final class DiskProvider extends FileSystemProvider {
  private final Volume volume;
  private final FileTree tree;

  DiskProvider(Volume volume, FileTree tree) {
    this.volume = volume;
    this.tree = tree;
  }

  Volume volume() {
    return volume;
  }

  private static Path keyToRead(Path path) {
    DiskPath file = DiskPath.of(path);
    file.view().requireAlive();
    return file.key();
  }

  private static Path keyToChange(Path path) {
    DiskPath file = DiskPath.of(path);
    file.view().step();
    return file.key();
  }

  Inode inode(Path path) throws IOException {
    return tree.get(keyToRead(path));
  }

  Inode inodeToChange(Path path) throws IOException {
    Inode inode = tree.get(keyToChange(path));
    volume.requireHealthy();
    return inode;
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    DiskChannel channel = newByteChannel(path, options, attributes);
    channel.closeOnInterrupt();
    return channel;
  }

  @Override
  public DiskChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    if (options.contains(DELETE_ON_CLOSE)) {
      throw new UnsupportedOperationException("DELETE_ON_CLOSE");
    }
    if (DiskChannel.writes(options)) {
      prepareToWrite(path, options, attributes);
    }
    DiskView view = DiskPath.of(path).view();
    Inode inode = inode(path);
    DiskChannel channel = new DiskChannel(view, volume, inode, options);
    inode.retain();
    view.opened(channel);
    return channel;
  }

  private void prepareToWrite(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    if (options.contains(CREATE_NEW)
        || (options.contains(CREATE) && !tree.exists(keyToRead(path)))) {
      tree.createFile(keyToChange(path), attributes);
    } else if (inode(path).directory) {
      throw new FileSystemException(path.toString(), null, "Is a directory");
    } else if (options.contains(TRUNCATE_EXISTING)) {
      Inode inode = inodeToChange(path);
      inode.truncate(0);
      inode.modified = volume.now();
    }
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> entries = new ArrayList<>();
    for (Path key : tree.list(keyToRead(directory))) {
      Path entry = directory.resolve(String.valueOf(key.getFileName()));
      if (filter.accept(entry)) {
        entries.add(entry);
      }
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return entries.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    tree.createDirectory(keyToChange(directory), attributes);
  }

  @Override
  public void delete(Path path) throws IOException {
    tree.delete(keyToChange(path));
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    byte[] content = Files.readAllBytes(source);
    if (List.of(options).contains(REPLACE_EXISTING)) {
      deleteIfExists(target);
    }
    Files.write(target, content, CREATE_NEW);
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    Path from = keyToChange(source);
    Path to = keyToRead(target);
    List<CopyOption> chosen = List.of(options);
    boolean replaces = chosen.contains(ATOMIC_MOVE) || chosen.contains(REPLACE_EXISTING);
    if (!replaces && tree.exists(from) && tree.exists(to) && !from.equals(to)) {
      throw new FileAlreadyExistsException(target.toString());
    }
    tree.rename(from, to);
  }

  @Override
  public boolean isSameFile(Path path, Path other) throws IOException {
    return equals(other.getFileSystem().provider()) && inode(path).equals(inode(other));
  }

  @Override
  public boolean isHidden(Path path) {
    return String.valueOf(path.getFileName()).startsWith(".");
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    checkAccess(path);
    return volume;
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    Inode unused = inode(path);
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return volume.supportsFileAttributeView(type)
        ? type.cast(new DiskAttributeView(this, path))
        : null;
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    return type.cast(DiskAttributes.of(inode(path)));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) {
    throw new UnsupportedOperationException("attributes by name: " + attributes);
  }

  @Override
  public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
    throw new UnsupportedOperationException("attributes by name: " + attribute);
  }

  @Override
  public String getScheme() {
    return "simulated";
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
    throw new UnsupportedOperationException("a simulated disk has no URI");
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw new UnsupportedOperationException("a simulated disk has no URI");
  }

  @Override
  public Path getPath(URI uri) {
    throw new UnsupportedOperationException("a simulated disk has no URI");
  }
}
