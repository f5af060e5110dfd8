package io.lodestone.restore.root;

import io.lodestone.revisions.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file or tree that is out of other users' reach until it is published. So its content, owner and
 * mode can be set with plain paths. Confined to one thread.
 */
public final class Draft implements Closeable {
  private final Path place;
  private final Path path;
  private final Optional<Workspace> workspace;

  private Draft(Path place, Path path, Optional<Workspace> workspace) {
    this.place = place;
    this.path = path;
    this.workspace = workspace;
  }

  /** Begins what will replace {@code place} in one step. The folder above it must exist. */
  public static Draft replacing(Path place) throws IOException {
    // It is hidden, or a kubelet would run it as a manifest.
    Draft draft = begin(place, place.resolveSibling("." + place.getFileName() + ".lodestone"));
    RootFiles.deleteTree(draft.path);
    return draft;
  }

  /**
   * Begins what nobody uses before the caller says so. It is written in place if that is safe. The
   * folder above it must exist.
   */
  public static Draft of(Path place) throws IOException {
    return begin(place, place);
  }

  private static Draft begin(Path place, Path safePath) throws IOException {
    if (!RootFiles.isShared(DurableFiles.parent(place))) {
      return new Draft(place, safePath, Optional.empty());
    }
    Workspace workspace =
        Workspace.temporary(DurableFiles.parent(place), place.getFileName().toString());
    return new Draft(place, workspace.path().resolve(place.getFileName()), Optional.of(workspace));
  }

  /** Deletes what a killed process has drafted for this place. */
  public static void discard(Path place) throws IOException {
    RootFiles.deleteTree(
        place.resolveSibling(Workspace.temporaryName(place.getFileName().toString())));
  }

  /** Returns where to create it. */
  public Path path() {
    return path;
  }

  /** Returns a failure to write it, with a path that people can find. */
  public IOException explain(IOException failure) {
    return workspace.map(folder -> folder.explain(failure)).orElse(failure);
  }

  /** Moves it to its place, if it was created. When this returns, the new name is on disk. */
  public void publish() throws IOException {
    if (!path.equals(place) && Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      RootFiles.move(path, place);
      RootFiles.syncDirectory(DurableFiles.parent(place));
    }
  }

  @Override
  public void close() throws IOException {
    if (workspace.isPresent()) {
      workspace.get().close();
    } else if (!path.equals(place)) {
      RootFiles.deleteTree(path);
    }
  }
}
