package io.lodestone.restore.root;

import com.google.common.io.Closer;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A folder that no other user can enter or redirect, even inside that user's own folder. Below
 * {@link #path}, any code may use plain paths. Confined to one thread.
 */
public final class Workspace implements Closeable {
  private final Closer resources = Closer.create();
  private Path path;
  private Optional<Place> claimed = Optional.empty();

  private interface Opening {
    Path open(Workspace workspace) throws IOException;
  }

  private Workspace(Path path) {
    this.path = path;
  }

  private static Workspace open(Path name, Opening opening) throws IOException {
    Workspace workspace = new Workspace(name);
    try {
      workspace.path = opening.open(workspace);
      return workspace;
    } catch (IOException | RuntimeException e) {
      workspace.close();
      throw e;
    }
  }

  /**
   * Makes a temporary folder in {@code parent}, and deletes it on close. Deletes what a killed
   * process has left there.
   */
  public static Workspace temporary(Path parent, String purpose) throws IOException {
    RootFiles.createDirectories(parent);
    return open(
        parent,
        workspace -> {
          Place folder = workspace.resources.register(Place.of(parent));
          boolean isSafe = !folder.isShared() || (folder.isFixed() && isSticky(folder.entry()));
          ScratchDirectory scratch =
              ScratchDirectory.create(
                  isSafe ? folder.path() : workspace.claim(folder, temporaryName(purpose)),
                  purpose);
          workspace.resources.register(scratch::close);
          return scratch.path();
        });
  }

  private static boolean isSticky(Entry folder) {
    return folder.protects(folder);
  }

  /** The content of a data directory does not include this name. */
  static String temporaryName(String purpose) {
    return InPlaceDirectory.partialName(purpose);
  }

  /**
   * Opens or makes a folder in a {@linkplain RootFiles#isShared shared} one. It outlasts this
   * process unless it is empty. It is deleted first if another user has touched it.
   */
  public static Workspace lasting(Path folder) throws IOException {
    return open(
        folder,
        workspace -> {
          Place parent = workspace.resources.register(Place.above(folder));
          return workspace.claim(parent, folder.getFileName().toString());
        });
  }

  private Path claim(Place parent, String name) throws IOException {
    Path way = parent.path().resolve(name);
    if (Entry.find(way).isPresent() && !isRootsAlone(parent, Path.of(name))) {
      RootFiles.deleteTree(parent, Path.of(name));
    }
    if (Entry.find(way).isEmpty()) {
      Path unused = parent.apply(any -> PrivateFiles.createDirectory(way));
    }
    Place folder = resources.register(parent.enter(Path.of(name), Entry.at(way)));
    if (!isPrivate(folder)) {
      throw new LodestoneException(
          "root cannot keep other users out of " + folder.name(),
          "stop the programs that change this folder; if its file system has no owners, run the"
              + " command as the folder's user");
    }
    resources.register(() -> deleteIfEmpty(way));
    claimed = Optional.of(folder);
    return folder.path();
  }

  private static boolean isRootsAlone(Place parent, Path name) throws IOException {
    Entry entry = Entry.at(parent.path().resolve(name));
    if (!entry.isDirectory()) {
      return false;
    }
    try (Place folder = parent.enter(name, entry)) {
      return isPrivate(folder);
    }
  }

  private static boolean isPrivate(Place folder) throws IOException {
    return (folder.entry().mode() & 0077) == 0 && isRootsTree(folder.path());
  }

  /** Checks each folder before its content, which then cannot change. */
  private static boolean isRootsTree(Path path) throws IOException {
    Optional<Entry> entry = Entry.find(path);
    if (entry.isEmpty()) {
      return true; // Another process of root's has finished with it.
    }
    if (!entry.get().isDirectory()) {
      return entry.get().isFile() && entry.get().belongsToRoot();
    }
    if (!entry.get().isClosed()) {
      return false;
    }
    for (Path name : RootFiles.names(path)) {
      if (!isRootsTree(path.resolve(name))) {
        return false;
      }
    }
    return true;
  }

  private static void deleteIfEmpty(Path folder) throws IOException {
    try {
      Files.deleteIfExists(folder);
    } catch (DirectoryNotEmptyException e) {
      // Its content is meant to last, or belongs to another process.
    }
  }

  /** Returns its path, which is valid only in this process, and until this is closed. */
  public Path path() {
    return path;
  }

  /** Returns a failure of work in this folder, with a path that people can find. */
  public IOException explain(IOException failure) {
    return claimed.map(folder -> folder.explain(failure)).orElse(failure);
  }

  @Override
  public void close() throws IOException {
    resources.close();
  }
}
