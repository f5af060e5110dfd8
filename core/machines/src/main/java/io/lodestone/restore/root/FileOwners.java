package io.lodestone.restore.root;

import com.google.common.collect.Lists;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Creates a member's missing data directory, and gives files to its user. Stateless. */
public final class FileOwners {
  private FileOwners() {}

  /** Who gets new files. Without a group, they keep theirs. */
  public record Owner(UserPrincipal user, Optional<GroupPrincipal> group) {
    /** Returns the owner and group of a file. */
    public static Owner of(Path path) throws IOException {
      try (Place place = Place.of(path)) {
        PosixFileAttributes attributes =
            Files.readAttributes(place.path(), PosixFileAttributes.class);
        return new Owner(attributes.owner(), Optional.of(attributes.group()));
      }
    }

    boolean isRoot() {
      return user.getName().matches("root|0");
    }

    private void take(Path path, LinkOption... options) throws IOException {
      PosixFileAttributeView view =
          Files.getFileAttributeView(path, PosixFileAttributeView.class, options);
      view.setOwner(user);
      if (group.isPresent()) {
        view.setGroup(group.get());
      }
    }
  }

  /**
   * Gives a file to a user, by name or number. Fails with a hint if the machine has no such user,
   * or if the file may be another one under a second name.
   */
  public static void setOwner(Path path, String user, Optional<String> group) throws IOException {
    try (Place place = Place.of(path)) {
      if (!place.isFixed() && place.entry().isFile() && place.entry().linkCount() > 1) {
        throw new LodestoneException(
            path + " is a hard link in a folder that another user can change",
            "replace it by a copy, and run the command again to resume");
      }
      setOwner(place.path(), path, user, group);
    }
  }

  static void setOwner(Path held, Path name, String user, Optional<String> group)
      throws IOException {
    lookUp(name, user, group).take(held);
  }

  /** Returns the owner with these names or numbers. Fails with a hint if the machine lacks one. */
  public static Owner lookUp(Path path, String user, Optional<String> group) throws IOException {
    UserPrincipalLookupService names = path.getFileSystem().getUserPrincipalLookupService();
    try {
      return new Owner(
          names.lookupPrincipalByName(user),
          group.isPresent()
              ? Optional.of(names.lookupPrincipalByGroupName(group.get()))
              : Optional.empty());
    } catch (UserPrincipalNotFoundException e) {
      throw new LodestoneException(
          path + " belongs to " + e.getName() + ", but this machine has no such user or group",
          "create it, and run the command again to resume",
          e);
    }
  }

  /** Creates a member's data directory for {@code user}, or for root, unless it exists. */
  public static void createDataDirectory(Path directory, Optional<String> user) throws IOException {
    RootFiles.requireNoForeignLink(directory);
    RootFiles.createOpenDirectories(DurableFiles.parent(directory));
    if (Files.notExists(directory)) {
      DurableFiles.requireAbsent(directory);
      RootFiles.publish(
          directory,
          draft -> {
            PrivateFiles.createDirectory(draft);
            if (user.isPresent()) {
              setOwner(draft, directory, user.get(), Optional.empty());
            }
          });
    }
  }

  /**
   * Returns a member's user, unless that is root or unknown. A dynamic user exists only while its
   * unit runs, and systemd gives it the files. Empty also if this process cannot give files away.
   */
  public static Optional<Owner> ofMember(Path directory, Optional<String> user) throws IOException {
    if (!Entry.needsCare(directory) || user.isEmpty()) {
      return Optional.empty();
    }
    UserPrincipalLookupService names = directory.getFileSystem().getUserPrincipalLookupService();
    try {
      return Optional.of(new Owner(names.lookupPrincipalByName(user.get()), Optional.empty()))
          .filter(owner -> !owner.isRoot());
    } catch (UserPrincipalNotFoundException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns who gets a member's new data: its user, or else the owner of the old data, or else that
   * of the directory. Empty if they stay with their writer.
   */
  public static Optional<Owner> ofNewData(Path directory, List<Path> oldData, Optional<String> user)
      throws IOException {
    if (!Entry.needsCare(directory)) {
      return Optional.empty();
    }
    Owner model = Owner.of(directory);
    for (Path entry : oldData) {
      if (Files.exists(entry) && !Owner.of(entry).isRoot()) {
        model = Owner.of(entry);
      }
    }
    Optional<Owner> inherited = Optional.of(model).filter(owner -> !owner.isRoot());
    return ofMember(directory, user)
        .map(member -> new Owner(member.user(), inherited.flatMap(Owner::group)))
        .or(() -> inherited);
  }

  /**
   * Gives away a tree that root has written in a {@link Draft} or {@link Workspace}. A folder comes
   * after its content, so the new owner can change nothing before root is done with it. If the file
   * system refuses, the tree stays with root.
   */
  public static void giveTree(Path tree, Owner owner) throws IOException {
    if (Files.notExists(tree)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(tree)) {
      for (Path path : Lists.reverse(paths.toList())) {
        owner.take(path, LinkOption.NOFOLLOW_LINKS);
      }
    } catch (FileSystemException e) {
      warnOfOwner(tree, owner, e);
    }
  }

  /**
   * Like {@link #giveTree}, for a caller that starts no server on the files. Fails if their user
   * could not read them.
   */
  public static void giveTreeOrFail(Path tree, Owner owner) throws IOException {
    giveTree(tree, owner);
    if (!owner.isRoot() && !Files.getOwner(tree, LinkOption.NOFOLLOW_LINKS).equals(owner.user())) {
      String user = owner.user().getName();
      throw new LodestoneException(
          "the new data cannot be given to " + user + ", who owns their directory",
          "run the command as " + user);
    }
  }

  /**
   * Gives away a folder without its content. Another user who can rename folders may have put any
   * neighbour in its place, so the folder must then look like the one that is meant.
   *
   * @param isExpected selects the names that the folder may hold
   */
  public static void giveFolder(Path folder, Owner owner, Predicate<String> isExpected)
      throws IOException {
    try (Place place = Place.of(folder)) {
      if (Files.getOwner(place.path()).equals(owner.user())) {
        return;
      }
      for (Path name : place.isFixed() ? List.<Path>of() : RootFiles.names(place.path())) {
        if (!isExpected.test(name.toString())) {
          String user = owner.user().getName();
          throw new LodestoneException(
              folder + " holds " + name + ", so it may be another folder that was renamed",
              "if it is the member's, run 'chown "
                  + user
                  + " "
                  + folder
                  + "'; or else move it back");
        }
      }
      try {
        owner.take(place.path());
      } catch (FileSystemException e) {
        warnOfOwner(folder, owner, e);
      }
    }
  }

  private static void warnOfOwner(Path path, Owner owner, FileSystemException cause) {
    LoggerFactory.getLogger(FileOwners.class)
        .atWarn()
        .addKeyValue("name", path.getFileName())
        .addKeyValue("user", owner.user().getName())
        .addKeyValue("reason", cause.getReason())
        .log("cannot give files to the member's user");
  }
}
