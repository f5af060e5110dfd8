package io.lodestone.restore.root;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Changes the files of a machine. Every method throws a {@link ForeignLinkException} if another
 * user's link lies on the way to its path. A link at the end of the path is moved, replaced or
 * deleted itself. Stateless.
 */
public final class RootFiles {
  public static final String PRIVATE = "rw-------";
  public static final String PUBLIC = "rw-r--r--";

  private RootFiles() {}

  /** Creates a file or folder at a path that no other user can reach. */
  interface Builder {
    void build(Path draft) throws IOException;
  }

  /**
   * Fails with a hint if a link of another user is on this path, or at its end. For a refusal
   * before any change; the other methods check again when they act.
   */
  public static void requireNoForeignLink(Path path) throws IOException {
    try {
      Place.of(path).close();
    } catch (IOException e) {
      // No such link comes before the name that is missing or unreadable.
    }
  }

  /** Returns whether root writes here, and another user could interfere. It need not exist. */
  public static boolean isShared(Path folder) throws IOException {
    try (Place place = Place.of(folder)) {
      return place.isShared();
    } catch (NoSuchFileException e) {
      return isShared(DurableFiles.parent(folder));
    }
  }

  private static <T> T at(Path path, Place.Work<T> work) throws IOException {
    if (!Entry.needsCare(path)) {
      return work.on(path);
    }
    try (Place folder = Place.above(path)) {
      return folder.apply(held -> work.on(held.resolve(path.getFileName())));
    }
  }

  /** Makes a folder and those above it, if they are missing, for their owner alone. */
  @CanIgnoreReturnValue
  public static Path createDirectories(Path folder) throws IOException {
    requireNoForeignLink(folder);
    if (!Files.isDirectory(folder)) {
      createDirectories(DurableFiles.parent(folder));
      try {
        Path unused = at(folder, PrivateFiles::createDirectory);
      } catch (FileAlreadyExistsException e) {
        if (!Files.isDirectory(folder)) {
          throw e;
        }
      }
    }
    return folder;
  }

  /** The same for folders that a member's user must get through, whatever the umask is. */
  public static void createOpenDirectories(Path folder) throws IOException {
    requireNoForeignLink(folder);
    if (Files.notExists(folder, LinkOption.NOFOLLOW_LINKS)) {
      createOpenDirectories(DurableFiles.parent(folder));
      try (Draft draft = Draft.of(folder)) {
        PosixFileAttributeView view =
            Files.getFileAttributeView(
                PrivateFiles.createDirectories(draft.path()), PosixFileAttributeView.class);
        if (view != null) {
          view.setPermissions(PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        draft.publish();
      }
    }
  }

  /** Makes a private folder with a new name. */
  public static Path createTempDirectory(Path parent, String prefix) throws IOException {
    try (Place folder = Place.of(parent)) {
      return parent.resolve(
          folder.apply(held -> Files.createTempDirectory(held, prefix)).getFileName());
    }
  }

  /** Opens a file that is no link. If this creates the file, it is private. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    List<OpenOption> all = new ArrayList<>(List.of(options));
    if (Entry.needsCare(file)) {
      all.add(LinkOption.NOFOLLOW_LINKS);
    }
    return at(file, held -> PrivateFiles.open(held, all.toArray(OpenOption[]::new)));
  }

  /** Adds to a private file, which is created if it is missing. Does not sync it. */
  public static void append(Path file, byte[] bytes) throws IOException {
    try (FileChannel channel =
        open(
            file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
      Channels.newOutputStream(channel).write(bytes);
    }
  }

  /** Replaces the content of a file in one step. When this returns, it is on disk. */
  public static void replace(Path file, String text) throws IOException {
    try (Draft draft = Draft.of(file)) {
      DurableFiles.replace(draft.path(), text);
      draft.publish();
    }
  }

  /** The same for a file of another program, with these permissions. Makes the folders above it. */
  public static void write(Path file, String text, String permissions) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8), permissions);
  }

