package io.lodestone.revisions.files;

import io.lodestone.api.FailureText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates files and directories that only their owner can use. This holds from the moment they
 * exist, whatever the umask. As in etcd, they are private because they contain values and password
 * hashes. All files with users' data are created by this class. If the file system has no POSIX
 * permissions, its own rules apply. Stateless.
 */
public final class PrivateFiles {
  private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> OTHERS =
      PosixFilePermissions.fromString("------rwx");

  private PrivateFiles() {}

  /** Makes the directory, whose parent must exist; fails if the name exists already. */
  public static Path createDirectory(Path directory) throws IOException {
    return Files.createDirectory(directory, attributes(directory, DIRECTORY));
  }

  /** Makes the directory and its parents if they are missing. Existing ones stay as they are. */
  public static Path createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return directory;
    }
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    try {
      return createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      if (Files.isDirectory(directory)) {
        return directory; // another process has just made it
      }
      throw e;
    }
  }

  /**
   * The same for a directory that belongs to this program alone. If all users may enter it, as in
   * earlier builds, it is closed to them. If that is not allowed, a warning names the directory.
   */
  public static Path claimDirectory(Path directory) throws IOException {
    createDirectories(directory);
    close(directory);
    return directory;
  }

  /** Closes an existing file or directory to all other users, if they may use it. */
  public static void close(Path path) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    if (view == null || !isOpen(view)) {
      return;
    }
    try {
      view.setPermissions(Files.isDirectory(path) ? DIRECTORY : FILE);
      LOG.atInfo().addKeyValue("path", path).log("removed other users' access");
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("path", path)
          .addKeyValue("reason", FailureText.reason(e))
          .addKeyValue("hint", "have its owner run: chmod -R go= " + path)
          .log("every user of this machine can read what is stored here");
    }
  }

  private static boolean isOpen(PosixFileAttributeView view) throws IOException {
    return view.readAttributes().permissions().stream().anyMatch(OTHERS::contains);
  }

  /** Whether this process runs as that user. A container's user may have no name. */
  public static boolean isThisUser(UserPrincipal user) throws IOException {
    Path process = Path.of("/proc/self");
    return user.getName().equals(System.getProperty("user.name"))
        || (Files.exists(process) && user.equals(Files.getOwner(process)));
  }

  /** Opens a file; if this creates the file, it is private. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, Set.of(options), attributes(file, FILE));
  }

  /** Makes an empty file; fails if the name exists already. */
  public static Path createFile(Path file) throws IOException {
    return Files.createFile(file, attributes(file, FILE));
  }

  /**
   * The permissions as attributes; none if the file system has no POSIX permissions. The parent
   * shows this, since its file store cannot be found in a chroot.
   */
  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> permissions) {
    Path parent = DurableFiles.parent(path);
    return Files.getFileAttributeView(parent, PosixFileAttributeView.class) == null
        ? new FileAttribute<?>[0]
        : new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)};
  }
}
