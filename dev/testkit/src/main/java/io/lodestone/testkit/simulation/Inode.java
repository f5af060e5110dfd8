package io.lodestone.testkit.simulation;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A file or directory. It keeps its space while it has a name or an open channel. */
final class Inode {
  private record Account(String name) implements GroupPrincipal {
    @Override
    public String getName() {
      return name;
    }
  }

  private static final Account DEFAULT_ACCOUNT = new Account("simulated");

  final boolean directory;
  Set<PosixFilePermission> permissions;
  UserPrincipal owner = DEFAULT_ACCOUNT;
  GroupPrincipal group = DEFAULT_ACCOUNT;
  FileTime modified;
  @Nullable DiskLock lock;

  private final Volume volume;
  private byte[] content = new byte[0];
  private int size;
  private int references = 1;

  Inode(Volume volume, boolean directory, Set<PosixFilePermission> permissions) {
    this.volume = volume;
    this.directory = directory;
    this.permissions = permissions;
    this.modified = volume.now();
  }

  int size() {
    return size;
  }

  /** Returns the number of bytes read, or -1 at the end of the file. */
  int read(ByteBuffer target, long position) throws IOException {
    if (directory) {
      throw new IOException("Is a directory");
    }
    if (position >= size) {
      return target.hasRemaining() ? -1 : 0;
    }
    int count = (int) Math.min(target.remaining(), size - position);
    target.put(content, (int) position, count);
    return count;
  }

  /** Writes as many bytes as fit, and returns their number. Fails if none fits. */
  int write(ByteBuffer source, long position) throws IOException {
    if (!source.hasRemaining()) {
      return 0;
    }
    long room = Volume.blocks(size) * Volume.BLOCK_BYTES + volume.getUsableSpace() - position;
    if (room <= 0) {
      throw new IOException("No space left on device");
    }
    int count = (int) Math.min(source.remaining(), room);
    int end = Math.toIntExact(position + count);
    if (end > content.length) {
      content = Arrays.copyOf(content, Math.max(end, 2 * content.length));
    }
    source.get(content, (int) position, count);
    changeTo(Math.max(size, end));
    return count;
  }

  void truncate(long newSize) {
    if (newSize < size) {
      Arrays.fill(content, (int) newSize, size, (byte) 0);
      changeTo((int) newSize);
    }
  }

  private void changeTo(int newSize) {
    volume.resize(size, newSize);
    size = newSize;
    touch();
  }

  /** Records a change of the content, or of the names in a directory. */
  void touch() {
    modified = volume.now();
    volume.countChange();
  }

  void retain() {
    references++;
  }

  void release() {
    if (--references == 0) {
      volume.resize(size, 0);
    }
  }
}
