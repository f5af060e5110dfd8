package io.lodestone.testkit.simulation;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import org.jspecify.annotations.Nullable;

/**
 * A path in one view of a simulated disk. Immutable.
 *
 * @param name a path of the real file system, used only for its syntax
 */
record DiskPath(DiskView view, Path name) implements Path {
  static DiskPath of(Path path) {
    if (path instanceof DiskPath simulated) {
      return simulated;
    }
    throw new ProviderMismatchException(path + " is not on a simulated disk");
  }

  /** The absolute, normalized name, by which the {@link FileTree} knows this file. */
  Path key() {
    return FileTree.ROOT.resolve(name).normalize();
  }

  private DiskPath with(Path other) {
    return new DiskPath(view, other);
  }

  private @Nullable Path withNullable(@Nullable Path other) {
    return other == null ? null : with(other);
  }

  @Override
  public FileSystem getFileSystem() {
    return view;
  }

  @Override
  public boolean isAbsolute() {
    return name.isAbsolute();
  }

  @Override
  public @Nullable Path getRoot() {
    return withNullable(name.getRoot());
  }

  @Override
  public @Nullable Path getFileName() {
    return withNullable(name.getFileName());
  }

  @Override
  public @Nullable Path getParent() {
    return withNullable(name.getParent());
  }

  @Override
  public int getNameCount() {
    return name.getNameCount();
  }

  @Override
  public Path getName(int index) {
    return with(name.getName(index));
  }

  @Override
  public Path subpath(int beginIndex, int endIndex) {
    return with(name.subpath(beginIndex, endIndex));
  }

  @Override
  public boolean startsWith(Path other) {
    return other instanceof DiskPath path && name.startsWith(path.name);
  }

  @Override
  public boolean endsWith(Path other) {
    return other instanceof DiskPath path && name.endsWith(path.name);
  }

  @Override
  public Path normalize() {
    return with(name.normalize());
  }

  @Override
  public Path resolve(Path other) {
    return with(name.resolve(of(other).name));
  }

  @Override
  public Path relativize(Path other) {
    return with(name.relativize(of(other).name));
  }

  @Override
  public URI toUri() {
    throw new UnsupportedOperationException("a simulated file has no URI");
  }

  @Override
  public Path toAbsolutePath() {
    return with(FileTree.ROOT.resolve(name));
  }

  @Override
  public Path toRealPath(LinkOption... options) throws IOException {
    view.provider().checkAccess(this);
    return with(key());
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
    throw new UnsupportedOperationException("a simulated disk cannot be watched");
  }

  @Override
  public int compareTo(Path other) {
    return name.compareTo(of(other).name);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DiskPath path && view.equals(path.view) && name.equals(path.name);
  }

  /** Leaves out the view, whose identity hash would make the order of a set differ between runs. */
  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name.toString();
  }
}
