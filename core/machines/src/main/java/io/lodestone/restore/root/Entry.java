package io.lodestone.restore.root;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The attributes of a file, folder or link at one moment, from one system call. */
record Entry(Object key, int uid, int gid, int mode, int linkCount, Instant changedAt) {
  private static final Path SELF = Path.of("/proc/self");
  private static final boolean IS_ROOT = Files.exists(SELF) && ownerOf(SELF) == 0;

  /** In a user namespace, the machine's root has another number. */
  private static final int MACHINE_OWNER = IS_ROOT ? ownerOf(Path.of("/")) : 0;

  /** Some file systems record the time of a change in whole seconds. */
  private static final Duration CLOCK_STEP = Duration.ofMillis(1100);

  private static int ownerOf(Path path) {
    try {
      return (int) Files.getAttribute(path, "unix:uid");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether this process is root on Linux, and the path is one of the real machine. */
  static boolean needsCare(Path path) {
    return IS_ROOT && path.getFileSystem().equals(FileSystems.getDefault());
  }

  /** Does not follow a link at the end of the path. */
  static Entry at(Path path) throws IOException {
    return read(path, LinkOption.NOFOLLOW_LINKS);
  }

  static Entry behind(Path path) throws IOException {
    return read(path);
  }

  static Optional<Entry> find(Path path) throws IOException {
    try {
      return Optional.of(at(path));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static Entry read(Path path, LinkOption... options) throws IOException {
    Map<String, Object> all =
        Files.readAttributes(path, "unix:fileKey,uid,gid,mode,nlink,ctime", options);
    return new Entry(
        Objects.requireNonNull(all.get("fileKey")),
        (int) Objects.requireNonNull(all.get("uid")),
        (int) Objects.requireNonNull(all.get("gid")),
        (int) Objects.requireNonNull(all.get("mode")),
        (int) Objects.requireNonNull(all.get("nlink")),
        ((FileTime) Objects.requireNonNull(all.get("ctime"))).toInstant());
  }

  boolean isLink() {
    return (mode & 0170000) == 0120000;
  }

  boolean isDirectory() {
    return (mode & 0170000) == 0040000;
  }

  boolean isFile() {
    return (mode & 0170000) == 0100000;
  }

  boolean belongsToRoot() {
    return uid == 0 || uid == MACHINE_OWNER;
  }

  /** Returns whether only root can change it. An access control list shows in the group's bits. */
  boolean isClosed() {
    return belongsToRoot() && (mode & 0022) == 0;
  }

  /** Returns whether only root can rename or replace this entry of this folder. */
  boolean protects(Entry child) {
    boolean sticky = (mode & 01000) != 0;
    return isClosed() || (sticky && belongsToRoot() && child.belongsToRoot());
  }

  /**
   * Returns the target of this link, in a folder where another user could swap it for a moment.
   * Renaming a link sets its time of change, which shows once the clock has moved on.
   */
  Path readLinkAt(Path path) throws IOException {
    Duration age = Duration.between(changedAt, Instant.now());
    if (age.abs().compareTo(CLOCK_STEP) < 0) {
      try {
        Thread.sleep(CLOCK_STEP.minus(age).toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while reading the link " + path);
      }
    }
    Path target = Files.readSymbolicLink(path);
    if (!equals(at(path))) {
      throw changed(path);
    }
    return target;
  }

  static FileSystemException changed(Path path) {
    return new FileSystemException(path.toString(), null, "another process has just replaced it");
  }
}
