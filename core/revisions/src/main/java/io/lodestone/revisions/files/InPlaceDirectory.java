package io.lodestone.revisions.files;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills an existing directory that can be neither renamed nor deleted, such as the root of a
 * mounted volume. Files are written under temporary names in the directory itself, and renamed at
 * the end. Stateless.
 */
public final class InPlaceDirectory {
  /** Name under which a restore keeps downloaded data for the next attempt. */
  public static final String DOWNLOADS = "lodestone.download";

  /**
   * Every ext2, ext3 and ext4 file system has this directory at the top; only the user root can
   * read it.
   */
  public static final String LOST_AND_FOUND = "lost+found";

  private static final Logger LOG = LoggerFactory.getLogger(InPlaceDirectory.class);
  private static final String PARTIAL = "lodestone.partial";

  private InPlaceDirectory() {}

  /**
   * The content of {@code directory}, without {@code lost+found} and without files that interrupted
   * runs of this program have left there.
   */
  public static List<Path> content(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (!name.equals(LOST_AND_FOUND) && !name.equals(DOWNLOADS) && !isPartial(name)) {
          found.add(entry);
        }
      }
    }
    return found;
  }

  /**
   * Whether {@code target} can be written: it does not exist, or is a directory without content.
   */
  public static boolean isFree(Path target) throws IOException {
    return Files.isDirectory(target)
        ? content(target).isEmpty()
        : Files.notExists(target, LinkOption.NOFOLLOW_LINKS);
  }

  /** Fails with a hint if {@code target} is not {@linkplain #isFree free}. */
  public static void requireFree(Path target) throws IOException {
    if (!isFree(target)) {
      throw taken(target);
    }
  }

  /** The failure that {@code target} is not free. */
  public static LodestoneException taken(Path target) {
    return new LodestoneException(
        target + " already exists" + (Files.isDirectory(target) ? " and is not empty" : ""),
        "choose another path, or move the existing data out of the way");
  }

  /** Whether {@code directory} contains the incomplete result of an earlier run. */
  public static boolean isUnfinished(Path directory) throws IOException {
    return !partial(directory).isEmpty();
  }

  /**
   * Creates a temporary directory in {@code directory} for the files that are being built. Deletes
   * what killed runs have left there. Fails with a hint if another process fills the directory.
   */
  public static ScratchDirectory begin(Path directory) throws IOException {
    ScratchDirectory scratch = ScratchDirectory.create(directory, PARTIAL);
    for (Path other : partial(directory)) {
      if (!Files.isSameFile(other, scratch.path())) {
        scratch.close();
        throw new LodestoneException(
            "another process is writing to " + directory,
            "wait for it to finish; if there is no such process, delete " + other);
      }
    }
    return scratch;
  }

  /** Gives {@code built} its final name, {@code place}; when this returns, the name is on disk. */
  public static void publish(Path built, Path place) throws IOException {
    Files.move(built, place, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncDirectory(DurableFiles.parent(place));
  }

  /**
   * Gives {@code tree} to the owner of {@code directory}, which only root can do. The service that
   * will use the directory runs as this owner.
   */
  public static void giveToOwner(Path directory, Path tree) throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(directory, PosixFileAttributeView.class);
    if (view == null || view.getOwner().equals(Files.getOwner(tree))) {
      return;
    }
    PosixFileAttributes wanted = view.readAttributes();
    try (Stream<Path> paths = Files.walk(tree)) {
      for (Path path : paths.toList()) {
        PosixFileAttributeView given =
            Files.getFileAttributeView(
                path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        given.setOwner(wanted.owner());
        given.setGroup(wanted.group());
      }
    } catch (FileSystemException e) {
      LOG.atDebug().addKeyValue("path", tree).setCause(e).log("stays with its writer");
    }
  }

  /**
   * Deletes the content of {@code directory} except {@code lost+found}, and the directory itself if
   * the system allows that. A symbolic link to it stays.
   */
  public static void delete(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (!entry.getFileName().toString().equals(LOST_AND_FOUND)) {
          DurableFiles.deleteTree(entry);
        }
      }
    }
    if (Files.isSymbolicLink(directory)) {
      return;
    }
    try {
      Files.delete(directory);
    } catch (FileSystemException e) {
      LOG.atDebug().setCause(e).addKeyValue("directory", directory).log("stays, empty");
    }
  }

  private static List<Path> partial(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(entry -> isPartial(entry.getFileName().toString())).toList();
    }
  }

  /** Returns a name for unfinished work, which does not count as {@linkplain #content content}. */
  public static String partialName(String purpose) {
    return PARTIAL + "-" + purpose;
  }

  private static boolean isPartial(String name) {
    return name.startsWith(PARTIAL + "-");
  }
}
