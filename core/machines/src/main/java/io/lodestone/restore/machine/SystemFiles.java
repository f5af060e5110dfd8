package io.lodestone.restore.machine;

import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes the files of other programs. Stateless. */
public final class SystemFiles {
  public static final String PRIVATE = "rw-------";
  public static final String PUBLIC = "rw-r--r--";

  private SystemFiles() {}

  public static void write(Path file, String text, String permissions) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8), permissions);
  }

  /** Replaces a file atomically. The draft is hidden, or a kubelet would run it as a manifest. */
  static void write(Path file, byte[] content, String permissions) throws IOException {
    FileOwners.createOpenDirectories(DurableFiles.parent(file));
    Path draft = file.resolveSibling("." + file.getFileName() + ".lodestone");
    Files.deleteIfExists(draft);
    try {
      Files.write(PrivateFiles.createFile(draft), content, StandardOpenOption.SYNC);
      Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString(permissions));
      move(draft, file);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncDirectory(DurableFiles.parent(to));
    DurableFiles.syncDirectory(DurableFiles.parent(from));
  }

  public static void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      DurableFiles.syncDirectory(DurableFiles.parent(file));
    }
  }
}
