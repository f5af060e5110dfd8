package io.lodestone.testkit.simulation;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a simulated disk and a real one both do. */
abstract class DiskContract {
  /** An empty directory. */
  abstract Path root();

  abstract long usableBytes() throws IOException;

  abstract void fill() throws IOException;

  abstract void free() throws IOException;

  private Path file(String name) {
    return root().resolve(name);
  }

  @Test
  void truncatesAndAppends() throws IOException {
    Files.writeString(file("a"), "one two");
    try (FileChannel channel = FileChannel.open(file("a"), CREATE, WRITE)) {
      channel.truncate(3).position(4).write(ByteBuffer.wrap(new byte[] {'!'}));
      channel.force(true);
    }
    Files.writeString(file("a"), "?", APPEND);

    assertThat(Files.readString(file("a"))).isEqualTo("one\0!?");
  }

  @Test
  void replacesFileByAtomicMove() throws IOException {
    Files.writeString(file("a"), "old");
    Files.writeString(file("b"), "new", StandardOpenOption.SYNC, CREATE);

    assertThatThrownBy(() -> Files.move(file("b"), file("a")))
        .isInstanceOf(FileAlreadyExistsException.class);
    Files.move(file("b"), file("a"), ATOMIC_MOVE);
    try (FileChannel directory = FileChannel.open(root(), READ)) {
      directory.force(true);
    }

    assertThat(Files.readAllLines(file("a"))).containsExactly("new");
    assertThat(Files.notExists(file("b"))).isTrue();
  }

  @Test
  void movesAndWalksDirectories() throws IOException {
    Files.createFile(Files.createDirectories(file("a/b")).resolve("c"));

    Files.move(file("a"), file("d"));

    try (Stream<Path> tree = Files.walk(root())) {
      assertThat(tree.map(path -> root().relativize(path).toString()))
          .containsExactly("", "d", "d/b", "d/b/c");
    }
  }

  @Test
  void reportsWrongNames() throws IOException {
    Files.createFile(Files.createDirectory(file("a")).resolve("b"));

    assertThatThrownBy(() -> Files.delete(file("a")))
        .isInstanceOf(DirectoryNotEmptyException.class);
    assertThatThrownBy(() -> Files.createFile(file("a/b")))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThatThrownBy(() -> Files.createFile(file("x/y"))).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> Files.readAllBytes(file("x"))).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void keepsPermissionsAndOwner() throws IOException {
    Set<PosixFilePermission> permissions = PosixFilePermissions.fromString("rw-------");

    Files.createFile(file("a"), PosixFilePermissions.asFileAttribute(permissions));

    assertThat(Files.getPosixFilePermissions(file("a"))).isEqualTo(permissions);
    assertThat(Files.getOwner(file("a"))).isEqualTo(Files.getOwner(root()));
  }

  @Test
  void holdsLockUntilChannelCloses() throws IOException {
    try (FileChannel second = FileChannel.open(file("lock"), CREATE, WRITE)) {
      try (FileChannel first = FileChannel.open(file("lock"), WRITE)) {
        assertThat(first.tryLock()).isNotNull();
        assertThatThrownBy(second::tryLock).isInstanceOf(OverlappingFileLockException.class);
      }
      assertThat(second.tryLock()).isNotNull();
    }
  }

  @Test
  void closesChannelOfInterruptedThread() throws IOException {
    try (FileChannel channel = FileChannel.open(file("a"), CREATE, WRITE)) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> channel.force(true)).isInstanceOf(ClosedByInterruptException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void writesOnlyToEndOfBlockWhenFull() throws IOException {
    Files.write(file("a"), new byte[4000]);
    fill();

    assertThat(usableBytes()).isZero();
    assertThatThrownBy(() -> Files.write(file("a"), new byte[200], APPEND))
        .hasMessageContaining("No space left on device");
    assertThat(Files.size(file("a"))).isEqualTo(4096);
    free();
    Files.write(file("a"), new byte[200], APPEND);
  }

  @Test
  void changesNamesAndTimesWhenFull() throws IOException {
    fill();

    Path file = Files.createFile(Files.createDirectory(file("a")).resolve("b"));
    Files.setLastModifiedTime(file, FileTime.fromMillis(5000));

    assertThat(Files.getLastModifiedTime(file).toMillis()).isEqualTo(5000);
  }

  @Test
  void reusesSpaceOfDeletedFileOnceClosed() throws IOException {
    Files.write(file("a"), new byte[1]);
    fill();

    try (FileChannel open = FileChannel.open(file("a"), READ)) {
      Files.delete(file("a"));
      assertThat(open.size()).isOne();
      assertThatThrownBy(() -> Files.write(file("b"), new byte[1])).isInstanceOf(IOException.class);
    }
    Files.write(file("b"), new byte[4096]);
    Files.write(file("b"), new byte[4096]); // uses the block that its truncation frees
  }
}
