package io.lodestone.restore.root;

import io.lodestone.revisions.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file or folder that root has reached without following another user's link. Until it is closed,
 * {@link #path} leads to that same file or folder. Confined to one thread.
 */
final class Place implements Closeable {
  private static final int MAX_LINKS = 40;

  /** The kernel resolves these links itself; their text may name another place. */
  private static final Pattern KERNEL_LINK =
      Pattern.compile("(/proc/(?:self|\\d+)/(?:root|cwd|fd/\\d+))(?:/+(.*))?");

  private final Path name;
  private final Path path;
  private final Optional<Descriptor> descriptor;
  private final boolean fixed;

  /** Work on the path of a place. */
  interface Work<T> {
    T on(Path path) throws IOException;
  }

  private Place(Path name, Path path, Optional<Descriptor> descriptor, boolean fixed) {
    this.name = name;
    this.path = path;
    this.descriptor = descriptor;
    this.fixed = fixed;
  }

  /** Returns the folder that holds a path. */
  static Place above(Path path) throws IOException {
    return of(DurableFiles.parent(path));
  }

  /** Resolves a path that exists, including a link at its end. */
  static Place of(Path path) throws IOException {
    if (!Entry.needsCare(path)) {
      return new Place(path, path, Optional.empty(), true);
    }
    Deque<Path> names = new ArrayDeque<>();
    Place place = start(path.toAbsolutePath(), names, true);
    try {
      for (int links = 0; !names.isEmpty(); ) {
        Path name = names.pop();
        Entry entry = place.apply(folder -> Entry.at(folder.resolve(name)));
        if (entry.isLink() && ++links > MAX_LINKS) {
          throw new FileSystemException(path.toString(), null, "Too many levels of symbolic links");
        }
        Place previous = place;
        place = entry.isLink() ? place.follow(name, entry, names) : place.enter(name, entry);
        previous.close();
      }
      return place;
    } catch (IOException | RuntimeException e) {
      place.close();
      throw e;
    }
  }

  /** Returns where an absolute path begins, and puts its names in front of the others. */
  private static Place start(Path absolute, Deque<Path> names, boolean fixed) {
    Matcher link = KERNEL_LINK.matcher(absolute.toString());
    Path top = Path.of(link.matches() ? link.group(1) + "/." : "/");
    push(link.matches() ? Path.of(link.group(2) == null ? "" : link.group(2)) : absolute, names);
    return new Place(top, top, Optional.empty(), fixed);
  }

  private static void push(Path path, Deque<Path> names) {
    for (int index = path.getNameCount() - 1; index >= 0; index--) {
      if (!path.getName(index).toString().matches("\\.?")) {
        names.push(path.getName(index));
      }
    }
  }

  private Place follow(Path child, Entry link, Deque<Path> names) throws IOException {
    if (!link.belongsToRoot()) {
      throw new ForeignLinkException(name.resolve(child), link.uid());
    }
    boolean isProtected = entry().protects(link);
    Path target =
        apply(
            folder ->
                isProtected
                    ? Files.readSymbolicLink(folder.resolve(child))
                    : link.readLinkAt(folder.resolve(child)));
    if (target.isAbsolute()) {
      return start(target, names, fixed && isProtected);
    }
    push(target, names);
    return descriptor.isEmpty()
        ? new Place(name, path, descriptor, fixed && isProtected)
        : held(name, Descriptor.ofFolder(path));
  }

  /** Returns an entry of this folder that is no link. */
  Place enter(Path child, Entry entry) throws IOException {
    boolean isProtected = entry().protects(entry);
    if (isProtected && descriptor.isEmpty()) {
      return new Place(name.resolve(child), path.resolve(child), descriptor, fixed);
    }
    if (entry.isDirectory()) {
      return held(name.resolve(child), apply(folder -> Descriptor.ofFolder(folder.resolve(child))));
    }
    if (!entry.isFile()) {
      throw new FileSystemException(
          name.resolve(child).toString(), null, "it is neither a file nor a folder");
    }
    Descriptor file = apply(folder -> Descriptor.ofFile(folder.resolve(child)));
    return new Place(name.resolve(child), file.path(), Optional.of(file), false);
  }

  private static Place held(Path name, Descriptor folder) {
    return new Place(name, folder.path().resolve("."), Optional.of(folder), false);
  }

  /** Returns the path to act on. Its names below a folder are not checked. */
  Path path() {
    return path;
  }

  /** Returns the path for messages. */
  Path name() {
    return name;
  }

  Entry entry() throws IOException {
    return Entry.behind(path);
  }

  /** Returns whether no other user had a say in where the path has led. */
  boolean isFixed() {
    return fixed;
  }

  /** Returns whether another user could change this folder, or where its path leads. */
  boolean isShared() throws IOException {
    return Entry.needsCare(path) && !(fixed && entry().isClosed());
  }

  /** Does the work, and reports its failure with the name that people know. */
  <T> T apply(Work<T> work) throws IOException {
    try {
      return work.on(path);
    } catch (IOException e) {
      throw explain(e);
    }
  }

  IOException explain(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    if (descriptor.isEmpty() || !message.contains(path.toString())) {
      return failure;
    }
    IOException explained;
    if (failure instanceof FileSystemException known && known.getFile() != null) {
      explained = renamed(known, known.getFile().replace(path.toString(), name.toString()));
    } else if (failure.getClass() == IOException.class) {
      explained = new IOException(message.replace(path.toString(), name.toString()));
    } else {
      return failure;
    }
    explained.addSuppressed(failure);
    return explained;
  }

  private static FileSystemException renamed(FileSystemException failure, String file) {
    if (failure instanceof NoSuchFileException) {
      return new NoSuchFileException(file);
    }
    if (failure instanceof AccessDeniedException) {
      return new AccessDeniedException(file);
    }
    if (failure instanceof FileAlreadyExistsException) {
      return new FileAlreadyExistsException(file);
    }
    return failure instanceof DirectoryNotEmptyException
        ? new DirectoryNotEmptyException(file)
        : new FileSystemException(file, null, failure.getReason());
  }

  @Override
  public void close() throws IOException {
    if (descriptor.isPresent()) {
      descriptor.get().close();
    }
  }
}
