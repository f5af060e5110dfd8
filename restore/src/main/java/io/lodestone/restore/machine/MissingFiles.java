package io.lodestone.restore.machine;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Optional;

/** The kept files that a machine lacks. A file that exists is never replaced. Immutable. */
public final class MissingFiles {
  private final Machine machine;
  private final List<KeptFile> missing;

  public MissingFiles(Machine machine, List<KeptFile> kept) {
    this.machine = machine;
    this.missing =
        kept.stream()
            .filter(
                file -> Files.notExists(machine.resolve(file.path()), LinkOption.NOFOLLOW_LINKS))
            .toList();
  }

  /** The paths of the files, without directories. */
  public List<String> paths() {
    return missing.stream()
        .filter(file -> file.contentBase64().isPresent())
        .map(KeptFile::path)
        .toList();
  }

  /** Writes them into a private tree, and returns the machine as it will be with them. */
  public Machine previewIn(Path tree) throws IOException {
    for (KeptFile file : missing) {
      Optional<ByteString> content = file.content();
      if (content.isPresent()) {
        Path place = Machine.below(tree, file.path());
        PrivateFiles.createDirectories(DurableFiles.parent(place));
        Files.write(place, content.get().toByteArray());
      }
    }
    return machine.withFallback(tree);
  }

  /** Puts them back with their owners and modes. Each appears complete, and is then on disk. */
  public void putBack(Installation installation) throws IOException {
    for (KeptFile file : missing) {
      Path place = machine.resolve(installation.placeWhileStopped(file.path()));
      if (Files.notExists(place, LinkOption.NOFOLLOW_LINKS)) {
        put(file, place);
      }
    }
  }

  private static void put(KeptFile file, Path place) throws IOException {
    Path partial = place.resolveSibling("." + place.getFileName() + ".lodestone");
    Files.createDirectories(DurableFiles.parent(place));
    Files.deleteIfExists(partial);
    Optional<ByteString> content = file.content();
    if (content.isPresent()) {
      Files.write(
          PrivateFiles.createFile(partial), content.get().toByteArray(), StandardOpenOption.SYNC);
    } else {
      PrivateFiles.createDirectory(partial);
    }
    setOwner(partial, file.owner(), Optional.of(file.group()));
    Files.setAttribute(partial, "unix:mode", file.mode());
    DurableFiles.publish(partial, place);
  }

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
  private static void createOpenDirectories(Path path) throws IOException {
    if (Files.notExists(path)) {
      createOpenDirectories(DurableFiles.parent(path));
      Files.setPosixFilePermissions(
          Files.createDirectory(path), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }
}
