package io.lodestone.restore.archive;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.revisions.files.BulkFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the only etcd database of an archive into a directory. Used once. */
final class SnapshotExtractor implements ArchiveWalker.Visitor {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotExtractor.class);
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int CHECK_SPACE_EVERY_BYTES = 16 << 20;
  private static final int MOST_NAMED = 10;

  private final String name;
  private final Path directory;
  private final ArchiveLimits limits;
  private final List<ArchiveWalker.Entry> found = new ArrayList<>();
  private Optional<String> foreignProgram = Optional.empty();

  SnapshotExtractor(String name, Path directory, ArchiveLimits limits) {
    this.name = name;
    this.directory = directory;
    this.limits = limits;
  }

  Path file() {
    return directory.resolve("snapshot.db");
  }

  @Override
  public void database(ArchiveWalker.Entry entry, InputStream content) throws IOException {
    Path target = found.isEmpty() ? file() : directory.resolve("another.db");
    copy(content, target);
    if (onDisk(() -> keepIfFirstSnapshot(target))) {
      found.add(entry);
    }
    if (found.size() > MOST_NAMED) {
      throw several();
    }
  }

  @Override
  public void foreign(String program) {
    foreignProgram = Optional.of(program);
  }

  /** Returns the entry that {@link #file} was read from. Fails unless there was exactly one. */
  ArchiveWalker.Entry onlySnapshot() {
    if (found.isEmpty() && foreignProgram.isPresent()) {
      throw new UnsupportedFormatException(
          name + " is packed with " + foreignProgram.get() + ", which Lodestone does not read",
          "unpack it with that program, and pass the snapshot itself");
    }
    if (found.isEmpty()) {
      throw new NoSnapshotException(name);
    }
    if (found.size() > 1) {
      throw several();
    }
    foreignProgram.ifPresent(
        program ->
            LOG.atWarn()
                .addKeyValue("archive", name)
                .addKeyValue("taken", KeyText.visible(String.join("/", found.get(0).names())))
                .addKeyValue("packedWith", program)
                .log(
                    "another file in the archive cannot be read; if that is the snapshot you want,"
                        + " unpack it first"));
    return found.get(0);
  }

  private LodestoneException several() {
    String names =
        found.stream()
            .limit(MOST_NAMED)
            .map(entry -> KeyText.visible(String.join("/", entry.names())))
            .collect(Collectors.joining(", "));
    return new LodestoneException(
        name
            + " contains several snapshots: "
            + names
            + (found.size() > MOST_NAMED ? ", and more" : ""),
        "unpack the one you want, and pass that file");
  }

  /** Returns whether the file is a snapshot, and deletes it unless it is the first. */
  private boolean keepIfFirstSnapshot(Path file) throws IOException {
    boolean snapshot = isOfEtcd(file);
    if (!snapshot || !found.isEmpty()) {
      Files.delete(file);
    }
    return snapshot;
  }

  private static boolean isOfEtcd(Path file) throws IOException {
    try {
      EtcdDatabase.open(file).close();
      return true;
    } catch (UnsupportedFormatException e) {
      return false; // other programs use bbolt too
    } catch (CorruptDataException | TruncatedDataException e) {
      return true; // its reader reports the damage, or salvages it
    }
  }

  private void copy(InputStream content, Path target) throws IOException {
    FileStore disk = onDisk(() -> Files.getFileStore(directory));
    byte[] buffer = new byte[BUFFER_BYTES];
    try (FileChannel out =
        onDisk(
            () ->
                BulkFiles.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))) {
      long written = 0;
      for (int count = content.readNBytes(buffer, 0, buffer.length);
          count > 0;
          count = content.readNBytes(buffer, 0, buffer.length)) {
        if (written % CHECK_SPACE_EVERY_BYTES == 0) {
          requireSpace(disk, written);
        }
        ByteBuffer bytes = ByteBuffer.wrap(buffer, 0, count);
        while (bytes.hasRemaining()) {
          written += onDisk(() -> out.write(bytes));
        }
      }
    }
  }

  private void requireSpace(FileStore disk, long writtenBytes) {
    if (onDisk(disk::getUsableSpace) - CHECK_SPACE_EVERY_BYTES < limits.reserveBytes()) {
      throw new LodestoneException(
              "no space to unpack "
                  + name
                  + " in "
                  + directory.getParent()
                  + ", after "
                  + (writtenBytes >> 20)
                  + " MiB",
              "unpack it on a disk with room for the whole snapshot")
          .remediedBy(RestoreRemedy.CHOOSE_UNPACK_DIRECTORY);
    }
  }

  private interface DiskOperation<T> {
    T run() throws IOException;
  }

  /** Keeps a failure of the disk from being taken for damage of the archive. */
  private static <T> T onDisk(DiskOperation<T> operation) {
    try {
      return operation.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
