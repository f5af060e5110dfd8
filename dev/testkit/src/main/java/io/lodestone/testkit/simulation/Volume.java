package io.lodestone.testkit.simulation;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import org.jspecify.annotations.Nullable;

/** The space, health and version of a simulated disk. */
final class Volume extends FileStore {
  static final int BLOCK_BYTES = 4096;
  private static final long TOTAL_BLOCKS = (1L << 40) / BLOCK_BYTES;

  private final Simulation simulation;
  private long allowedBlocks = TOTAL_BLOCKS;
  private long usedBlocks;
  private boolean failing;
  private long version;

  Volume(Simulation simulation) {
    this.simulation = simulation;
  }

  static long blocks(long bytes) {
    return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES;
  }

  FileTime now() {
    return FileTime.from(simulation.now());
  }

  void fill() {
    allowedBlocks = usedBlocks;
  }

  void free() {
    allowedBlocks = TOTAL_BLOCKS;
  }

  /** Accounts for a file that grows or shrinks. */
  void resize(long oldBytes, long newBytes) {
    usedBlocks += blocks(newBytes) - blocks(oldBytes);
  }

  void failWrites(boolean fail) {
    failing = fail;
  }

  void requireHealthy() throws IOException {
    if (failing) {
      throw new IOException("Input/output error");
    }
  }

  void countChange() {
    version++;
  }

  long version() {
    return version;
  }

  @Override
  public String name() {
    return "simulated";
  }

  @Override
  public String type() {
    return "simulated";
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public long getBlockSize() {
    return BLOCK_BYTES;
  }

  @Override
  public long getTotalSpace() {
    return TOTAL_BLOCKS * BLOCK_BYTES;
  }

  @Override
  public long getUsableSpace() {
    return (allowedBlocks - usedBlocks) * BLOCK_BYTES;
  }

  @Override
  public long getUnallocatedSpace() {
    return getUsableSpace();
  }

  @Override
  public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
    return type.isAssignableFrom(PosixFileAttributeView.class);
  }

  @Override
  public boolean supportsFileAttributeView(String name) {
    return DiskView.ATTRIBUTE_VIEWS.contains(name);
  }

  @Override
  public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
    return null;
  }

  @Override
  public Object getAttribute(String attribute) {
    throw new UnsupportedOperationException(attribute);
  }
}
