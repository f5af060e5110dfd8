package io.lodestone.testkit.simulation;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The names on a simulated disk. All paths here are absolute and normalized. */
final class FileTree {
  static final Path ROOT = Path.of("/");
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-r--r--");
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwxr-xr-x");

  private final Volume volume;
  private final Inode root;
  private final Map<Path, Inode> inodes = new HashMap<>();

  /** Has no stack trace, since callers poll for missing files. */
  private static final class MissingFileException extends NoSuchFileException {
    private static final long serialVersionUID = 1;

    MissingFileException(Path path) {
      super(path.toString());
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  FileTree(Volume volume) {
    this.volume = volume;
    root = new Inode(volume, true, DIRECTORY);
    inodes.put(ROOT, root);
  }

  boolean exists(Path path) {
    return inodes.containsKey(path);
  }

  long size(Path path) {
    Inode inode = inodes.get(path);
    return inode == null ? 0 : inode.size();
  }

  Inode get(Path path) throws NoSuchFileException {
    Inode inode = inodes.get(path);
    if (inode == null) {
      throw new MissingFileException(path);
    }
    return inode;
  }

  /** Returns the entries of a directory, sorted so that runs repeat. */
  List<Path> list(Path directory) throws IOException {
    if (!get(directory).directory) {
      throw new NotDirectoryException(directory.toString());
    }
    return inodes.keySet().stream()
        .filter(path -> directory.equals(path.getParent()))
        .sorted()
        .toList();
  }

  void createFile(Path path, FileAttribute<?>... attributes) throws IOException {
    add(path, new Inode(volume, false, permissions(FILE, attributes)));
  }

  void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
    add(path, new Inode(volume, true, permissions(DIRECTORY, attributes)));
  }

  private static Set<PosixFilePermission> permissions(
      Set<PosixFilePermission> defaults, FileAttribute<?>... attributes) {
    Set<PosixFilePermission> permissions = defaults;
    for (FileAttribute<?> attribute : attributes) {
      if (!attribute.name().equals("posix:permissions")) {
        throw new UnsupportedOperationException(attribute.name());
      }
      permissions = new HashSet<>();
      for (Object permission : (Set<?>) attribute.value()) {
        permissions.add((PosixFilePermission) permission);
      }
    }
    return permissions;
  }

  private void add(Path path, Inode inode) throws IOException {
    if (exists(path)) {
      throw new FileAlreadyExistsException(path.toString());
    }
    Inode parent = parent(path);
    volume.requireHealthy();
    inodes.put(path, inode);
    parent.touch();
  }

  private Inode parent(Path path) throws IOException {
    Inode parent = inodes.get(path.getParent());
    if (parent == null) {
      throw new NoSuchFileException(path.toString());
    }
    if (!parent.directory) {
      throw new FileSystemException(path.toString(), null, "Not a directory");
    }
    return parent;
  }

  void delete(Path path) throws IOException {
    Inode inode = get(path);
    if (inode.directory && !list(path).isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    }
    volume.requireHealthy();
    parent(path).touch();
    inodes.remove(path);
    inode.release();
  }

  /** Renames like rename(2), which replaces an existing target. */
  void rename(Path source, Path target) throws IOException {
    Inode inode = get(source);
    Inode targetParent = parent(target);
    volume.requireHealthy();
    if (source.equals(target)) {
      return;
    }
    if (target.startsWith(source) || (exists(target) && get(target).directory != inode.directory)) {
      throw new FileSystemException(source.toString(), target.toString(), "Invalid argument");
    }
    if (exists(target)) {
      delete(target);
    }
    List<Path> moved =
        inode.directory
            ? inodes.keySet().stream().filter(path -> path.startsWith(source)).toList()
            : List.of(source);
    for (Path path : moved) {
      inodes.put(target.resolve(source.relativize(path)), get(path));
      inodes.remove(path);
    }
    parent(source).touch();
    targetParent.touch();
  }

  void clear() {
    inodes.remove(ROOT);
    inodes.values().forEach(Inode::release);
    inodes.clear();
    inodes.put(ROOT, root);
    root.touch();
  }
}
