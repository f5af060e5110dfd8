package io.lodestone.restore.machine;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Creates a member's missing data directory, and gives files to its user. */
public final class FileOwners {
  private FileOwners() {}

  /**
   * Gives a file to a user, by name or number. Fails with a hint if the machine has no such user.
   */
  public static void setOwner(Path path, String user, Optional<String> group) throws IOException {
    UserPrincipalLookupService names = path.getFileSystem().getUserPrincipalLookupService();
    try {
      Files.setOwner(path, names.lookupPrincipalByName(user));
      if (group.isPresent()) {
        Files.setAttribute(path, "posix:group", names.lookupPrincipalByGroupName(group.get()));
      }
    } catch (UserPrincipalNotFoundException e) {
      throw new LodestoneException(
          path + " belongs to " + e.getName() + ", but this machine has no such user or group",
          "create it, and run the command again to resume",
          e);
    }
  }

  /** Creates a member's data directory for {@code user}, or for root, unless it exists. */
  public static void createDataDirectory(Path directory, Optional<String> user) throws IOException {
    createOpenDirectories(DurableFiles.parent(directory));
    if (Files.notExists(directory)) {
      Path partial = directory.resolveSibling("." + directory.getFileName() + ".lodestone");
      PrivateFiles.createDirectories(partial);
      if (user.isPresent()) {
        setOwner(partial, user.get(), Optional.empty());
      }
      DurableFiles.publish(partial, directory);
    }
  }

  /**
   * Gives new data to the member's user. If that is unknown or root, they get the owner of the old
   * data, or else of the directory. Only root can do this; anybody else keeps the files.
   *
   * @param oldData the member's entries in the directory
   */
  public static void giveToMember(
      Path tree, Path directory, List<Path> oldData, Optional<String> user) throws IOException {
    if (!isOwnedByRoot(tree)) {
      return;
    }
    Path model = directory;
    for (Path entry : oldData) {
      if (Files.exists(entry) && !isOwnedByRoot(entry)) {
        model = entry;
      }
    }
    InPlaceDirectory.giveToOwner(model, tree);
    if (user.filter(name -> !name.matches("root|0")).isPresent()) {
      giveToUser(tree, directory, user.get());
    }
  }

  private static void giveToUser(Path tree, Path directory, String user) throws IOException {
    UserPrincipal owner;
    try {
      owner = tree.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user);
    } catch (UserPrincipalNotFoundException e) {
      return; // A dynamic user exists only while its unit runs, and systemd gives it the files.
    }
    try (Stream<Path> paths = Files.walk(tree)) {
      for (Path path : paths.toList()) {
        // The member's user may write here, and could plant a link to any file.
        Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .setOwner(owner);
      }
    }
    // etcd must be able to write to its directory, which may be a fresh volume or another machine's
    // disk.
    if (!Files.getPosixFilePermissions(directory).contains(PosixFilePermission.GROUP_WRITE)) {
      Files.setOwner(directory, owner);
    }
  }

  private static boolean isOwnedByRoot(Path path) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    return view != null && view.getOwner().getName().matches("root|0");
  }

  /** The member's user must get through them, whatever this program's umask is. */
  public static void createOpenDirectories(Path path) throws IOException {
    if (Files.notExists(path)) {
      createOpenDirectories(DurableFiles.parent(path));
      Files.setPosixFilePermissions(
          Files.createDirectory(path), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  /**
   * Gives a new file or directory the SELinux label of its path, if the machine has such labels.
   */
  static void relabel(Machine machine, Path path) throws IOException, InterruptedException {
    if (machine.hasProgram("restorecon")) {
      Machine.Outcome outcome = machine.run("restorecon", "-R", "--", path.toString());
      if (outcome.exitCode() != 0) {
        LoggerFactory.getLogger(FileOwners.class)
            .atWarn()
            .addKeyValue("path", path)
            .addKeyValue("reason", outcome.output().strip())
            .log("restorecon has failed");
      }
    }
  }
}
