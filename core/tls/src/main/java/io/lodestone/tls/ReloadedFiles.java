package io.lodestone.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds what was read from some files, such as a certificate and its key, and keeps it up to date.
 * Each call checks whether one of the files was written or replaced, and reads the files again if
 * so. Thread-safe.
 */
public final class ReloadedFiles<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadedFiles.class);

  private final List<Path> files;
  private final Supplier<T> reader;

  @GuardedBy("this")
  private List<Optional<Version>> read;

  @GuardedBy("this")
  private T value;

  @GuardedBy("this")
  private boolean unusable;

  /**
   * The version of a file. For a link, it is that of the file to which the link leads, since
   * Kubernetes replaces mounted files by changing a link.
   */
  private record Version(FileTime modified, long size, Object inode) {
    /** The version of {@code file}; empty if it does not exist. */
    static Optional<Version> of(Path file) {
      try {
        BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
        return Optional.of(
            new Version(
                found.lastModifiedTime(),
                found.size(),
                Objects.requireNonNullElse(found.fileKey(), "")));
      } catch (IOException e) {
        // The code that reads the file reports what is wrong with it.
        return Optional.empty();
      }
    }
  }

  /**
   * Reads the files at once.
   *
   * @param reader reads {@code files}; fails with a {@link LodestoneException} if they are unusable
   */
  public ReloadedFiles(List<Path> files, Supplier<T> reader) {
    this.files = List.copyOf(files);
    this.reader = reader;
    this.read = versions();
    this.value = reader.get();
  }

  private List<Optional<Version>> versions() {
    return files.stream().map(Version::of).toList();
  }

  /** The current content. Fails as the reader does while the files are unusable. */
  public synchronized T now() {
    List<Optional<Version>> versions = versions();
    if (!versions.equals(read)) {
      value = reader.get();
      read = versions;
      LOG.atInfo().addKeyValue("files", files).log("reloaded files");
    }
    return value;
  }

  /** The last usable content. If the files are no longer usable, this is logged once. */
  public synchronized T lastUsable() {
    try {
      T current = now();
      unusable = false;
      return current;
    } catch (LodestoneException e) {
      if (!unusable) {
        LOG.atWarn()
            .addKeyValue("files", files)
            .setCause(e)
            .log("cannot reload files; keeping the previous contents");
      }
      unusable = true;
      return value;
    }
  }
}
