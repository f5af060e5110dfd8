package io.lodestone.restore;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Creates the missing folders above the target of a restore. {@link #close} deletes these folders
 * again, unless {@link #keep} was called because the target is complete. Confined to one thread.
 */
final class TargetParentFolders implements AutoCloseable {
  /** The folders that were created, the deepest first. */
  private final Deque<Path> created = new ArrayDeque<>();

  private final boolean closedToOthers;

  /**
   * @param closedToOthers whether only this user may enter the new folders
   */
  TargetParentFolders(boolean closedToOthers) {
    this.closedToOthers = closedToOthers;
  }

  /** Makes the folder that will hold {@code target}, and those above it, if they are missing. */
  void createFor(Path target) throws IOException {
    Deque<Path> missing = new ArrayDeque<>();
    Path parent = target.toAbsolutePath().getParent();
    Path folder = parent;
    while (folder != null && Files.notExists(folder)) {
      missing.push(folder);
      folder = folder.getParent();
    }
    for (Path next : missing) {
      if (closedToOthers) {
        RootFiles.createDirectories(next);
      } else {
        // It holds only the target, which is private and may get another owner.
        RootFiles.createOpenDirectories(next);
      }
      created.push(next);
    }
    requireWritable(parent, target);
  }

  /**
   * Fails if the target cannot be created in the folder. A target that exists is filled in place,
   * whoever owns the folder.
   */
  private static void requireWritable(Path folder, Path target) {
    if (folder != null && Files.notExists(target) && !Files.isWritable(folder)) {
      throw new LodestoneException(
          "this user cannot create " + target + ", because " + folder + " is not writable",
          "have root create it as an empty directory for this user: install -d -m 700 -o USER "
              + target,
          new AccessDeniedException(target.toString()));
    }
  }

  /** Keeps the created folders, since the target is complete. */
  void keep() {
    created.clear();
  }

  @Override
  public void close() throws IOException {
    while (!created.isEmpty()) {
      try {
        RootFiles.deleteIfExists(created.pop());
      } catch (DirectoryNotEmptyException e) {
        // Somebody else uses this folder by now, and so all the folders above it.
        created.clear();
      }
    }
  }
}