  public static void write(Path file, byte[] content, String permissions) throws IOException {
    createOpenDirectories(DurableFiles.parent(file));
    publish(
        file,
        draft -> {
          Files.write(PrivateFiles.createFile(draft), content, StandardOpenOption.SYNC);
          Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString(permissions));
        });
  }

  /** Puts a file, or else an empty folder, in place with its owner, group and mode. */
  public static void install(
      Path place, Optional<byte[]> content, String user, String group, int mode)
      throws IOException {
    publish(
        place,
        draft -> {
          if (content.isPresent()) {
            Files.write(PrivateFiles.createFile(draft), content.get(), StandardOpenOption.SYNC);
          } else {
            PrivateFiles.createDirectory(draft);
          }
          FileOwners.setOwner(draft, place, user, Optional.of(group));
          Files.setAttribute(draft, "unix:mode", mode);
        });
  }

  /** Puts a link in place. Root will follow it, so its target must come from root. */
  public static void installLink(Path place, Path target) throws IOException {
    publish(place, draft -> Files.createSymbolicLink(draft, target));
  }

  static void publish(Path place, Builder builder) throws IOException {
    try (Draft draft = Draft.replacing(place)) {
      try {
        builder.build(draft.path());
      } catch (IOException e) {
        throw draft.explain(e);
      }
      draft.publish();
    }
  }

  /** Copies a file or a link with its owner and mode. When this returns, the copy is on disk. */
  public static void copy(Path from, Path to) throws IOException {
    publish(
        to,
        draft -> {
          copyEntry(from, draft);
          if (!Files.isSymbolicLink(draft)) {
            try (FileChannel channel = FileChannel.open(draft)) {
              channel.force(true);
            }
          }
        });
  }

  private static void copyEntry(Path from, Path draft) throws IOException {
    try (Place folder = Place.above(from)) {
      Path source = folder.path().resolve(from.getFileName());
      if (!folder.isShared()) {
        Files.copy(source, draft, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
        return;
      }
      Entry entry = folder.apply(any -> Entry.at(source));
      if (entry.isLink()) {
        Files.createSymbolicLink(draft, entry.readLinkAt(source));
        Files.setAttribute(draft, "unix:uid", entry.uid(), LinkOption.NOFOLLOW_LINKS);
        return;
      }
      try (Place file = folder.enter(from.getFileName(), entry)) {
        Files.copy(file.path(), draft, StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  /** Renames in one step, within one volume. Does not sync the folders. */
  public static void move(Path from, Path to) throws IOException {
    Path unused =
        at(
            from,
            source -> at(to, target -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE)));
  }

  /** Renames, or copies a file to another volume. When this returns, the change is on disk. */
  public static void moveDurably(Path from, Path to) throws IOException {
    try (Place source = Place.above(from);
        Place target = Place.above(to)) {
      Files.move(
          source.path().resolve(from.getFileName()),
          target.path().resolve(to.getFileName()),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (AtomicMoveNotSupportedException e) {
      if (Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS)) {
        throw e;
      }
      copy(from, to);
      deleteIfExists(from);
    }
    syncDirectory(DurableFiles.parent(to));
    syncDirectory(DurableFiles.parent(from));
  }

  /** Syncs the names in a folder to disk. */
  public static void syncDirectory(Path folder) throws IOException {
    try (Place place = Place.of(folder)) {
      DurableFiles.syncDirectory(place.path());
    }
  }

  public static void setLastModifiedTime(Path file, FileTime time) throws IOException {
    try (Place place = Place.of(file)) {
      Files.setLastModifiedTime(place.path(), time);
    }
  }

  /** Deletes a file, a link or an empty folder, and returns whether there was one. */
  @CanIgnoreReturnValue
  public static boolean deleteIfExists(Path path) throws IOException {
    try {
      return at(path, Files::deleteIfExists);
    } catch (NoSuchFileException e) {
      return false; // The folder above it is missing.
    }
  }

  /** The same. When this returns, the deletion is on disk. */
  public static void deleteDurably(Path path) throws IOException {
    if (deleteIfExists(path)) {
      syncDirectory(DurableFiles.parent(path));
    }
  }

  /** Deletes a folder with everything in it, if it exists. */
  public static void deleteTree(Path tree) throws IOException {
    if (!Entry.needsCare(tree)) {
      DurableFiles.deleteTree(tree);
      Files.deleteIfExists(tree); // It may be a link that leads nowhere.
    } else if (Files.exists(tree, LinkOption.NOFOLLOW_LINKS)) {
      try (Place parent = Place.above(tree)) {
        deleteTree(parent, tree.getFileName());
      }
    }
  }

  static void deleteTree(Place parent, Path name) throws IOException {
    Optional<Entry> entry = Entry.find(parent.path().resolve(name));
    if (entry.filter(Entry::isDirectory).isPresent()) {
      try (Place folder = parent.enter(name, entry.get())) {
        for (Path child : folder.apply(RootFiles::names)) {
          deleteTree(folder, child);
        }
      }
    }
    boolean unused = parent.apply(held -> Files.deleteIfExists(held.resolve(name)));
  }

  static List<Path> names(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.map(Path::getFileName).toList();
    }
  }
}
