package io.lodestone.api;

import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Explains failures of files. Java has exception classes for only a few of the system's errors, so
 * they are told apart by the system's text. Stateless.
 */
public final class FileFailures {
  private static final int MAX_CAUSES = 32;

  private FileFailures() {}

  /** Returns what to do about a failure that has no hint of its own. */
  public static String hint(Throwable failure) {
    String text = FailureText.of(failure).toLowerCase(Locale.ROOT);
    if (text.contains("read-only file system")) {
      return "choose a path on a writable file system, or mount this one writable";
    }
    if (text.contains("no space left") || text.contains("quota exceeded")) {
      return "free up space or inodes on that disk, or choose a path on another";
    }
    if (text.contains("too many open files")) {
      return "raise the limit on open files, with ulimit -n or a unit's LimitNOFILE";
    }
    if (text.contains("permission denied")) {
      return "run this as a user who may access that path, or change its permissions";
    }
    return "check the path, its permissions and the free space, then try again";
  }

  /** Returns the absolute path of the file that a failure, or one of its causes, is about. */
  public static Optional<Path> fileOf(Throwable failure) {
    return Stream.iterate(failure, link -> link != null, Throwable::getCause)
        .limit(MAX_CAUSES)
        .filter(FileSystemException.class::isInstance)
        .flatMap(link -> Stream.ofNullable(((FileSystemException) link).getFile()))
        .findFirst()
        .map(file -> Path.of(file).toAbsolutePath().normalize());
  }

  /**
   * Whether the system has refused a link as it does on FAT, and on some shares and FUSE mounts.
   */
  public static boolean isUnsupported(FileSystemException failure) {
    return FailureText.problemOf(failure).matches(".* not (supported|permitted|implemented)");
  }
}
