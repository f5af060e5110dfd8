package io.lodestone.testkit;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Provides a small file system for tests, which can be filled to the last byte. Confined to one
 * thread.
 *
 * <p>The file system is a tmpfs. A child process mounts it in a mount namespace of its own, as root
 * or in a user namespace. It is reached through {@code /proc/<pid>/root}. The child ends with this
 * process, and the file system with it. If a container forbids such a mount, the container's own
 * small {@code /dev/shm} is used.
 */
public final class SmallDisk implements AutoCloseable {
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");
  private static final int SMALL_MIB = 128;
  private static final int MOST_FAILURES = 10;
  private static final int CHUNK_BYTES = 64 << 10;
  private static final List<List<String>> NAMESPACES =
      List.of(List.of("unshare", "-m"), List.of("unshare", "-rm"));

  private final Optional<Process> holder;
  private final Path root;
  private final Path ballast;

  private SmallDisk(Optional<Process> holder, Path root) {
    this.holder = holder;
    this.root = root;
    this.ballast = root.resolve("ballast");
  }

  /**
   * Makes a disk of {@code sizeMib} MiB. Fails with a hint if this machine allows neither a mount
   * nor a small {@code /dev/shm}.
   *
   * @param mountPoint an empty directory
   */
  public static SmallDisk make(Path mountPoint, int sizeMib) throws IOException {
    List<String> mount =
        List.of(
            "sh",
            "-c",
            "mount -t tmpfs -o size=\"$1\"m tmpfs \"$0\" && echo mounted && exec cat",
            mountPoint.toString(),
            "" + sizeMib);
    for (List<String> namespace : NAMESPACES) {
      List<String> command = new ArrayList<>(namespace);
      command.addAll(mount);
      Process holder = new ProcessBuilder(command).redirectErrorStream(true).start();
      if ("mounted".equals(holder.inputReader(StandardCharsets.UTF_8).readLine())) {
        Path root = Path.of("/proc/" + holder.pid() + "/root" + mountPoint.toAbsolutePath());
        return new SmallDisk(Optional.of(holder), root);
      }
      holder.destroy();
    }
    return ofSharedMemory();
  }

  private static SmallDisk ofSharedMemory() throws IOException {
    if (Files.getFileStore(SHARED_MEMORY).getTotalSpace() > (long) SMALL_MIB << 20) {
      throw new IOException(
          "no small file system: run as root or allow user namespaces (unshare -rm), or run in a"
              + " container with a /dev/shm of at most "
              + SMALL_MIB
              + " MiB");
    }
    return new SmallDisk(
        Optional.empty(), Files.createTempDirectory(SHARED_MEMORY, "lodestone-disk"));
  }

  /** A directory on the disk. */
  public Path root() {
    return root;
  }

  /** Fills the disk to the last byte. */
  public void fill() throws IOException {
    for (int chunk = CHUNK_BYTES; chunk > 0; chunk /= 16) {
      append(new byte[chunk]);
    }
  }

  /**
   * Fills the disk with copies of {@code chunk}. Tries again if somebody else has freed space just
   * when the disk was full.
   */
  private void append(byte[] chunk) throws IOException {
    int failures = 0;
    do {
      try (OutputStream out =
          Files.newOutputStream(ballast, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        while (true) {
          out.write(chunk);
        }
      } catch (IOException e) {
        failures++;
        if (failures == MOST_FAILURES) {
          throw e;
        }
      }
    } while (root.toFile().getUsableSpace() >= chunk.length);
  }

  /** Frees {@code bytes} of the space that {@link #fill} took. */
  public void leave(long bytes) throws IOException {
    try (FileChannel taken = FileChannel.open(ballast, StandardOpenOption.WRITE)) {
      taken.truncate(taken.size() - bytes);
    }
  }

  /** Frees all the space that {@link #fill} took. */
  public void makeRoom() throws IOException {
    Files.deleteIfExists(ballast);
  }

  /** Removes the disk. Its files may not be in use any more. */
  @Override
  public void close() throws IOException {
    makeRoom();
    if (holder.isPresent()) {
      holder.get().destroy();
    } else {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
