package io.lodestone.restore;

import com.google.common.io.Closer;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.source.DownloadCache;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.root.Workspace;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PartialTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows where a restore keeps its downloads and partial data, and deletes those of killed restores.
 * A running restore holds locks on its files, so they stay. A failure to delete is only logged.
 */
@NullMarked
final class RestoreLeftovers {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreLeftovers.class);

  private RestoreLeftovers() {}

  /** Returns the directory for the downloads of a target. It is valid until {@code held} closes. */
  static Path downloads(Path target, Closer held) throws IOException {
    return cacheIn(Files.isDirectory(target) ? inside(target) : beside(target), held);
  }

  private static Path inside(Path target) {
    return target.resolve(InPlaceDirectory.DOWNLOADS);
  }

  private static Path beside(Path target) {
    return target.resolveSibling("." + target.getFileName() + ".download");
  }

  private static Path cacheIn(Path folder, Closer held) throws IOException {
    return RootFiles.isShared(DurableFiles.parent(folder))
        ? held.register(Workspace.lasting(folder)).path().resolve("objects")
        : folder;
  }

  /** Deletes the partial data beside the target, which no later run can use. */
  static void deletePartialData(RestoreTarget target) {
    for (Path path : target.paths()) {
      try {
        deletePartialData(path);
      } catch (IOException | UncheckedIOException | LodestoneException e) {
        warn(path, e);
      }
    }
  }

  private static void deletePartialData(Path target) throws IOException {
    Path parent = DurableFiles.parent(target);
    if (!Files.isReadable(parent) || !Files.isWritable(parent)) {
      return;
    }
    String purpose = PartialTarget.purpose(target);
    try (Stream<Path> siblings = Files.list(parent)) {
      if (siblings.anyMatch(sibling -> sibling.getFileName().toString().contains(purpose))) {
        // A new workspace deletes the abandoned ones, with the care that root needs.
        Workspace.temporary(parent, purpose).close();
      }
    }
  }

  /** Deletes the downloads for a target that has data, since no restore can resume there. */
  static void deleteDownloads(RestoreTarget target) {
    for (Path path : target.paths()) {
      for (Path folder : List.of(inside(path), beside(path.toAbsolutePath()))) {
        if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
          deleteDownloads(folder);
        }
      }
    }
  }

  private static void deleteDownloads(Path folder) {
    try (Closer held = Closer.create()) {
      RootFiles.requireNoForeignLink(folder);
      DownloadCache.deleteIfUnused(cacheIn(folder, held));
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      warn(folder, e);
    }
  }

  private static void warn(Path path, Exception failure) {
    LOG.atWarn()
        .addKeyValue("path", path)
        .addKeyValue("reason", FailureText.of(failure))
        .log("cannot delete the temporary files of a restore");
  }
}
