package io.lodestone.testkit;

import io.lodestone.sandbox.ProgramRunner;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Simulates a disk whose machine loses power, for tests. After that, the disk has the data that
 * were synced, and if asked for, random parts of the others. Needs root and a free loop device.
 * Confined to one thread.
 *
 * <p>The disk is an ext4 file system in a file. Like {@link SmallDisk}, it is mounted in a mount
 * namespace of its own. {@link #crash} makes ext4 stop without writing its journal out, as {@code
 * xfstests} do to find out what a file system keeps. The next mount finds what any boot would find.
 * The disk is mounted without {@code auto_da_alloc}, so ext4 does not sync on behalf of programs
 * that replace files.
 *
 * <p>ext4 on a loop device never keeps a part of a write. So {@link #crashTearing} and {@link
 * #crashDuring} read all files into memory before the crash, and {@link #recover} writes some of
 * the lost sectors back ({@link TornWrite}).
 */
public final class CrashDisk implements AutoCloseable {
  private static final long MIB = 1 << 20;
  private static final String STEPS =
      """
      while read -r step; do
        case $step in
          mount) mount -o loop,noauto_da_alloc "$0" "$1" ;;
          crash) perl -e '$how = pack("L", 2); open(D, "<", $ARGV[0]) && ioctl(D, 0x8004587d, $how) or die "$!\\n"' "$1" ;;
          recover)
            cp --sparse=always "$0" "$0.copy" && umount -l "$1" && mv "$0.copy" "$0" && mount -o loop,noauto_da_alloc "$0" "$1" ;;
        esac && echo done || echo failed
      done
      """;

  private final Process holder;
  private final BufferedReader answers;
  private final Writer steps;
  private final Path root;
  private Optional<Tear> tear = Optional.empty();

  /** Writes to the disk, and syncs each file once at most. */
  public interface Write {
    void run() throws Exception;
  }

  /** Tells a file from a later one with the same name. */
  private record FileId(Path path, Object inode) {}

  /** The files as programs saw them before the interrupted write, and at the crash. */
  private record Tear(Map<FileId, byte[]> before, Map<FileId, byte[]> after, Random random) {}

  private CrashDisk(Process holder, Path mountPoint) {
    this.holder = holder;
    this.answers = holder.inputReader(StandardCharsets.UTF_8);
    this.steps = holder.outputWriter(StandardCharsets.UTF_8);
    this.root = Path.of("/proc/" + holder.pid() + "/root" + mountPoint.toAbsolutePath());
  }

  /** Whether this process may make such a disk. */
  public static boolean isPossible() {
    return "root".equals(System.getProperty("user.name"))
        && Files.exists(Path.of("/dev/loop-control"));
  }

  /** Makes an empty disk, and the directory {@code folder} for its files. */
  public static CrashDisk make(Path folder, int sizeMib) throws IOException, InterruptedException {
    Path image = Files.createDirectories(folder).resolve("image");
    Path mountPoint = Files.createDirectory(folder.resolve("mounted"));
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(sizeMib * MIB);
    }
    ProgramRunner.run(List.of("mkfs.ext4", "-q", image.toString()));
    Process holder =
        new ProcessBuilder(
                "unshare", "-m", "sh", "-c", STEPS, image.toString(), mountPoint.toString())
            .redirectErrorStream(true)
            .start();
    CrashDisk disk = new CrashDisk(holder, mountPoint);
    disk.step("mount");
    return disk;
  }

  private void step(String name) throws IOException {
    steps.write(name + "\n");
    steps.flush();
    StringBuilder told = new StringBuilder();
    for (String line = answers.readLine(); !"done".equals(line); line = answers.readLine()) {
      if (line == null || line.equals("failed")) {
        throw new IOException("cannot " + name + " a disk: " + told);
      }
      told.append(line).append('\n');
    }
  }

  /** A directory on the disk. */
  public Path root() {
    return root;
  }

  /**
   * Simulates a power loss. From now on nothing gets onto the disk, and data that were not synced
   * before are lost. Processes with open files there get errors, but still see the lost data until
   * {@link #recover}.
   */
  public void crash() throws IOException {
    step("crash");
  }

  /**
   * Like {@link #crash}, but the disk keeps random sectors of what was not synced, in any order.
   * Nothing may overwrite a file meanwhile.
   */
  public void crashTearing(Random random) throws IOException {
    crashTearing(Map.of(), random);
  }

  /**
   * Like {@link #crashTearing}, but the power fails before {@code write} has completed its syncs.
   * Only the files that it creates and syncs stay whole. The caller must not count on its result.
   */
  public void crashDuring(Write write, Random random) throws Exception {
    Map<FileId, byte[]> before = contents();
    write.run();
    crashTearing(before, random);
  }

  private void crashTearing(Map<FileId, byte[]> before, Random random) throws IOException {
    if (random.nextBoolean()) {
      commitNames();
    }
    tear = Optional.of(new Tear(before, contents(), random));
    crash();
  }

  /** Makes ext4 write its journal, which has the names of all files but not their data. */
  private void commitNames() throws IOException {
    Files.setLastModifiedTime(root, FileTime.from(Instant.now()));
    try (FileChannel directory = FileChannel.open(root)) {
      directory.force(true);
    }
  }

  /** All files, sorted so that a seed repeats its choices. */
  private Map<FileId, byte[]> contents() throws IOException {
    Map<FileId, byte[]> contents = new LinkedHashMap<>();
    addContents(root, contents);
    return contents;
  }

  private static void addContents(Path path, Map<FileId, byte[]> contents) throws IOException {
    try {
      if (Files.isDirectory(path)) {
        try (Stream<Path> children = Files.list(path)) {
          for (Path child : children.sorted().toList()) {
            addContents(child, contents);
          }
        }
      } else if (Files.isRegularFile(path)) {
        FileId id = new FileId(path, Files.getAttribute(path, "unix:ino"));
        contents.put(id, Files.readAllBytes(path));
      }
    } catch (NoSuchFileException e) {
      // A program that still runs has deleted it, so there is nothing to tear.
    }
  }

  private void keepParts(Tear lost) throws IOException {
    for (Map.Entry<FileId, byte[]> file : contents().entrySet()) {
      byte[] survived = file.getValue();
      byte[] after = lost.after().getOrDefault(file.getKey(), survived);
      boolean synced = Arrays.equals(survived, after);
      byte[] before = synced ? lost.before().getOrDefault(file.getKey(), survived) : survived;
      // A file that is longer than it was read has been written and synced since.
      if (after.length >= survived.length && !Arrays.equals(before, after)) {
        Files.write(
            file.getKey().path(),
            TornWrite.mix(before, after, lost.random()),
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.SYNC);
      }
    }
  }

  /**
   * Mounts the disk again, as after the next boot. Files that are still open are those from before.
   */
  public void recover() throws IOException {
    step("recover");
    if (tear.isPresent()) {
      keepParts(tear.get());
      tear = Optional.empty();
    }
  }

  /** Unmounts the disk. Its files may not be in use any more. */
  @Override
  public void close() throws IOException {
    steps.close();
    holder.onExit().join();
  }
}
