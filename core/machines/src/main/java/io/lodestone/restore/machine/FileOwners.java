package io.lodestone.restore.machine;

import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Optional;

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

  /** The member's user must get through them, whatever this program's umask is. */
  public static void createOpenDirectories(Path path) throws IOException {
    if (Files.notExists(path)) {
      createOpenDirectories(DurableFiles.parent(path));
      Files.setPosixFilePermissions(
          Files.createDirectory(path), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }
}
